package admission

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/ratelimit"
)

// Maximum time a request may wait for the store, measured from its arrival.
const (
	RenewPatience   = 10 * time.Second // also capped at a third of the renewal's TTL
	ReleasePatience = 5 * time.Second
)

const (
	initialBackoff          = 50 * time.Millisecond // delay before the first retry; doubles up to maxBackoff
	maxBackoff              = time.Second
	disconnectCheckInterval = time.Second // how often to check that the client is still connected
)

// Patience keeps renewals and releases waiting during a store outage instead of failing them. This matters because many
// clients abort their work after a single failed renewal, even though their lease is still valid.
type Patience struct {
	recovered func(context.Context, uuid.UUID) error // blocks until the store is worth retrying for a project

	mu      sync.Mutex
	waiting shares.Shares[uuid.UUID] // number of waiting requests per project
}

// NewPatience returns a Patience that lets up to limit requests wait. recovered must block until the store is worth
// retrying for the given project, or return an error if its context is done first.
func NewPatience(recovered func(context.Context, uuid.UUID) error, limit int) *Patience {
	return &Patience{recovered: recovered, waiting: shares.New[uuid.UUID](limit)}
}

// decide asks the store to count a request and apply its command. If the store is unavailable, renewals and releases
// wait for it to recover and are then retried.
func (a *Admission) decide(c *fasthttp.RequestCtx, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	r := request.RecordOf(c)
	d, err := a.Attempt(r, charge, command)
	if err == nil || !repeatable(command.Op, err) {
		return d, err
	}

	longest := patience(c, command)
	if longest == 0 || a.Patience == nil || !a.Patience.enter(charge.Project) {
		return d, err
	}
	defer a.Patience.leave(charge.Project)

	ctx, cancel := context.WithDeadline(r.Context, r.Time.Add(longest))
	defer cancel()

	// Drop a renewal if its client disconnects. A release is still worth sending.
	abandoned := func() bool { return command.Op == lockcore.Renew && HasDisconnected(c) }
	limit := charge.Limit
	var unknownOutcome error // error from the last attempt that may have been applied
	for pause := initialBackoff; repeatable(command.Op, err); pause = min(2*pause, maxBackoff) {
		if !errors.Is(err, store.ErrNotApplied) {
			unknownOutcome = err
			charge = charge.Repeat() // the attempt may have been counted, so don't count the retry
		}

		// Always back off before retrying. If the error affects only this project, the store may look healthy and
		// Patience.wait may return immediately.
		if !wait.Sleep(ctx, pause) || !a.Patience.wait(ctx, charge.Project, abandoned) {
			break
		}
		if d, err = a.attemptWithin(ctx, r, charge, command); err == nil {
			d.Quota.Limit = limit // charge.Repeat cleared the limit, but the response must report it
			return d, nil
		}
	}

	// Prefer the error from an attempt that may have been applied. A later error could wrongly tell the client that
	// nothing changed.
	return d, cmp.Or(unknownOutcome, err)
}

// Attempt makes a single store call. The call isn't canceled if the client disconnects, because the store may already
// be running the command.
func (a *Admission) Attempt(r *request.Record, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	if r.Context != context.Background() { // the context carries the request's trace, which a shared context would lose
		return a.attemptWithin(r.Context, r, charge, command)
	}
	recordAttempt(r, &command)
	return a.storeFor(&charge, &command).Decide(a.deadlines.after(r.Sent, a.StoreTimeout), charge, command)
}

// attemptWithin is like attempt, but also gives up when ctx is done.
func (a *Admission) attemptWithin(ctx context.Context, r *request.Record, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	recordAttempt(r, &command)
	ctx, cancel := context.WithTimeout(ctx, a.StoreTimeout)
	defer cancel()
	return a.storeFor(&charge, &command).Decide(ctx, charge, command)
}

// storeFor returns RateLimitStore if it is set and the call only counts an API request. All other calls go to the lock store.
func (a *Admission) storeFor(charge *ratelimit.Charge, command *lockcore.Command) store.Store {
	if a.RateLimitStore != nil && charge.Counter == ratelimit.Requests && command.Op == lockcore.NoOp {
		return a.RateLimitStore
	}
	return a.Store
}

// recordAttempt records the start time of a store call. If the command reports a successful job run, Job.Ago says how
// long ago that was, so recordAttempt increases it by the time the request has spent in the gateway.
func recordAttempt(r *request.Record, command *lockcore.Command) {
	r.Sent = time.Now()
	if command.Op == lockcore.Release && command.Job.Marked {
		command.Job.Ago += r.Sent.Sub(r.Time).Truncate(time.Millisecond)
	}
}

// repeatable reports whether retrying op after err is both safe and potentially useful. A release that may have been
// applied isn't safe to retry, because the lock may have a new owner by now.
func repeatable(op lockcore.Op, err error) bool {
	if errors.Is(err, store.ErrCorrupt) {
		return false
	}
	return op == lockcore.Renew || (op == lockcore.Release && errors.Is(err, store.ErrNotApplied))
}

// patience returns how long a renewal or release may wait for the store. A client can shorten a renewal's wait with the
// Prefer header. That lets it retry sooner, possibly on another gateway that can reach the store.
func patience(c *fasthttp.RequestCtx, command lockcore.Command) time.Duration {
	if command.Op != lockcore.Renew {
		return ReleasePatience
	}

	longest := min(command.TTL/3, RenewPatience)
	if preferred, isStated := PreferredWait(c); isStated {
		return min(longest, preferred)
	}
	return longest
}

// HasDisconnected reports whether the client has closed its connection. Some TLS clients disconnect by sending a close
// alert and leaving the socket open. Clients send nothing else while they wait for a response, so any readable data on
// a TLS connection is assumed to be that alert.
func HasDisconnected(c *fasthttp.RequestCtx) bool {
	if conn := request.InProcessOf(c); conn != nil {
		return conn.Context.Err() != nil
	}
	return socket.PeerClosed(c.Conn()) || (c.IsTLS() && socket.Readable(c.Conn()))
}

// wait blocks until the store is worth retrying for the project and returns true. It returns false if ctx is done or
// the client disconnects first.
func (p *Patience) wait(ctx context.Context, project uuid.UUID, left func() bool) bool {
	for {
		// Wait in short intervals to detect client disconnects.
		check, cancel := context.WithTimeout(ctx, disconnectCheckInterval)
		err := p.recovered(check, project)
		cancel()
		if ctx.Err() != nil || left() {
			return false
		}
		if err == nil {
			return true
		}
	}
}

// enter reports whether another request from the project may wait. If so, the caller must call leave afterward.
func (p *Patience) enter(project uuid.UUID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.waiting.Take(project)
}

func (p *Patience) leave(project uuid.UUID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waiting.Release(project)
}
