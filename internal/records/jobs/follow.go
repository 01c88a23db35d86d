package jobs

import "time"

const (
	// checkAhead is how long before expiry an unfinished run's lease is checked.
	checkAhead = 3 * time.Second

	// resultWait is how long a run's lock and mark must stay free before the run is considered failed. This gives a
	// worker time to retry its report after an outage, and another gateway time to write a result it received.
	resultWait = 10 * time.Second
)

// follower tracks a job's latest run to detect whether its worker dies.
//
// A missing result doesn't always mean a dead worker: the worker may have released the lock without reporting one. That
// leaves no trace in the row, and after the fact a released lock looks like an expired one. The follower therefore
// reads the lease shortly before each expiry. If it's already gone, it was released, regardless of which gateway or
// version handled the release. Each new expiry is saved in the row for gateways that learn of the run later.
//
// If the next run starts before the follower finishes waiting for a result, [record.withStart] records the failure.
//
// The follower keeps its own copy of the runStart because older gateways drop that field when they rewrite the row.
type follower struct {
	runStart
	checkAt   time.Time // when to read the lease next, on the local clock; zero means immediately
	freeSince time.Time // when the expired lock was first seen free, on the local clock; zero if not yet
}

// isDue reports whether the job's lock and mark have to be read.
func (f follower) isDue(now time.Time) bool { return f.isOpen() && !now.Before(f.checkAt) }

// withRow returns f updated from the job's row.
func (f follower) withRow(r record) follower {
	r.Start = f.with(r.Start)
	latest := r.reconciled().Start
	if !latest.StartedAt.Equal(f.StartedAt) {
		return follower{runStart: latest}
	}

	f.runStart = latest
	return f
}

// observe updates f from leases that were read after the run started. It returns the failed run if it detects a failure, or nil.
func (f *follower) observe(l leases, now time.Time) (failure *Run) {
	if !f.isOpen() {
		return nil
	}

	holder := l.running()
	hasItsLease := holder != nil && !holder.StartedAt.After(f.StartedAt)
	wasReleased := !hasItsLease && l.at.Before(f.ExpiresAt)
	_, hasSucceeded := l.success() // there was no mark when the run began

	switch {
	case wasReleased || hasSucceeded:
		f.runStart = f.ended()

	case l.lock.Held():
		if expiry := stored(l.lock.ExpiresAt); hasItsLease && expiry.After(f.ExpiresAt) {
			f.ExpiresAt = expiry
		}
		f.freeSince = time.Time{}
		f.checkAt = now.Add(min(l.lock.ExpiresAt.Sub(l.at)-checkAhead, readPause))

	case f.freeSince.IsZero():
		f.freeSince = now
		f.checkAt = now.Add(resultWait)

	case now.Sub(f.freeSince) >= resultWait:
		failure = f.asFailure()
		f.runStart = f.ended()
	}
	return failure
}

// recordFailedRead records that the job's leases couldn't be read. It restarts the wait for a result, since the worker
// may be unable to report too.
func (f *follower) recordFailedRead(now time.Time) {
	f.freeSince = time.Time{}

	// Back off only after the lease expires. Until then, retrying on the next tick may still catch a release.
	if now.After(f.ExpiresAt) {
		f.checkAt = now.Add(retryPause)
	}
}
