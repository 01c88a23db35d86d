package lockapi

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/records/jobs"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
)

func TestJobHeader_ParsesValidValues(t *testing.T) {
	started := time.Date(2026, 12, 17, 2, 0, 4, 120e6, time.UTC)
	for text, want := range map[string]request.JobHeader{
		"start":              {Event: jobStart},
		" start ;overdue=60": {Event: jobStart, Overdue: time.Minute},
		"failed; started=2026-12-17T02:00:04.12Z": {Event: jobFailed, Started: started},
		"failed; started=2026-12-17T02:00:04.12Z; ago=0; overdue=34560000": {
			Event: jobFailed, Started: started, Overdue: 400 * 24 * time.Hour,
		},
		"failed; started=2026-12-17T02:00:04.12Z; ago=86400": {Event: jobFailed, Started: started, Ago: maxAgo},
		"succeeded; ago=1.25; period=5; started=2026-12-17T02:00:04.120Z": {
			Event: jobSucceeded, Period: 5 * time.Second, Ago: 1250 * time.Millisecond, Started: started,
		},
	} {
		if got, err := parseJobHeader([][]byte{[]byte(text)}, jobStart, jobSucceeded, jobFailed); got != want || err != nil {
			t.Errorf("parsing %q: got %+v, %v; want %+v", text, got, err, want)
		}
	}
}

func TestJobHeader_ErrorsExplainTheMistake(t *testing.T) {
	const run = "; started=2026-12-17T02:00:04Z"
	for text, want := range map[string]string{
		"":                            "begin with",
		"done":                        "begin with",
		"start\nstart":                "be sent only once",
		"start; period=60":            "no parameters other than 'overdue' when it begins with 'start'",
		"start; overdue=1; overdue=2": "not repeat",
		"start; overdue=0":            "'overdue' to a whole number of seconds from 1 to 34560000",
		"succeeded" + run:             "'period' to a whole number",
		"succeeded; period=4" + run:   "'period' to a whole number of seconds from 5",
		"failed; period=60" + run:     "no parameters other than",
		"failed":                      "'started' to a time",
		"failed; ago=-1" + run:        "'ago' to a number of seconds",
		"start; overdue=34560001":     "'overdue' to a whole number",
		"failed; ago=soon" + run:      "'ago' to a number of seconds",
		"failed; ago=NaN" + run:       "'ago' to a number of seconds",
		"failed; ago=86401" + run:     "'ago' to a number of seconds",

		"failed; started=9999-12-31T23:59:59-23:00": "'started' to a time",
	} {
		var values [][]byte
		for value := range strings.SplitSeq(text, "\n") {
			values = append(values, []byte(value))
		}
		if _, err := parseJobHeader(values, jobStart, jobSucceeded, jobFailed); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("parsing %q: got error %v, want one containing %q", text, err, want)
		}
	}
}

func TestJob_ValidatesRequests(t *testing.T) {
	const run = "; started=2026-12-17T02:00:04Z"
	const failure, success = "failed" + run, "succeeded; period=60" + run
	longest := strings.Repeat("k", protocol.MaxKey-len(".done"))
	app := fiber.New()

	for name, c := range map[string]struct {
		op               lockcore.Op
		slots            int
		key, job, holder string

		isMarked              bool
		reason, errorResponse string
	}{
		"the longest key":            {op: lockcore.Acquire, job: "start", key: longest, isMarked: true},
		"a longer key":               {op: lockcore.Acquire, job: "start", key: longest + "k", errorResponse: "at most 123 characters"},
		"slots":                      {op: lockcore.Acquire, job: "start", slots: 1, errorResponse: "can't have slots"},
		"long key and slots, no job": {op: lockcore.Acquire, key: longest + "k", slots: 1},
		"success on an acquire":      {op: lockcore.Acquire, job: success, errorResponse: "begin with 'start'"},
		"start on a release":         {op: lockcore.Release, job: "start", errorResponse: "begin with 'succeeded' or 'failed'"},
		"ignored on a renewal":       {op: lockcore.Renew, job: "nonsense"},
		"a success":                  {op: lockcore.Release, job: success, isMarked: true},
		"a failure":                  {op: lockcore.Release, job: failure, reason: "exit code 3"},
		"an invalid worker":          {op: lockcore.Release, job: success, holder: "é", errorResponse: protocol.HeaderHolder},
	} {
		req := app.AcquireCtx(&fasthttp.RequestCtx{})
		for header, value := range map[string]string{protocol.HeaderJob: c.job, protocol.HeaderHolder: c.holder, protocol.HeaderJobReason: "exit code 3"} {
			if value != "" {
				req.Request().Header.Set(header, value)
			}
		}
		command := lockcore.Command{Op: c.op, Key: c.key, Slots: c.slots}

		job, err := parseJob(req, &command)
		if (err != nil) != (c.errorResponse != "") || !strings.Contains(fmt.Sprint(err), c.errorResponse) {
			t.Errorf("%s: got the error %v, want %q", name, err, c.errorResponse)
		}
		if command.Job.Marked != c.isMarked || job.Reason != c.reason {
			t.Errorf("%s: uses the mark: %t, with the reason %q; want %t and %q", name, command.Job.Marked, job.Reason, c.isMarked, c.reason)
		}
	}
}

