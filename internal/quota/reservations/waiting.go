package reservations

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/ratelimit"
)

const (
	longestWait = 6 * time.Second        // a queued settlement gets its own call once its reservation is this old
	retryDelay  = 500 * time.Millisecond // delay before retrying a call that the store definitely didn't apply

	// maxWaiting caps the queued settlements across all projects; each project is also capped at maxTotals. Beyond
	// that, a settlement is sent immediately. If it can't be sent, it's dropped and its reservation expires.
	maxWaiting = 40_000
)

// settlement is a queued release of one or more reservations with the same total and expiry.
type settlement struct {
	total       ratelimit.Total
	end         ratelimit.End // Position is set when the settlement is attached to a call
	due         time.Time     // when to stop waiting and send it in its own call
	requestedAt time.Time     // see Reservation
}

// enqueue queues settlements for a later call and reports whether it succeeded. It queues either all of them or none.
func (tr *Tracker) enqueue(id uuid.UUID, settlements []settlement) (areKept bool) {
	if len(settlements) == 0 {
		return true
	}

	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.isClosed || tr.waiting+len(settlements) > maxWaiting {
		return false
	}

	p := tr.projectLocked(id)
	if len(p.waiting)+len(settlements) > maxTotals {
		return false
	}

	before := len(p.waiting)
	for i := range settlements {
		p.add(&settlements[i])
	}
	tr.waiting += len(p.waiting) - before
	return true
}

func (p *project) add(s *settlement) {
	if len(p.waiting) == 0 || s.due.Before(p.firstDue) {
		p.firstDue = s.due
	}

	for i := range p.waiting {
		same := &p.waiting[i]
		if same.end.Until != s.end.Until || !ratestore.IsSameTotal(&same.total, &s.total) {
			continue
		}

		same.end.Amount += s.end.Amount
		same.end.Used += s.end.Used
		if s.due.Before(same.due) {
			same.due = s.due
		}
		return
	}
	p.waiting = append(p.waiting, *s)
}

// postpone queues settlements that the store definitely didn't apply, so they can be retried. If the queue is full,
// their reservations are left to expire.
func (tr *Tracker) postpone(id uuid.UUID, settlements []settlement) {
	delayAll(settlements, time.Now())
	tr.enqueue(id, settlements)
}

// delayAll ensures that none of the settlements is due for at least retryDelay.
func delayAll(settlements []settlement, now time.Time) {
	retry := now.Add(retryDelay)
	for i := range settlements {
		if s := &settlements[i]; s.due.Before(retry) {
			s.due = retry
		}
	}
}

// takeWaiting dequeues the settlements for the given totals and returns them with Position set.
func (tr *Tracker) takeWaiting(id uuid.UUID, totals *ratelimit.Totals) (taken []settlement) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	p := tr.projects[id]
	if p == nil || len(p.waiting) == 0 {
		return nil
	}

	c := call{totals: totals.Quotas}
	taken = make([]settlement, 0, len(p.waiting))
	p.waiting = slices.DeleteFunc(p.waiting, func(s settlement) bool {
		s.end.Position = c.find(&s.total)
		if s.end.Position >= 0 {
			taken = append(taken, s)
		}
		return s.end.Position >= 0
	})
	tr.waiting -= len(taken)
	return taken
}

// withSettlements returns totals with the given settlements attached. It doesn't modify the original.
func withSettlements(totals *ratelimit.Totals, carried []settlement) *ratelimit.Totals {
	if len(carried) == 0 {
		return totals
	}

	with := *totals
	with.Ends = append(make([]ratelimit.End, 0, len(totals.Ends)+len(carried)), totals.Ends...)
	for i := range carried {
		with.Ends = append(with.Ends, carried[i].end)
	}
	return &with
}

// sendIfDueLocked starts sending a project's queued settlements if any of them is due.
func (tr *Tracker) sendIfDueLocked(p *project, now time.Time) {
	if p.isSending || len(p.waiting) == 0 || now.Before(p.firstDue) {
		return
	}

	// Drop settlements whose reservations have expired, since they would have no effect. A bucket correction doesn't
	// depend on a reservation, so keep it for at least correctionTTL.
	before := len(p.waiting)
	p.waiting = slices.DeleteFunc(p.waiting, func(s settlement) bool {
		return now.Sub(s.requestedAt) > max(ratestore.ReservationLifetime+tr.timeout, correctionTTL(&s.total))
	})
	tr.waiting -= before - len(p.waiting)

	if !slices.ContainsFunc(p.waiting, func(s settlement) bool { return !now.Before(s.due) }) {
		return
	}

	p.isSending = true
	tr.background.Go(func() {
		tr.settlementCalls.do(tr.closing, func() { tr.sendWaiting(context.Background(), p) })

		tr.mu.Lock()
		defer tr.mu.Unlock()
		p.isSending = false
		delayAll(p.waiting, time.Now()) // back off if settlements are still queued, as they are while totals are suspended
	})
}

// sendWaiting flushes a project's queued settlements. The call only lists their totals; Decide attaches the
// settlements, as it does for any call.
func (tr *Tracker) sendWaiting(ctx context.Context, p *project) {
	var c call
	tr.mu.Lock()
	for i := range p.waiting {
		c.include(p.waiting[i].total, nil)
	}
	tr.mu.Unlock()

	if len(c.totals) > 0 {
		_, _ = tr.send(ctx, p.id, &c) // Decide requeues whatever is safe to retry
	}
}

// sendAllWaiting flushes all queued settlements on shutdown. It gives up after the store's timeout, leaving any
// unsettled reservations to expire.
func (tr *Tracker) sendAllWaiting() {
	ctx, cancel := context.WithTimeout(context.Background(), tr.timeout)
	defer cancel()

	var calls sync.WaitGroup
	tr.mu.Lock()
	for _, p := range tr.projects {
		calls.Go(func() { tr.settlementCalls.do(ctx.Done(), func() { tr.sendWaiting(ctx, p) }) })
	}
	tr.mu.Unlock()
	calls.Wait()
}
