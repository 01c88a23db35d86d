package store

import (
	"time"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// Records holds the state that one decision reads and updates. A missing record is represented by its zero value.
type Records struct {
	Lock  lockcore.State
	Quota ratelimit.Windows // request counters; to enforce per-caller limits, the store must save the caller's counters too
}

// Apply runs the quota and lease logic for one request. It's for stores that make decisions in Go. Within a single
// transaction, the store loads the records, calls Apply and saves any that changed. If a lockcore.List is admitted, the
// store must fill in Decision.Page.
func Apply(before Records, charge ratelimit.Charge, command lockcore.Command, now time.Time) (Records, Decision) {
	lock, result := lockcore.Step(before.Lock, command, now)
	holder := lockcore.ByHolder(before.Lock.Lease, command, result.Verdict, now)
	windows, quota := ratelimit.TakeCaller(before.Quota, charge, holder, now)
	if !quota.Admitted {
		return before, Decision{At: now, Quota: quota}
	}

	d := Decision{At: now, Quota: quota, Lease: result}
	if ended := Observe(before.Lock.Lease, now); result.Verdict == lockcore.Released && ended.Held() {
		d.Ended = ended
	}
	return Records{Lock: lock, Quota: windows}, d
}

// Observe returns the result of reading the lease's lock at the given time.
func Observe(lease lockcore.Lease, now time.Time) lockcore.Result {
	_, result := lockcore.Step(lockcore.State{Lease: lease}, lockcore.Command{Op: lockcore.Read}, now)
	return result
}
