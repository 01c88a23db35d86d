package locks

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// scenario is one test of the conformance suite; ../conformance/README.md describes its fields.
type scenario struct {
	Name                  string
	TTL                   float64
	Wait                  *float64
	Once, Cancel          float64
	Every, Overdue        float64
	Slots, Slot, Position int
	DefaultTTL            float64 `json:"default_ttl"`
	CorrectedOverdue      float64 `json:"corrected_overdue"`
	OffSchedule           bool    `json:"off_schedule"`
	NewKey                float64 `json:"new_key"`
	OnWait                bool    `json:"on_wait"`
	WorkTimeout           float64 `json:"work_timeout"`
	LocksHeld             string  `json:"locks_held"`
	Work                  struct {
		Takes       float64
		Fails       bool
		ExitCode    int  `json:"exit_code"`
		IgnoresLoss bool `json:"ignores_loss"`
	}
	WallClock []struct{ At, Moves float64 } `json:"wall_clock"`
	Requests  []step
	Told      *window
	Warned    []window
	Result    string
	Status    int
	Returns   *window

	Gateways       int
	Changes, Tried []int
}

type suite struct {
	Responses map[string]response
	Scenarios []scenario
	Lists     []struct {
		Text, Error string
		URLs        []string
	}
	Files  []struct{ Name, Bytes, Key string }
	Values []struct{ Name, Text, Key string }
}

// readSuite combines the files of the conformance suite.
func readSuite(t *testing.T) (all suite) {
	var scenarios []scenario
	for _, name := range []string{"scenarios.json", "gateways.json", "keys.json"} {
		all.Scenarios = nil
		text, err := os.ReadFile("../conformance/" + name)
		if err := cmp.Or(err, json.Unmarshal(text, &all)); err != nil {
			t.Fatal(err)
		}
		scenarios = append(scenarios, all.Scenarios...)
	}
	all.Scenarios = scenarios
	return all
}

func gatewayHost(number int) string { return fmt.Sprintf("gw%d.example.com", number) }

func (s scenario) url() (list string) {
	for i := range max(1, s.Gateways) {
		list += "https://" + gatewayHost(i+1) + ","
	}
	return strings.TrimSuffix(list, ",")
}

func TestConformance_Lists(t *testing.T) {
	for _, list := range readSuite(t).Lists {
		var got []string
		client := New(list.Text, "sk-key")
		client.HTTPClient.Transport = transport(func(r *http.Request) (*http.Response, error) {
			got = append(got, strings.TrimSuffix(r.URL.String(), "/locks/job"))
			return nil, errors.New("connection refused")
		})

		_, err := client.Get(t.Context(), "job")
		if !slices.Equal(got, list.URLs) || list.Error != "" && err.Error() != "job: "+list.Error {
			t.Errorf("New(%q): got requests to %q and error %q, want %q and %q", list.Text, got, err, list.URLs, list.Error)
		}
	}
}

func TestConformance(t *testing.T) {
	suite := readSuite(t)
	for _, s := range suite.Scenarios {
		t.Run(s.Name, func(t *testing.T) {
			t.Setenv("LOCKS_HELD", s.LocksHeld)
			synctest.Test(t, func(t *testing.T) { s.play(t, suite.Responses) })
		})
	}
}

var errWork = errors.New("the work failed")

// exitError mimics the error from a process that exits with a nonzero code.
type exitError struct {
	error
	code int
}

func (e exitError) ExitCode() int { return e.code }
func (e exitError) Unwrap() error { return e.error }

func (s scenario) play(t *testing.T, responses map[string]response) {
	ttl := cmp.Or(s.TTL, s.DefaultTTL, 30)
	overdue := cmp.Or(s.CorrectedOverdue, s.Overdue, 1.5*s.Every)
	gateway := &scriptedGateway{t: t, start: time.Now(), ttl: ttl, once: s.Once + s.Every/2, overdue: overdue, tokens: map[string]string{}, steps: s.Requests, responses: responses}
	gateway.newKey = s.NewKey
	gateway.slots = s.Slots
	gateway.gateways = s.Gateways
	client := newClient(s.url(), func() (string, error) { return gateway.key(), nil })
	client.HTTPClient = &http.Client{Transport: gateway}
	var offset atomic.Int64
	client.wallClock = func() time.Time { return time.Now().Add(time.Duration(offset.Load())) }
	for _, clock := range s.WallClock {
		time.AfterFunc(seconds(clock.At), func() { offset.Add(int64(seconds(clock.Moves))) })
	}

	warnings := &logChecker{gateway: gateway, expected: s.Warned}
	defer log.SetOutput(log.Writer())
	log.SetOutput(warnings) // slog's default logger writes to the log package

	err := s.call(t, client, func(ctx context.Context, lease *Lease) error {
		if lease.FencingToken != 1<<53-1 {
			t.Errorf("lease passed to the work: got fencing token %d, want 2^53-1", lease.FencingToken)
		}
		if lease.Slot != s.Slot || lease.Key() != slotKey("nightly-report", s.Slot) {
			t.Errorf("lease passed to the work: got slot %d with key %s, want slot %d", lease.Slot, lease.Key(), s.Slot)
		}
		defer gateway.recordWorkEnd(s.Result == "work failed" || s.Told != nil)
		return s.work(ctx, gateway)
	})
	if s.Returns != nil {
		gateway.checkTime("the call returned", *s.Returns)
	}
	gateway.finish()
	s.checkResult(t, err)

	synctest.Wait()
	if len(warnings.expected) > 0 {
		t.Errorf("missing warnings about refused renewals, want them at %v s", warnings.expected)
	}
	if !slices.Equal(warnings.changes, s.Changes) {
		t.Errorf("the client logged changes to the gateways %v, want %v", warnings.changes, s.Changes)
	}
}

