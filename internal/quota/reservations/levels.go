package reservations

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/ratelimit"
)

// This file settles concurrency permits and token buckets. These settlements are sent immediately rather than
// piggybacked on a later call. The client's next request may go to another gateway, which must already see the released
// permit or the refund.

// levelsTimeout is the longest that the end of a response is held back while its permits and buckets are settled.
const levelsTimeout = 250 * time.Millisecond

// bucketUntil is a placeholder for End.Until in bucket corrections, which have no expiry. Entries with the same total
// and expiry are merged, so using one value merges all corrections to a bucket.
const bucketUntil = -1

// kindsOfShares reports whether the reservation still holds any permits and any quota shares.
func (r *Reservation) kindsOfShares() (hasPermit, hasQuota bool) {
	r.tracker.mu.Lock()
	defer r.tracker.mu.Unlock()

	for i := range r.shares {
		hasPermit = hasPermit || r.shares[i].isPermit()
		hasQuota = hasQuota || !r.shares[i].isPermit()
	}
	return hasPermit, hasQuota
}

// takeBuckets removes all buckets from the reservation and returns those whose charge differs from the actual cost.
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

// settleWithTimeout settles all shares, waiting at most levelsTimeout. After that, the call continues in the
// background, because cancelling it would close its connection and leave the outcome unknown.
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
	if !tr.isClosed { // after Close, the permits are left to expire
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

// correction returns the End that replaces a bucket's up-front charge with the request's actual cost.
func (e *ending) correction(bucket *Share) ratelimit.End {
	return ratelimit.End{Until: bucketUntil, Amount: bucket.takenInStore(), Used: e.credits}
}

// appendCorrections appends the bucket corrections that couldn't be sent immediately. It skips a bucket if the store
// never charged it for this request and its period is short. Otherwise the requests made during a store outage would
// all be charged when the store recovers, long after their credits would have refilled.
func (e *ending) appendCorrections(later []settlement, due time.Time) []settlement {
	for i := range e.buckets {
		bucket := &e.buckets[i]
		if bucket.Until != 0 || correctionTTL(&bucket.Total) > longestSuspension {
			later = append(later, settlement{total: bucket.Total, end: e.correction(bucket), due: due, requestedAt: e.at})
		}
	}
	return later
}

// correctionTTL returns how long a bucket correction remains worth sending, or 0 if total isn't a bucket. A late
// correction can overcharge, because the bucket would have regained some of those credits in the meantime. The TTL
// limits that error to a tenth of the bucket.
func correctionTTL(total *ratelimit.Total) time.Duration { return total.Level.Period / 10 }
