// Package marks reads and writes a scheduled job's mark, the record of its last success; see lockcore.Job.
//
// The logic is a pure function that runs after lockcore.Step, in the same transaction. No other worker can therefore
// get the lock between the release and the writing of the mark. The mark needs no extra space in the store, because the
// release has just removed a lease.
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
//
// endsOwnLease indicates whether the command actually ended the caller's lease on the job's lock. A Released verdict
// isn't proof of that, because releasing a free lock succeeds with any lock token.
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

	// Replace the old mark with a lease that lasts one period, and backdate its AcquiredAt to the end of the run. A
	// lease's deadline is computed from AcquiredAt, so it moves back too. Make sure the expiry doesn't exceed it.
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
