// Package marks implements reading and writing a scheduled job's mark as a pure function; see lockcore.Job.
//
// It runs after lockcore.Step in the same transaction, so no other worker can get the lock after the lease ends but
// before the mark is written. The mark takes the place of that lease, so it needs no extra space.
package marks

import (
	_ "embed"
	"time"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// Script is the Lua version of Step. It runs after lockcore.Script.
//
//go:embed marks.lua
var Script string

// Step returns the mark's new state and the value for store.Decision.Mark. s.Lease is the mark's current record.
// endsOwnLease indicates whether the command actually ended the caller's lease on the job's lock. The verdict alone
// doesn't show this, because releasing a free lock succeeds with any lock token.
func Step(s lockcore.State, c lockcore.Command, endsOwnLease bool, now time.Time) (lockcore.State, lockcore.Result) {
	current := store.Observe(s.Lease, now)
	if c.Op != lockcore.Release {
		return s, current
	}

	// A release that didn't end a lease writes no mark. If it's a retry of the release that wrote the current mark,
	// return that mark.
	if !endsOwnLease {
		if isRepeat := current.Held() && s.Lease.Owner == c.Owner; isRepeat {
			return s, current
		}
		return s, lockcore.Result{}
	}

	ended := now.Truncate(time.Millisecond).Add(-c.Job.Ago)
	if current.AcquiredAt.After(ended) { // another worker succeeded before this one could report its run
		return s, current
	}

	// Replace the old mark with a lease that lasts one period, backdated to the end of the run. Backdating also moves
	// the deadline earlier, so cap the expiry at the new deadline.
	s.Lease = lockcore.Lease{}
	s, _ = lockcore.Step(s, lockcore.Command{Op: lockcore.Acquire, Owner: c.Owner, Holder: c.Holder, TTL: c.Job.Period}, now)
	s.Lease.AcquiredAt = ended
	if deadline := s.Lease.Deadline(); s.Lease.ExpiresAt.After(deadline) {
		s.Lease.ExpiresAt = deadline
	}

	written := store.Observe(s.Lease, now)
	written.Verdict = lockcore.Granted
	return s, written
}