var changeLine = regexp.MustCompile(`locks: changed to the gateway gw(\d)\.example\.com error=.*gw\d`)

// logChecker is a log writer that checks when the client warns about refused renewals, and records changes of gateway.
type logChecker struct {
	gateway  *scriptedGateway
	expected []window
	changes  []int
}

func (w *logChecker) Write(line []byte) (int, error) {
	switch {
	case !strings.Contains(string(line), "a renewal was refused"):
	case len(w.expected) == 0:
		w.gateway.t.Errorf("unexpected warning after %v: %s", time.Since(w.gateway.start), line)
	default:
		w.gateway.checkTime("the warning was logged", w.expected[0])
		w.expected = w.expected[1:]
	}

	if match := changeLine.FindSubmatch(line); match != nil {
		number, _ := strconv.Atoi(string(match[1]))
		w.changes = append(w.changes, number)
	}
	return len(line), nil
}

func (s scenario) call(t *testing.T, client *Client, work func(context.Context, *Lease) error) error {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if s.Cancel > 0 {
		time.AfterFunc(seconds(s.Cancel), cancel)
	}
	if s.Once == 0 && s.Every == 0 {
		return client.WithLock(ctx, "nightly-report", work, s.options()...)
	}
	job := client.Once
	if s.Every > 0 {
		job = client.Every
	}
	run, err := job(ctx, "nightly-report", seconds(s.Once+s.Every), work, append(s.options(), Holder("cron-1"))...)
	s.checkRun(t, run)
	return err
}

func (s scenario) checkRun(t *testing.T, run Run) {
	ok := run.Ran == (s.Work.Takes > 0) && run.Unwatched == (s.Result == "unwatched") && run.OffSchedule == s.OffSchedule
	switch s.Result {
	case "ok":
		ok = ok && run.By == "cron-1" && !run.EndedAt.IsZero()
	case "done":
		ok = ok && run.By == "cron-2" && !run.EndedAt.IsZero()
	case "running":
		ok = ok && run.By == "cron-2 pid 4711" && !run.StartedAt.IsZero() && run.EndedAt.IsZero()
	}
	if !ok {
		t.Errorf("got run %+v, which doesn't match the expected result %q", run, s.Result)
	}
}

func (s scenario) options() (options []Option) {
	options = append(options, WorkTimeout(seconds(s.WorkTimeout)))
	if s.TTL > 0 {
		options = append(options, TTL(seconds(s.TTL)))
	}
	if s.Wait != nil {
		options = append(options, Wait(seconds(*s.Wait)))
	}
	if s.Overdue > 0 {
		options = append(options, Overdue(seconds(s.Overdue)))
	}
	if s.Slots > 0 {
		options = append(options, Slots(s.Slots))
	}
	if s.OnWait {
		options = append(options, OnWait(func(error) {}))
	}
	return options
}

func (s scenario) work(ctx context.Context, gateway *scriptedGateway) error {
	if s.Work.Takes == 0 {
		gateway.t.Error("the work started, want it not to run")
	}
	done := time.After(seconds(s.Work.Takes))
	select {
	case <-done:
		if s.Told != nil {
			gateway.t.Error("the work ran to completion, want its context canceled")
		}
	case <-ctx.Done():
		if s.Told == nil {
			gateway.t.Errorf("the work's context was canceled unexpectedly after %v: %v", time.Since(gateway.start), context.Cause(ctx))
		} else {
			gateway.checkTime("the work's context was canceled", *s.Told)
		}
		if !s.Work.IgnoresLoss {
			return nil
		}
		<-done
	}
	if s.Work.ExitCode > 0 {
		return exitError{errWork, s.Work.ExitCode}
	}
	if s.Work.Fails {
		return errWork
	}
	return nil
}

func (s scenario) checkResult(t *testing.T, err error) {
	held, isHeld := errors.AsType[*HeldError](err)
	refusal, refused := errors.AsType[*Error](err)
	ok := false
	switch s.Result {
	case "ok", "done", "running", "unwatched":
		ok = err == nil
	case "work failed":
		ok = errors.Is(err, errWork)
	case "lost":
		ok = errors.Is(err, ErrLost)
	case "timed out":
		ok = errors.Is(err, ErrWorkTimeout) && errors.Is(err, ErrLost)
	case "canceled", "interrupted":
		ok = errors.Is(err, context.Canceled)
	case "nested":
		ok = errors.Is(err, ErrNested)
	case "not recorded":
		ok = errors.Is(err, ErrNotRecorded)
	case "held":
		ok = isHeld && held.Holder == "cron-2 pid 4711" && !held.AcquiredAt.IsZero() && !held.AvailableAt.IsZero()
		ok = ok && held.Position == s.Position && strings.HasSuffix(err.Error(), ", 3rd in line") == (s.Position == 3)
	case "error":
		ok = err != nil && (s.Status == 0 || refused && refusal.Status == s.Status) && !isHeld && !errors.Is(err, ErrLost)
	}
	if !ok {
		t.Errorf("the call returned error %v, want result %q", err, s.Result)
	}

	for number := 1; number <= s.Gateways && s.Tried != nil; number++ {
		if strings.Contains(fmt.Sprint(err), gatewayHost(number)) != slices.Contains(s.Tried, number) {
			t.Errorf("the call returned error %v, want it to name exactly the gateways %v", err, s.Tried)
		}
	}
}
