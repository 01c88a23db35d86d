package store

import (
	"time"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// Records are what one decision reads and changes. A record that doesn't exist is zero.
type Records struct {
	Lock  lockcore.State
	Quota ratelimit.Windows // the counts; if a store doesn't keep a caller's Window or Day, that limit never refuses a request
}

// Apply applies the quota rule and the lease rule to one request, for stores that decide in Go. In one transaction, the
// store loads the records, calls Apply, and saves the records that have changed. If a lockcore.List is admitted, the
// store adds the Page.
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

// Observe returns what a read of the lease's lock shows at now.
func Observe(lease lockcore.Lease, now time.Time) lockcore.Result {
	_, result := lockcore.Step(lockcore.State{Lease: lease}, lockcore.Command{Op: lockcore.Read}, now)
	return result
}
