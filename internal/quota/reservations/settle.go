package reservations

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/quota/limitdef"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// ending is the end of some of a request's shares.
type ending struct {
	shares      []Share
	requestedAt time.Time // see Reservation
	at          time.Time

	isSent  bool
	credits int64
	buckets []Share // those that the credits correct

	stoppedWaiting *atomic.Bool // set once Settle has returned without the store's reply; nil if it waits for that
	isLate         bool         // true if the credits may be usage already
}

// Settle replaces the shares with what the request has used. With keepsPermits, the permits stay until a further
// call. Shares that are settled already aren't settled again.
//
// Call Settle before the credits become usage: another request could then raise the total to them, and they would count twice.
// It may wait for a renewal and for the store, for at most the store's timeout each. If it ends the request's levels, it
// waits for at most levelsTimeout in all; see levels.go. ctx carries the request's trace.
func (r *Reservation) Settle(ctx context.Context, credits int64, keepsPermits bool) {
	e := ending{credits: credits, buckets: r.takeBuckets(credits)}
	hasPermit, hasQuota := r.kindsOfShares()
	endsLevel := len(e.buckets) > 0 || (hasPermit && !keepsPermits)
	isUrgent := endsLevel || (hasQuota && r.tracker.hasStoppedWaiting.Load())

	switch {
	case isUrgent && !keepsPermits: // only the last call may go on in the background, or a later one could overtake it
		r.settleWithTimeout(ctx, e)
	case endsLevel || hasQuota:
		r.settle(ctx, &e, keepsPermits)
	}
}

func (r *Reservation) settle(ctx context.Context, e *ending, keepsPermits bool) {
	r.take(e, keepsPermits)

	tr := r.tracker
	if e.canWait() && tr.enqueue(r.project, e.forLater(e.requestedAt.Add(longestWait))) {
		return
	}

	// Read stoppedWaiting after the floors: if they include the credits, it has been set by now.
	c := e.call(r.usage)
	if e.stoppedWaiting != nil && e.stoppedWaiting.Load() {
		e.isLate = true
		c = e.call(r.usage)
	}
	if c.changesNothing() {
		return
	}
	if _, err := tr.send(ctx, r.project, &c); errors.Is(err, store.ErrNotApplied) {
		tr.postpone(r.project, e.forLater(e.at))
	}
}

// take takes shares out of the reservation, so that no renewal follows. It first waits for a renewal that is under way,
// because only that one's reply says when the shares expire.
func (r *Reservation) take(e *ending, keepsPermits bool) {
	tr := r.tracker
	tr.mu.Lock()
	defer tr.mu.Unlock()

	for r.renewal != nil {
		done := r.renewal
		tr.mu.Unlock()
		<-done
		tr.mu.Lock()
	}

	r.noteAgeLocked()
	e.requestedAt = r.requestedAt
	e.at = time.Now()
	e.isSent = r.isSent.Load()

	var staying []Share
	e.shares = r.shares[:0]
	for _, share := range r.shares {
		if keepsPermits && share.isPermit() {
			staying = append(staying, share)
		} else {
			e.shares = append(e.shares, share)
		}
	}
	r.setSharesLocked(staying)
}

// used returns what the request has used of a share's total.
func (e *ending) used(share *Share) int64 {
	switch {
	case share.Unit == limitdef.Requests && e.isSent:
		return share.Total.Amount
	case share.Unit == limitdef.Credits && e.at.Before(share.PeriodEnd):
		return e.credits
	}
	return 0
}

// canWait reports whether the settlement changes nothing that another request could notice.
func (e *ending) canWait() bool {
	for i := range e.shares {
		share := &e.shares[i]
		if !share.CanWait || e.used(share) != share.Total.Amount {
			return false
		}
	}
	return len(e.buckets) == 0
}

// call returns the call for a settlement that is sent at once.
func (e *ending) call(usage Usage) (c call) {
	for i := range e.shares {
		share := &e.shares[i]
		position := c.include(share.Total, usage)
		end := ratelimit.End{Position: position, Until: share.Until, Amount: share.Total.Amount}

		// The credits aren't usage yet, so they count in full, even if the store has lost their reservation. If they
		// may be usage by now, they only take the place of their reservation.
		switch {
		case share.Unit != limitdef.Credits || e.isLate:
			end.Used = e.used(share)
		case e.at.Before(share.PeriodEnd):
			c.totals[position].Used = e.credits
		default: // credits are billed in the period in which they're charged
			next := share.Total
			next.Start = share.PeriodEnd
			position = c.include(next, usage)
			c.totals[position].Used = e.credits
		}
		c.end(end)
	}

	for i := range e.buckets {
		correction := e.correction(&e.buckets[i])
		correction.Position = c.include(e.buckets[i].Total, nil)
		c.end(correction)
	}
	return c
}

// changesNothing reports whether a settlement has no reservation to end, and nothing to add.
func (c *call) changesNothing() bool {
	for i := range c.totals {
		if c.totals[i].Used != 0 {
			return false
		}
	}
	return len(c.ends) == 0
}

// forLater returns the settlements for a later call. By then the credits are usage, so any excess is left to the floor.
func (e *ending) forLater(due time.Time) []settlement {
	later := make([]settlement, 0, len(e.shares))
	for i := range e.shares {
		if share := &e.shares[i]; share.Until != 0 {
			amount := share.Total.Amount
			later = append(later, settlement{
				total: share.Total, end: ratelimit.End{Until: share.Until, Amount: amount, Used: min(e.used(share), amount)},
				due: due, requestedAt: e.requestedAt,
			})
		}
	}
	return e.appendCorrections(later, due)
}
