package record

import (
	"cmp"
	"maps"
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// lease is an entry in leases.json. The checks allow up to ten held locks per project.
type lease struct {
	Project    uuid.UUID `json:"project"`
	Key        string    `json:"key"`
	Owner      uuid.UUID `json:"owner"`
	Holder     string    `json:"holder"`
	TTL        int       `json:"ttl"`
	Released   bool      `json:"released"`
	AcquiredAt time.Time `json:"acquired_at,omitzero"` // set only for a job's success mark
	harness.Lease

	job string // the acquire's job header, if any
}

const dailyJob = "start; overdue=129600"

// acquire acquires and records a lease with a new lock token.
func (r *recording) acquire(l lease) *lease {
	l.Owner = uuid.New()
	l.Holder = cmp.Or(l.Holder, "cron-3 pid 4711")
	request := harness.Acquire(l.Key, l.Owner, l.TTL).With(harness.HolderHeader, l.Holder)
	if l.job != "" {
		request = request.With(fixture.JobHeader, l.job)
	}

	l.Lease = r.worker(l.Project).Do(request).Granted(http.StatusCreated)
	r.leases = append(r.leases, &l)
	return &l
}

func (r *recording) release(l *lease, header http.Header) {
	request := harness.Release(l.Key, l.Owner)
	maps.Copy(request.Header, header)
	r.send(r.worker(l.Project), request, http.StatusNoContent)
	l.Released = true
}

// endJob releases a job's lease and reports the run's result. A failure may have a reason.
func (r *recording) endJob(l *lease, result string, reason ...string) {
	started := l.ExpiresAt.Add(-time.Duration(l.TTL) * time.Second)
	report := result + "; overdue=129600; started=" + started.Format(time.RFC3339Nano)
	r.release(l, http.Header{fixture.JobHeader: {report}, "X-Volcano-Job-Reason": reason})
}

func (l *lease) renewal(ttl int) harness.Request {
	return harness.Renew(l.Key, l.Owner, ttl).With(harness.HolderHeader, l.Holder)
}

// holdLocks covers the longest name, the longest TTL, one name in two projects, and max_leases.
func (r *recording) holdLocks() {
	r.acquire(lease{Project: billing, Key: strings.Repeat("K", 128), TTL: 3600})
	r.acquire(lease{Project: billing, Key: "migration", TTL: 90 * 24 * 3600})
	r.acquire(lease{Project: billing, Key: "report:7", TTL: 600})
	r.acquire(lease{Project: trial, Key: "report:7", TTL: 600})
	r.worker(trial).Acquire("second", uuid.New(), 600).Want(http.StatusTooManyRequests, "lease_limit_reached")
}

// runJobs leaves a successful, a failed and a running job.
func (r *recording) runJobs() {
	nightly := r.acquire(lease{Project: billing, Key: "nightly", TTL: 60, job: dailyJob})
	r.endJob(nightly, "succeeded; period=43200")
	mark := &lease{Project: billing, Key: "nightly.done", Owner: nightly.Owner, TTL: 43200}
	r.worker(billing).Read(mark.Key).Want(http.StatusOK, "").Parse(mark)
	r.leases = append(r.leases, mark)

	backup := r.acquire(lease{Project: scraper, Key: "backup", TTL: 60, job: dailyJob})
	r.endJob(backup, "failed", "exit code 1")
	r.acquire(lease{Project: scraper, Key: "cleanup", TTL: 3600, job: "start; overdue=806400"})
}

// leakSecrets puts secrets in names, reasons and paths, where the gateway has to mask them. It also covers fences and
// invalid lock requests.
func (r *recording) leakSecrets(key string) {
	c := r.worker(syncer)
	lock := lease{Project: syncer, Key: "sync:" + key, Holder: "worker " + key, TTL: 600}

	first := r.acquire(lock)
	fenced := first.fence(harness.Get("/page"))
	r.send(c, fenced, http.StatusOK)
	r.release(first, nil)

	r.acquire(lock)
	r.send(c, fenced, http.StatusPreconditionFailed)
	r.send(c, first.renewal(600), http.StatusConflict)
	r.send(c, first.renewal(1), http.StatusBadRequest)

	export := r.acquire(lease{Project: syncer, Key: "export:" + key, Holder: lock.Holder, TTL: 60, job: dailyJob})
	r.endJob(export, "failed", "rejected "+key)

	r.send(c, harness.Request{Method: http.MethodPatch, Path: "/locks/report:7/lease/" + first.Owner.String()}, http.StatusNotFound)
	r.send(c, harness.Request{Method: http.MethodPost, Path: "/locks/" + lock.Key + "/renew"}, http.StatusNotFound)
	r.send(c, harness.Get("/locks/report/key/"+c.Credential), http.StatusNotFound)
	r.send(r.g.ClientWith(r.t, ""), harness.Get("/locks/report/status"), http.StatusNotFound)
	r.send(r.worker(scraper), harness.Request{Method: http.MethodPut, Path: "/locks/report"}, http.StatusMethodNotAllowed)
}

// joinQueue starts a waiter and returns its lock token once it's queued at the given position.
func (r *recording) joinQueue(project uuid.UUID, key string, position int) uuid.UUID {
	c := r.worker(project)
	token := uuid.New()
	go func() { _, _ = c.Send(harness.Acquire(key, token, 60).With("Prefer", "wait=55")) }() // ends on a release or when the gateway is killed

	time.Sleep(time.Second) // polling right away would fill the audit log with reads
	c.UntilWaiting(key, position)
	return token
}

func (r *recording) leaveQueue() {
	token := r.joinQueue(scraper, "cleanup", 1)
	r.worker(scraper).Release("cleanup", token).Want(http.StatusConflict, "lock_ownership_lost")
}

func (r *recording) queueWaiters() {
	var tokens []uuid.UUID
	for i := range 3 {
		tokens = append(tokens, r.joinQueue(billing, "report:7", i+1))
	}
	r.records["line"] = object{"project": billing, "key": "report:7", "waiters": tokens}
}

// acquireLast must be the last step, because the checks set the store's clock to the time of the last acquire.
func (r *recording) acquireLast() {
	c := r.worker(scraper)
	l := r.acquire(lease{Project: scraper, Key: "done", TTL: 60})

	overridden := l.renewal(60).With("X-HTTP-Method-Override", http.MethodPatch)
	overridden.Method = http.MethodPost
	r.send(c, overridden, http.StatusOK)

	r.release(l, nil)
	r.send(c, l.renewal(60), http.StatusConflict)
}