func TestJob_StandbyDoesNotRunAfterAnotherWorkerSucceeds(t *testing.T) {
	done := lockcore.Result{Verdict: lockcore.Observed, ExpiresAt: time.Now()}
	for name, c := range map[string]struct {
		waited bool
		mark   lockcore.Result
		begins bool
	}{
		"a mark after a wait":   {true, done, false},
		"a mark without a wait": {false, done, true},
		"no mark after a wait":  {true, lockcore.Result{Verdict: lockcore.Observed}, true},
	} {
		d := store.Decision{Lease: lockcore.Result{Verdict: lockcore.Granted}, Mark: c.mark}
		if got := beginsRun(&request.Record{WasBlocked: c.waited}, d); got != c.begins {
			t.Errorf("%s: a run begins: %t, want %t", name, got, c.begins)
		}
	}
}

func TestJob_OnlyAWaitingAcquireIsAStandby(t *testing.T) {
	for name, c := range map[string]struct {
		acquire func(w *crowdTest) <-chan lockResponse
		begins  bool
	}{
		"a paced try": {func(w *crowdTest) <-chan lockResponse {
			w.acquire(uuid.New(), "wait=50")
			w.addTries()
			w.job = jobStart
			return w.acquire(w.owner, "")
		}, true},
		"a paced first poll": {func(w *crowdTest) <-chan lockResponse {
			w.addCrowd()
			w.job = jobStart
			return w.acquire(w.owner, "wait=50")
		}, false},
		"a wait for the holder": {func(w *crowdTest) <-chan lockResponse {
			w.job = jobStart
			standby := w.acquire(uuid.New(), "wait=50")
			w.job = ""
			time.Sleep(2 * slowPoll)
			w.release(w.owner)
			return standby
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			testCrowd(t, func(t *testing.T, w *crowdTest) {
				news := &lastNews{}
				w.locks.Jobs = news
				w.rebuildApp()

				w.path = "/locks/a.done/lease" // record an earlier success
				<-w.acquire(uuid.New(), "")
				w.path = ""

				if got := <-c.acquire(w); got.status/100 != 2 || got.after <= slowPoll || news.Begins != c.begins {
					t.Errorf("acquire got %v with Begins=%t, want the lock after a delay with Begins=%t", got, news.Begins, c.begins)
				}
			})
		})
	}
}

func TestJobReason_IsMadeSafeToLog(t *testing.T) {
	const token = "7b0c6f0e-4a53-4c0b-9d6e-2f1a8c3e5b79"
	for given, want := range map[string]string{
		"exit code 3": "exit code 3", "\x1b[2J\xff": "?[2J?", strings.Repeat("a", 100): strings.Repeat("a", maxReason),
		"renewing " + token + " failed": "renewing [token] failed",
	} {
		if got := jobReason([]byte(given), [][]byte{[]byte(token)}); got != want {
			t.Errorf("jobReason(%q) = %q, want %q", given, got, want)
		}
	}
}

// lastNews is a JobWatcher that keeps only the latest update.
type lastNews struct {
	JobWatcher
	jobs.News
}

func (w *lastNews) Note(news jobs.News) bool {
	w.News = news
	return true
}

