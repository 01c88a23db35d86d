package lockapi

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/protocol/mark"
	"github.com/project-locks/gateway/internal/records/jobs"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// operationForgetJob is the operation name that the audit log and metrics use for a request to stop watching a job.
const operationForgetJob = "forget_job"

// parseJob parses the job headers of an acquire or a release. It sets command.Job, which tells the store whether to
// read or write the job's mark (the record of its last success). Other operations ignore these headers, so a bad one
// can't make a renewal fail.
func parseJob(c *fiber.Ctx, command *lockcore.Command) (job request.JobRequest, err error) {
	header := &c.Request().Header
	switch command.Op { //nolint:exhaustive // other operations ignore the headers
	case lockcore.Acquire:
		job.JobHeader, err = parseJobHeader(header.PeekAll(protocol.HeaderJob), jobStart)
	case lockcore.Release:
		job.JobHeader, err = parseJobHeader(header.PeekAll(protocol.HeaderJob), jobSucceeded, jobFailed)
	}

	switch {
	case job.Event == "": // the job header is missing or invalid
		return job, err
	case command.Slots > 0:
		return request.JobRequest{}, request.Invalid("A scheduled job's lock can't have slots, because every slot holder would run the job. Remove the 'slots' field.")
	case len(command.Key+mark.Suffix) > protocol.MaxKey:
		return request.JobRequest{}, request.Invalid(fmt.Sprintf("A job's lock key can be at most %d characters long.", protocol.MaxKey-len(mark.Suffix)))
	case job.Event != jobStart: // a release identifies the worker that ran the job
		if job.Worker, err = parseHolder(header.PeekAll(protocol.HeaderHolder)); err != nil {
			return request.JobRequest{}, err
		}
	}

	if job.Event == jobFailed {
		job.Reason = jobReason(header.Peek(protocol.HeaderJobReason), header.PeekAll(protocol.HeaderLockToken))
	}
	command.Job = lockcore.Job{Marked: job.Event != jobFailed, Period: job.Period, Ago: job.Ago}
	return job, nil
}

// nameWorker applies a default worker name if the client sent none. If the release reports a success, it also sets the
// holder to store in the job's mark.
func nameWorker(j *request.JobRequest, command *lockcore.Command, otherwise string) {
	j.Worker = cmp.Or(j.Worker, otherwise)
	if j.Event == jobSucceeded {
		command.Holder = mark.Holder(j.Worker, j.Started)
	}
}

// reportJob reports the job state from a store decision to the client, the audit log and the watcher.
func (l Locks) reportJob(c *fasthttp.RequestCtx, project uuid.UUID, command lockcore.Command, d store.Decision) {
	r := request.RecordOf(c)

	// A failed run doesn't write a mark, so its details come from the request headers.
	news := jobs.News{Project: project, Name: command.Key, At: d.At, Overdue: r.Job.Overdue, ReleasedStart: d.Ended.AcquiredAt}
	switch {
	case command.Op == lockcore.ForceRelease:
		l.reportFreed(news, d.Ended)
		return
	case r.Job.Event == jobFailed:
		setRun(&news, r.Job.Worker, r.Job.Started, d.At.Add(-r.Job.Ago))
		news.Failed = true
		news.Reason = r.Job.Reason
	case r.Job.Event != "":
		setMark(&news, d.Mark)
		if beginsRun(r, d) {
			setStart(&news, r.Owner, d)
		}
	case mark.Is(command.Key) && d.Lease.Held() && !d.Lease.Reserved(): // a plain lock request for the job's ".done" key
		news.Name = mark.JobOf(command.Key)
		setMark(&news, d.Lease)
	default:
		return
	}

	if r.Job.Event == jobSucceeded && d.Mark.Held() {
		request.SetHeader(c, protocol.HeaderJobRecorded, protocol.Timestamp(d.Mark.AcquiredAt))
	}
	if d.Mark.Verdict == lockcore.Granted { // this request wrote the mark, so its header gives the exact period
		news.Period = r.Job.Period
	}
	if news.Failed || d.Mark.Verdict == lockcore.Granted { // don't audit a duplicate success report as another run
		r.JobResult = r.Job.Event
		r.Reason = news.Reason
		r.JobSeconds = float64(news.EndedAt.Sub(news.StartedAt).Milliseconds()) / 1000
	}

	if l.Jobs != nil {
		r.Job.Unwatched = !l.Jobs.Note(news)
	}
}

