package reservations

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/ratelimit"
)

// This file has what is special about the settlement of permits and token buckets. It never waits for a later call, because
// the client's next request may need the permit or the refund at another gateway.

// levelsTimeout is how long a response's last bytes wait for that settlement.
const levelsTimeout = 250 * time.Millisecond

// bucketUntil is the Until of each correction of a bucket, so that those of one bucket are added up like reservations.
const bucketUntil = -1

// kindsOfShares says what a reservation still has, apart from its buckets.
func (r *Reservation) kindsOfShares() (hasPermit, hasQuota bool) {
	r.tracker.mu.Lock()
	defer r.tracker.mu.Unlock()

	for i := range r.shares {
		hasPermit = hasPermit || r.shares[i].isPermit()
		hasQuota = hasQuota || !r.shares[i].isPermit()
	}
	return hasPermit, hasQuota
}

// takeBuckets takes the buckets out of the reservation, and returns those that the credits change.
func (r *Reservation) takeBuckets(credits int64) []Share {
	buckets := r.buckets
	r.buckets = nil
	return slices.DeleteFunc(buckets, func(bucket Share) bool { return bucket.takenInStore() == credits })
}

func (s *Share) takenInStore() int64 {
	if s.Until == 0 {
		return 0
	}
	return s.Total.Amount
}

// settleWithTimeout settles all shares, and stops waiting for that after levelsTimeout. The call then goes on in the
// background: cancelling it would close its connection, and leave its outcome unknown.
func (r *Reservation) settleWithTimeout(ctx context.Context, e ending) {
	tr := r.tracker
	hasStoppedWaiting := tr.hasStoppedWaiting.Load()
	e.stoppedWaiting = new(atomic.Bool)
	e.stoppedWaiting.Store(hasStoppedWaiting)
	done := make(chan struct{})
	settle := func() {
		defer close(done)
		r.settle(ctx, &e, false)
	}

	tr.mu.Lock()
	if !tr.isClosed { // otherwise the permits expire
		tr.background.Go(settle)
	} else {
		close(done)
	}
	tr.mu.Unlock()
	if hasStoppedWaiting {
		return
	}

	timer := time.NewTimer(levelsTimeout)
	defer timer.Stop()
	select {
	case <-done:
	case <-timer.C:
		e.stoppedWaiting.Store(true)
	}
}

// correction replaces what a bucket has given out with the request's true cost.
func (e *ending) correction(bucket *Share) ratelimit.End {
	return ratelimit.End{Until: bucketUntil, Amount: bucket.takenInStore(), Used: e.credits}
}

// appendCorrections appends the corrections that the store couldn't get at once. It leaves out the buckets with a short
// period that the store hasn't charged at all. Otherwise the requests of an outage would be charged together at its end, when
// their credits have long been refilled.
func (e *ending) appendCorrections(later []settlement, due time.Time) []settlement {
	for i := range e.buckets {
		bucket := &e.buckets[i]
		if bucket.Until != 0 || correctionTTL(&bucket.Total) > longestSuspension {
			later = append(later, settlement{total: bucket.Total, end: e.correction(bucket), due: due, requestedAt: e.at})
		}
	}
	return later
}

// correctionTTL returns how long a bucket's correction is worth sending. A late charge misses the refill since its request,
// so this keeps the error within a tenth of the bucket. It's 0 for other totals.
func correctionTTL(total *ratelimit.Total) time.Duration { return total.Level.Period / 10 }