func TestJob_WatcherGetsTheLeaseOnlyIfThereIsNoMark(t *testing.T) {
	acquired := time.Now()
	expiry := acquired.Add(time.Minute)
	noMark := lockcore.Result{Verdict: lockcore.Observed}
	for name, c := range map[string]struct {
		verdict lockcore.Verdict
		mark    lockcore.Result
		begins  bool
	}{
		"no mark":                    {lockcore.Granted, noMark, true},
		"a takeover":                 {lockcore.TakenOver, noMark, true},
		"a repeated acquire":         {lockcore.Extended, noMark, true},
		"a mark":                     {lockcore.Granted, lockcore.Result{Verdict: lockcore.Observed, ExpiresAt: expiry}, false},
		"another holder":             {lockcore.LockHeld, noMark, false},
		"a store that ignores marks": {lockcore.Granted, lockcore.Result{}, false},
	} {
		watcher := &lastNews{}
		req := &fasthttp.RequestCtx{}
		request.SetRecord(req, &request.Record{Event: audit.Event{Owner: "0123456789abcdef"}, Job: request.JobRequest{JobHeader: request.JobHeader{Event: jobStart}}})
		lease := lockcore.Result{Verdict: c.verdict, Holder: "cron-1", AcquiredAt: acquired, ExpiresAt: expiry}
		d := store.Decision{At: acquired, Lease: lease, Mark: c.mark}
		if c.verdict == lockcore.Extended {
			d.At = acquired.Add(time.Second)
		}
		Locks{Jobs: watcher}.reportJob(req, uuid.New(), lockcore.Command{Op: lockcore.Acquire, Key: "job"}, d)

		hasTimes := watcher.At.Equal(acquired) && watcher.ExpiresAt.Equal(expiry)
		if hasLease := hasTimes && watcher.Holder == "cron-1" && watcher.Owner == "0123456789abcdef"; hasLease != c.begins {
			t.Errorf("%s: the watcher was told %+v; want the lease: %v", name, watcher.News, c.begins)
		}
	}
}

func TestJob_EndedRunIsReportedOnce(t *testing.T) {
	now := time.Date(2026, 12, 17, 2, 0, 4, 0, time.UTC)
	for name, c := range map[string]struct {
		event string
		took  time.Duration // according to the worker's clock
		mark  lockcore.Verdict
		want  string
	}{
		"a success":             {jobSucceeded, time.Second, lockcore.Granted, `cron-1 ran for 1s; audited as "succeeded"; confirmed: true`},
		"its repeated report":   {jobSucceeded, time.Second, lockcore.Observed, `cron-1 ran for 1s; audited as ""; confirmed: true`},
		"a failure":             {jobFailed, time.Second, lockcore.Observed, `cron-1 ran for 1s; audited as "failed"; confirmed: false`},
		"a start after the end": {jobFailed, -time.Hour, lockcore.Observed, `cron-1 ran for 0s; audited as "failed"; confirmed: false`},
	} {
		r := &request.Record{Job: request.JobRequest{JobHeader: request.JobHeader{Event: c.event, Started: now.Add(-c.took)}}}
		req := &fasthttp.RequestCtx{}
		request.SetRecord(req, r)
		command := lockcore.Command{Op: lockcore.Release, Key: "job"}
		nameWorker(&r.Job, &command, "cron-1")

		news := &lastNews{}
		stored := lockcore.Result{Verdict: c.mark, Holder: command.Holder, AcquiredAt: now, ExpiresAt: now.Add(time.Hour)}
		Locks{Jobs: news}.reportJob(req, uuid.New(), command, store.Decision{At: now, Mark: stored, Ended: lockcore.Result{AcquiredAt: now}})

		isConfirmed := len(req.Response.Header.Peek(protocol.HeaderJobRecorded)) > 0
		got := fmt.Sprintf("%s ran for %v; audited as %q; confirmed: %t", news.Worker, news.EndedAt.Sub(news.StartedAt), r.JobResult, isConfirmed)
		if got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
		if !news.ReleasedStart.Equal(now) {
			t.Errorf("%s: the watcher was told that the released lease began at %v, want %v", name, news.ReleasedStart, now)
		}
	}
}

