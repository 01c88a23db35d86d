package blocks

import (
	"time"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// busyRate is the number of requests per second from which a project gets a block. At a lower rate, returning the
// unused rest would cost the store about as much as the block has saved.
const busyRate = 10

// block is the requests of one project that the store has counted ahead for this gateway.
type block struct {
	limit       int64 // the project's limit, in requests per minute
	left        int64 // requests that are counted in the window of latest, but not admitted yet
	latest      reply // the store's most recent decision
	rate        rate
	isRefilling bool
	expiry      *time.Timer // returns the rest of the block to the store; nil for a temporary block
}

// reply is a decision of the store, with the times of its call on the gateway's clock.
type reply struct {
	sent, received time.Time
	at             time.Time // time of the decision on the store's clock
	quota          ratelimit.Result
}

// isAfter reports whether the store decided r later than other, whose reply came first. The store's times matter only
// for calls that overlap, because its clock can be set back.
func (r reply) isAfter(other reply) bool {
	if !r.sent.Before(other.received) {
		return true
	}
	if r.at.Equal(other.at) { // both were decided in one transaction
		return r.quota.Used > other.quota.Used
	}
	return r.at.After(other.at)
}

// startRefill returns how many requests the next call to the store has to count ahead. Unless that is 0, the caller
// must call endRefill afterwards.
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

// endRefill ends a refill; err is the error of the call to the store. The store may have counted a refill that failed,
// so the next refills start small again. Otherwise a store whose replies get lost would use up the quota.
func (b *block) endRefill(err error) {
	b.isRefilling = false
	if err != nil {
		b.rate = rate{}
	}
}

// add notes a reply and the requests that it has counted ahead. It returns the quota as the client should see it.
func (b *block) add(r reply) ratelimit.Result {
	if r.quota.Admitted {
		b.rate.add(r.received)
	}

	if r.isAfter(b.latest) {
		if !r.quota.Reset.Equal(b.latest.quota.Reset) {
			b.left = 0 // a new window has begun, and what is left was counted in the old one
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

// canAdmit reports whether the block has a request left, and the window that counted it is certainly still open. To be
// certain, it assumes the latest time that the store's clock can show now.
func (b *block) canAdmit(now time.Time) bool {
	latestPossible := b.latest.at.Add(now.Sub(b.latest.sent))
	return b.left > 0 && latestPossible.Before(b.latest.quota.Reset)
}

// admit takes one request from the block. The decision has the earliest time that the store's clock can show now, so
// that the time until the reset is never too short.
func (b *block) admit(now time.Time) store.Decision {
	b.left--
	b.rate.add(now)
	return store.Decision{At: b.latest.at.Add(now.Sub(b.latest.received)), Quota: b.admittedQuota()}
}

// admittedQuota returns the quota for an admitted request. What is left of the block doesn't count as used.
func (b *block) admittedQuota() ratelimit.Result {
	used := max(1, b.latest.quota.Used-b.left) // at least 1, even if the store has lost its count
	return ratelimit.Result{Admitted: true, Limit: b.limit, Used: used, Reset: b.latest.quota.Reset}
}

// empty removes the requests that are left. It returns their number, and the start of the window that counted them.
func (b *block) empty() (unused int64, countedIn time.Time) {
	unused = b.left
	b.left = 0
	return unused, b.latest.quota.Reset.Add(-ratelimit.Length)
}
