// Package marks is the rule for the mark of a scheduled job, as a pure function; see lockcore.Job.
//
// It runs after lockcore.Step, in the same transaction, so no other worker gets the lock between the end of a lease and
// the writing of its mark. The mark replaces that lease, so it needs no extra space.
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

// Step returns the new state of the mark, and the value for store.Decision.Mark. s has the mark's record as its Lease.
// endsOwnLease says that the command has really ended the caller's lease on the job's lock. The verdict doesn't show
// that, because any lock token can release a lock that is free.
func Step(s lockcore.State, c lockcore.Command, endsOwnLease bool, now time.Time) (lockcore.State, lockcore.Result) {
	current := store.Observe(s.Lease, now)
	if c.Op != lockcore.Release {
		return s, current
	}

	// A release that has ended no lease writes no mark. If it repeats the release that wrote the mark, it gets that
	// mark.
	if !endsOwnLease {
		if isRepeat := current.Held() && s.Lease.Owner == c.Owner; isRepeat {
			return s, current
		}
		return s, lockcore.Result{}
	}

	ended := now.Truncate(time.Millisecond).Add(-c.Job.Ago)
	if current.AcquiredAt.After(ended) { // another worker has succeeded since, while this one couldn't report
		return s, current
	}

	// Replace the old mark with a lease for one period, and date its start back to the end of the run. That moves its
	// deadline back too, so the expiry may have to follow.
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