// A custom store may not support marks. Without a confirmation, clients fall back to acquiring the mark themselves.
func TestJob_IsNotConfirmedIfTheStoreIgnoresIt(t *testing.T) {
	for method, verdict := range map[string]lockcore.Verdict{http.MethodPost: lockcore.Granted, http.MethodDelete: lockcore.Released} {
		f := newFixture(t, func() (store.Decision, error) {
			now := time.Now()
			return store.Decision{At: now, Lease: lockcore.Result{Verdict: verdict, FencingToken: 7, ExpiresAt: now.Add(time.Hour)}}, nil
		})
		req := httptest.NewRequestWithContext(t.Context(), method, "/locks/job/lease", strings.NewReader(`{"ttl_seconds":30}`))
		req.Header.Set("Authorization", "Bearer "+f.Key)
		req.Header.Set(protocol.HeaderLockToken, requesttest.LockTokenText)
		req.Header.Set(protocol.HeaderJob, jobStart)
		if method == http.MethodDelete {
			req.Header.Set(protocol.HeaderJob, "succeeded; period=60; started=2026-12-17T02:00:04Z")
		}
		response, err := f.App.Test(req, -1)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		_ = response.Body.Close()
		confirmed := strings.Contains(string(body), `"job"`) || response.Header.Get(protocol.HeaderJobRecorded) != ""
		if response.StatusCode > 299 || confirmed || !f.store.Commands[0].Job.Marked {
			t.Errorf("%s: got %d %v %s, want an unconfirmed success and a store command with Job.Marked", method, response.StatusCode, response.Header, body)
		}
	}
}

// Clients up to 0.27.0 report a success this way. After a 400, they record it by acquiring the job's mark.
func TestJob_ReportWithAJobTokenIsInvalid(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	req := httptest.NewRequestWithContext(t.Context(), http.MethodDelete, "/locks/job/lease", nil)
	req.Header.Set("Authorization", "Bearer "+f.Key)
	req.Header.Set("X-Volcano-Job-Token", requesttest.LockTokenText)
	req.Header.Set(protocol.HeaderJob, "succeeded; period=60; started=2026-12-17T02:00:04Z")

	response, err := f.App.Test(req, -1)
	if err != nil {
		t.Fatal(err)
	}
	body, _ := io.ReadAll(response.Body)
	_ = response.Body.Close()
	if response.StatusCode != http.StatusBadRequest || !strings.Contains(string(body), protocol.CodeInvalidRequest) {
		t.Errorf("release with only X-Volcano-Job-Token: got %d %s, want 400 invalid_request", response.StatusCode, body)
	}
}

// oneJob is a JobWatcher that watches a single job, "report", in one project.
type oneJob struct {
	JobWatcher
	project     uuid.UUID
	err         error
	isForgotten bool
}

func (w *oneJob) Forget(_ context.Context, project uuid.UUID, name string) (bool, error) {
	w.isForgotten = w.err == nil && project == w.project && name == "report"
	return w.isForgotten, w.err
}

func TestJob_IsForgottenOnlyByAValidAndCountedRequest(t *testing.T) {
	for name, c := range map[string]struct {
		key               string
		storeErr, listErr error
		want              int
	}{
		"a watched job":   {key: "report", want: http.StatusNoContent},
		"another job":     {key: "backup", want: http.StatusNotFound},
		"an invalid name": {key: "a%20b", want: http.StatusBadRequest},
		"a failing store": {key: "report", storeErr: store.ErrNotApplied, want: http.StatusServiceUnavailable},
		"a failing list":  {key: "report", listErr: io.EOF, want: http.StatusServiceUnavailable},
	} {
		f := newFixture(t, func() (store.Decision, error) { return store.Decision{At: time.Now()}, c.storeErr })
		job := &oneJob{project: f.Project, err: c.listErr}
		f.locks.Jobs = job
		f.App = server.NewApp(server.Observer{Requests: f.Requests}, nil)
		f.locks.AddRoutes(f.App)

		response, _ := f.Send(http.MethodDelete, "/locks/"+c.key+"/job", "")

		wantForgotten := c.want == http.StatusNoContent
		if response.StatusCode != c.want || job.isForgotten != wantForgotten || len(f.store.Commands) != 1 {
			t.Errorf("%s: got %d, forgotten: %t, and %d store calls; want %d, %t and 1",
				name, response.StatusCode, job.isForgotten, len(f.store.Commands), c.want, wantForgotten)
		}
	}
}
