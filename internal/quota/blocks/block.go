package blocks

import (
	"time"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// busyRate is the minimum requests per second for a project to get a block. At lower rates, returning the unused
// requests would cost the store about as much as the block saves.
const busyRate = 10

// block is a batch of one project's requests that the store has counted in advance for this gateway.
type block struct {
	limit       int64 // the project's limit, in requests per minute
	left        int64 // unused requests in the block; valid only in the window of the latest reply
	latest      reply // the store's most recent decision
	rate        rate
	isRefilling bool
	expiry      *time.Timer // returns unused requests to the store; nil for a temporary block
}

// reply is a store decision, along with the call's start and end times on the gateway's clock.
type reply struct {
	sent, received time.Time
	at             time.Time // time of the decision on the store's clock
	quota          ratelimit.Result
}

// isAfter reports whether the store decided r after other, a reply that was received earlier. It compares the store's
// timestamps only if the two calls overlapped, because the store's clock can jump backward.
func (r reply) isAfter(other reply) bool {
	if !r.sent.Before(other.received) {
		return true
	}
	if r.at.Equal(other.at) { // both were decided in one transaction
		return r.quota.Used > other.quota.Used
	}
	return r.at.After(other.at)
}

// startRefill returns how many requests the next store call should count in advance. If the result is nonzero, the
// caller must call endRefill afterwards.
func (b *block) startRefill(now time.Time) int64 {
	perSecond := b.rate.perSecond(now)
	target := min(perSecond, ratelimit.LargestBlock(b.limit, b.latest.quota.Used))
	isHalfEmpty := 2*b.left < target
	if perSecond < busyRate || !isHalfEmpty || b.isRefilling {
		return 0
	}

	b.isRefilling = true
	return target - b.left
}

// endRefill finishes a refill whose store call returned err. After an error, it resets the measured rate so that the
// next refills are small. The store may have counted the failed refill, and a series of large refills with lost replies
// would use up the quota.
func (b *block) endRefill(err error) {
	b.isRefilling = false
	if err != nil {
		b.rate = rate{}
	}
}

// add records a reply and adds any requests counted in advance to the block. It returns the quota to show the client.
func (b *block) add(r reply) ratelimit.Result {
	if r.quota.Admitted {
		b.rate.add(r.received)
	}

	if r.isAfter(b.latest) {
		if !r.quota.Reset.Equal(b.latest.quota.Reset) {
			b.left = 0 // a new window has started, so requests counted in the old one can't be used
		}
		b.latest = r
	}
	if !r.quota.Reset.Equal(b.latest.quota.Reset) { // a late reply from a window that has ended
		return r.quota
	}

	if r.quota.Ahead > 0 {
		b.left += r.quota.Ahead
		b.expiry.Reset(lifetime)
	}
	if !r.quota.Admitted {
		return r.quota
	}
	return b.admittedQuota()
}

// canAdmit reports whether the block has a request left and its window is definitely still open. The store's current
// time can only be estimated, so canAdmit uses the upper bound to be safe.
func (b *block) canAdmit(now time.Time) bool {
	latestPossible := b.latest.at.Add(now.Sub(b.latest.sent))
	return b.left > 0 && latestPossible.Before(b.latest.quota.Reset)
}

// admit takes one request from the block. It stamps the decision with a lower bound on the store's current time, so
// that the time until the reset is never understated.
func (b *block) admit(now time.Time) store.Decision {
	b.left--
	b.rate.add(now)
	return store.Decision{At: b.latest.at.Add(now.Sub(b.latest.received)), Quota: b.admittedQuota()}
}

// admittedQuota returns the quota for an admitted request. The block's remaining requests don't count as used.
func (b *block) admittedQuota() ratelimit.Result {
	used := max(1, b.latest.quota.Used-b.left) // at least 1, even if the store has lost its count
	return ratelimit.Result{Admitted: true, Limit: b.limit, Used: used, Reset: b.latest.quota.Reset}
}

// empty drains the block. It returns the number of unused requests and the start of the window they were counted in.
func (b *block) empty() (unused int64, countedIn time.Time) {
	unused = b.left
	b.left = 0
	return unused, b.latest.quota.Reset.Add(-ratelimit.Length)
}
