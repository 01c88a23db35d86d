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
	longestWait = 6 * time.Second        // age of its reservation at which a settlement stops waiting for the next call
	retryDelay  = 500 * time.Millisecond // pause after a call that the store has certainly not applied

	// maxWaiting is the most waiting settlements in all projects, and each project can have maxTotals. Beyond that, a
	// settlement is sent at once. If it can't be sent, it's dropped, and its reservation expires.
	maxWaiting = 40_000
)

// settlement is the waiting end of those reservations of one total that expire together.
type settlement struct {
	total       ratelimit.Total
	end         ratelimit.End // without its Position
	due         time.Time     // time at which it gets a call of its own
	requestedAt time.Time     // see Reservation
}

// enqueue keeps all of some settlements for a later call or none, and reports which.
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

// postpone keeps settlements that the store has certainly not applied. Those that don't fit expire in the store.
func (tr *Tracker) postpone(id uuid.UUID, settlements []settlement) {
	delayAll(settlements, time.Now())
	tr.enqueue(id, settlements)
}

// delayAll keeps settlements from getting a call of their own for a retryPause.
func delayAll(settlements []settlement, now time.Time) {
	retry := now.Add(retryDelay)
	for i := range settlements {
		if s := &settlements[i]; s.due.Before(retry) {
			s.due = retry
		}
	}
}

// takeWaiting removes the settlements that wait for a call with these totals, and returns them with their positions.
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

// withSettlements returns a call's totals with the settlements that it carries.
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

// sendIfDueLocked starts a call for a project's settlements if one of them can wait no longer.
func (tr *Tracker) sendIfDueLocked(p *project, now time.Time) {
	if p.isSending || len(p.waiting) == 0 || now.Before(p.firstDue) {
		return
	}

	// Once its reservation has expired, a settlement would change nothing. A bucket has no reservations, and its own time.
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
		delayAll(p.waiting, time.Now()) // they're still here during a suspension
	})
}

// sendWaiting makes a call that only names the totals of a project's settlements. Like any call, it takes those along.
func (tr *Tracker) sendWaiting(ctx context.Context, p *project) {
	var c call
	tr.mu.Lock()
	for i := range p.waiting {
		c.include(p.waiting[i].total, nil)
	}
	tr.mu.Unlock()

	if len(c.totals) > 0 {
		_, _ = tr.send(ctx, p.id, &c) // Decide keeps what can be sent again
	}
}

// sendAllWaiting is for a stop. It takes at most the store's timeout: what isn't settled by then expires.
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
