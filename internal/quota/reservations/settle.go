package reservations

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// ending holds the state needed to settle some or all of a request's shares.
type ending struct {
	shares      []Share
	requestedAt time.Time // see Reservation
	at          time.Time

	isSent  bool
	credits int64
	buckets []Share // buckets whose charge needs correcting

	stoppedWaiting *atomic.Bool // set when Settle returns before the store replies; nil if Settle always waits
	isLate         bool         // true if the credits may already be recorded as usage
}

// Settle replaces the reserved shares with the request's actual usage. If keepsPermits is set, the concurrency permits
// are held until a later call to Settle. Each share is settled only once. ctx carries the request's trace.
//
// Call Settle before recording the credits as usage. Otherwise another request could raise the store's total to include
// them, and Settle would then add them a second time.
//
// Settle may wait for an in-flight renewal and then for the store, each for up to the store's timeout. The wait is
// shorter for a final call (keepsPermits is false) that releases a permit or corrects a bucket. Such a call returns
// within levelsTimeout; see levels.go.
func (r *Reservation) Settle(ctx context.Context, credits int64, keepsPermits bool) {
	e := ending{credits: credits, buckets: r.takeBuckets(credits)}
	hasPermit, hasQuota := r.kindsOfShares()
	endsLevel := len(e.buckets) > 0 || (hasPermit && !keepsPermits)
	isUrgent := endsLevel || (hasQuota && r.tracker.hasStoppedWaiting.Load())

	switch {
	case isUrgent && !keepsPermits: // only the final settlement may run in the background, or a later one could overtake it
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

	// Load stoppedWaiting only after e.call has read the recorded usage. If that usage includes this request's credits,
	// Settle must have returned, so the flag is guaranteed to be set.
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

// take moves shares from the reservation to e so that they are no longer renewed. It first waits for any in-flight
// renewal, whose reply determines when the shares expire.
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

// used returns how much of a share's total the request consumed.
func (e *ending) used(share *Share) int64 {
	switch {
	case share.Unit == limitdef.Requests && e.isSent:
		return share.Total.Amount
	case share.Unit == limitdef.Credits && e.at.Before(share.PeriodEnd):
		return e.credits
	}
	return 0
}

// canWait reports whether the settlement can be deferred without affecting other requests.
func (e *ending) canWait() bool {
	for i := range e.shares {
		share := &e.shares[i]
		if !share.CanWait || e.used(share) != share.Total.Amount {
			return false
		}
	}
	return len(e.buckets) == 0
}

// call builds the store call for an immediate settlement.
func (e *ending) call(usage Usage) (c call) {
	for i := range e.shares {
		share := &e.shares[i]
		position := c.include(share.Total, usage)
		end := ratelimit.End{Position: position, Until: share.Until, Amount: share.Total.Amount}

		// If the credits aren't recorded as usage yet, add them in full, even if the store has lost their reservation.
		// If they may be recorded, the total may already include them. In that case, only mark what is still reserved
		// as used.
		switch {
		case share.Unit != limitdef.Credits || e.isLate:
			end.Used = e.used(share)
		case e.at.Before(share.PeriodEnd):
			c.totals[position].Used = e.credits
		default: // the reservation's period has ended, so bill the credits to the next one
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

// changesNothing reports whether the call has no reservations to release and no usage to add.
func (c *call) changesNothing() bool {
	for i := range c.totals {
		if c.totals[i].Used != 0 {
			return false
		}
	}
	return len(c.ends) == 0
}

// forLater returns the settlements to queue for a later call. They leave out any cost above the reserved amount. That
// cost will be recorded as usage by then, and reaches the store through Total.Floor.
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
