package locks

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"
)

const (
	headerToken    = "X-Volcano-Lock-Token" //nolint:gosec // the name of a header
	headerHolder   = "X-Volcano-Lock-Holder"
	headerJob      = "X-Volcano-Job"
	headerRecorded = "X-Volcano-Job-Recorded"
	headerReason   = "X-Volcano-Job-Reason"
)

var errLeaseEnded = errors.New("the lease had ended")

// jobState is the job information in an acquire response. Only gateways that record job runs themselves send it.
type jobState struct {
	Now       time.Time `json:"now"` // time of the response, on the gateway's clock
	Mark      Lock      `json:"mark"`
	Unwatched bool      `json:"unwatched"`
}

// finishedRun is a run whose work has returned.
type finishedRun struct {
	Run
	ended       instant
	reason      string // why the run failed; may be empty
	needsReport bool   // true if the gateway records job runs and so expects a report of this one
}

// failureReason describes why the work failed, based on its context and error. It never returns the error text, which
// may contain secrets.
func failureReason(ctx context.Context, err error) string {
	stopped := ctx.Err()
	why := errors.Join(err, context.Cause(ctx))
	var process interface{ ExitCode() int }

	switch {
	case errors.Is(why, ErrWorkTimeout), errors.Is(stopped, context.DeadlineExceeded):
		return "timed out"
	case errors.Is(why, ErrLost):
		return "lock lost"
	case errors.As(err, &process) && process.ExitCode() > 0:
		return fmt.Sprintf("exit code %d", process.ExitCode())
	case stopped != nil:
		return "interrupted"
	}
	return ""
}

// hasFailed reports whether a job's work has finished unsuccessfully.
func (l *Lease) hasFailed() bool { return l.finished != nil && !l.succeeded.Load() }

// jobHeader returns a value for headerJob: text followed by the overdue parameter, if any.
func (l *Lease) jobHeader(text string) string {
	if l.overdue > 0 {
		return fmt.Sprintf("%s; overdue=%d", text, wholeSeconds(l.overdue)/time.Second)
	}
	return text
}

// withReport adds the result of the run to a release.
func (l *Lease) withReport(r request, result string) request {
	if l.finished.By != "" {
		r.header[headerHolder] = l.finished.By
	}
	if l.finished.reason != "" {
		r.header[headerReason] = l.finished.reason
	}

	return r.beforeEach(func(r *request) {
		ago := l.client.since(l.finished.ended)
		r.header[headerJob] = l.jobHeader(fmt.Sprintf("%s; started=%s; ago=%.3f", result, timestamp(l.finished.StartedAt), ago.Seconds()))
	})
}

// recordSuccess records the successful run in the job's mark and returns the run's end time on the gateway's clock. If
// the gateway writes the mark, the same request also releases the lock.
func (a *acquisition) recordSuccess(ctx context.Context, last Lock) (time.Time, error) {
	if a.job == nil {
		return a.writeMark(ctx, last)
	}

	lingering, cancel := linger(ctx, releaseLinger) // outlast a cancellation, or another worker would repeat the job
	defer cancel()

	until := time.Now().Add(maxOutage)
	inTime := a.check() > 0
	endedAt, err := a.reportSuccess(lingering, until)
	lostEarly := isLost(err) && inTime && !a.maybeReleased

	// Only the holder can report success, so reacquire the lock if the lease has expired.
	if errors.Is(err, errLeaseEnded) && a.acquireAgain(lingering, until) {
		endedAt, err = a.reportSuccess(lingering, until)
	}

	a.releaseOnce.Do(func() {
		a.stop()
		if lostEarly {
			a.releaseErr = a.lost(err)
		}
	})
	return endedAt, err
}

// reportSuccess releases the lock and asks the gateway to write the mark.
func (a *acquisition) reportSuccess(ctx context.Context, until time.Time) (endedAt time.Time, err error) {
	r := a.withReport(a.request(http.MethodDelete, newUUID()), fmt.Sprintf("succeeded; period=%d", wholeSeconds(a.period)/time.Second))
	r.timeout = max(shortTimeout, r.timeout)
	r.onHeader = func(header http.Header) { endedAt, _ = time.Parse(time.RFC3339, header.Get(headerRecorded)) }

	err = a.retrier.retry(ctx, until, func() error {
		err := a.client.send(ctx, r, nil)
		a.maybeReleased = a.maybeReleased || !hadNoEffect(err)
		return err
	})

	switch {
	case !endedAt.IsZero(): // recorded; ignore err, since a retried report may find the lock with a new holder
		return endedAt, nil
	case err == nil:
		return endedAt, errLeaseEnded
	}
	return endedAt, err
}

// acquireAgain reacquires the lock after the lease has ended and reports whether it succeeded.
func (a *acquisition) acquireAgain(ctx context.Context, until time.Time) bool {
	r := a.request(http.MethodPost, newUUID())
	err := a.retrier.retry(ctx, until, func() error {
		_, err := a.extend(ctx, r)
		return err
	})
	return err == nil
}

// Forget tells the gateway to stop watching a retired job, so that it's no longer reported as overdue. The job's mark
// is kept. If the gateway isn't watching the job, Forget returns an [*Error] with the code not_found.
func (c *Client) Forget(ctx context.Context, key string) error {
	return wrapWithKey(key, c.send(ctx, request{method: http.MethodDelete, path: lockPath(key) + "/job"}, nil))
}