// reportFreed tells the watcher that a force release ended a run without a result. A worker that skips a run releases
// its own lease, so it never gets here. The watcher ignores locks that don't belong to a watched job.
func (l Locks) reportFreed(news jobs.News, lease lockcore.Result) {
	hadWorker := lease.Held() && !lease.Reserved() && !mark.Is(news.Name)
	if l.Jobs == nil || !hadWorker {
		return
	}

	setRun(&news, lease.Holder, lease.AcquiredAt, news.At)
	news.Failed = true
	news.Reason = jobs.ReasonNoResult
	l.Jobs.Note(news)
}

// beginsRun reports whether a worker acquired a job's lock and is likely to run the job. If the worker had to wait for
// the lock and the job now has a recorded success, another worker has just run it, so this one won't.
func beginsRun(r *request.Record, d store.Decision) bool {
	verdict := d.Lease.Verdict
	gotLock := verdict == lockcore.Granted || verdict == lockcore.TakenOver || verdict == lockcore.Extended
	isStandby := r.WasBlocked && d.Mark.Held()
	return gotLock && !isStandby
}

// setStart fills in the details of the run started by an acquire.
func setStart(n *jobs.News, owner string, d store.Decision) {
	n.Begins = true

	// An Extended verdict means that the client retried an acquire that had already succeeded. The watcher identifies
	// runs by their start time. Report the time of the original acquire, so that the retry doesn't look like a second
	// run.
	if d.Lease.Verdict == lockcore.Extended {
		n.At = d.Lease.AcquiredAt
	}

	if foundNoMark := d.Mark.Verdict == lockcore.Observed && !d.Mark.Held(); foundNoMark {
		n.Holder = d.Lease.Holder
		n.Owner = owner
		n.ExpiresAt = d.Lease.ExpiresAt
	}
}

// setMark fills in the last successful run from the job's mark, if there is one.
func setMark(n *jobs.News, m lockcore.Result) {
	if m.Held() {
		n.Period = m.ExpiresAt.Sub(m.AcquiredAt)
		setRun(n, mark.Worker(m.Holder), mark.Started(m.Holder, m.AcquiredAt), m.AcquiredAt)
	}
}

func setRun(n *jobs.News, worker string, started, ended time.Time) {
	n.Worker = worker
	n.StartedAt = started
	n.EndedAt = ended.Truncate(time.Millisecond)
	if started.After(n.EndedAt) { // the start time comes from the client, so it may be wrong
		n.StartedAt = n.EndedAt
	}
}

// newJobBody returns the "job" field if the request asked for the mark and the store read it, or nil otherwise.
func newJobBody(r *request.Record, d store.Decision) *request.JobBody {
	if r.Job.Event != jobStart || d.Mark.Verdict != lockcore.Observed {
		return nil
	}

	body := &request.JobBody{Now: protocol.Timestamp(d.At), Mark: map[string]bool{"held": false}, Unwatched: r.Job.Unwatched}
	if d.Mark.Held() {
		body.Mark = newLockBody("", d.Mark)
	}
	return body
}

// forgetJob serves a request to stop watching a job.
func (l Locks) forgetJob(c *fiber.Ctx) error {
	caller, charge, err := l.admitToLocks(c, operationForgetJob)
	if err != nil {
		return err
	}

	r := request.RecordOf(c.Context())

	// As with any lock request, an invalid one is counted before it's refused.
	key, invalid := decodeKey(c.Params("key"))
	r.SetCommand(lockcore.Command{Key: key})
	if _, err := l.Count(c.Context(), &caller, charge, lockcore.Command{Op: lockcore.NoOp}); err != nil || invalid != nil {
		return cmp.Or(err, invalid)
	}

	found := false
	if l.Jobs != nil {
		ctx, cancel := context.WithTimeout(r.Context, l.StoreTimeout)
		defer cancel()
		found, err = l.Jobs.Forget(ctx, caller.Project, key)
	}

	switch {
	case err != nil:
		p := request.Unavailable(err)
		p.Text = "The job list is unavailable, so the gateway may still be watching this job. Try again."
		return p
	case !found:
		return &request.ErrorResponse{Status: fiber.StatusNotFound, Code: protocol.CodeNotFound, Text: "The gateway isn't watching a job with that name in this project."}
	}
	c.Context().SetStatusCode(fiber.StatusNoContent)
	return nil
}

// JobWatcher tracks scheduled jobs for monitoring only. Whether a job runs depends on its mark (the stored record of
// its last success), never on the watcher.
type JobWatcher interface {
	// Note records a job update. It must not block. It returns false if the update asks to watch a job but too many are
	// already being watched.
	Note(jobs.News) (ok bool)

	// Forget stops watching a job and reports whether it was being watched.
	Forget(ctx context.Context, project uuid.UUID, name string) (found bool, err error)
}
