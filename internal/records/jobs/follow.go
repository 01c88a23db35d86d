package jobs

import "time"

const (
	// checkAhead is how long before expiry an unfinished run's lease is checked.
	checkAhead = 3 * time.Second

	// resultWait is how long a job's lock and success mark must both stay free after the lease has expired, before the
	// run is considered failed. The wait lets a worker retry its report after an outage.
	resultWait = 10 * time.Second
)

// follower tracks a job's latest run to detect whether it ends without a result.
//
// It reads the lease shortly before it's due to expire. If the lease was renewed, the new expiry is saved in the row for
// gateways that learn of the run later. If the lease is gone and there is no success mark, the run has failed, no matter
// who ended the lease or through which gateway. A result that arrives later replaces the failure.
//
// If the next run starts before the follower notices, [record.withStart] or [record.withResultOf] records the failure.
type follower struct {
	runStart
	checkAt   time.Time // when to read the lease next, on the local clock; zero means immediately
	freeSince time.Time // when the expired lock was first seen free, on the local clock; zero if not yet
}

// isDue reports whether it's time to read the job's lock and success mark.
func (f follower) isDue(now time.Time) bool { return f.isOpen() && !now.Before(f.checkAt) }

// withRow returns f updated from the job's row.
func (f follower) withRow(r record) follower {
	if !r.Start.StartedAt.Equal(f.StartedAt) {
		return follower{runStart: r.Start}
	}

	f.runStart = r.Start
	return f
}

// observe updates f from the job's leases, which must have been read after the run started. It returns the run if it
// has failed, and nil otherwise.
func (f *follower) observe(l leases, now time.Time) (failure *Run) {
	if !f.isOpen() {
		return nil
	}

	holder := l.running()
	hasItsLease := holder != nil && !holder.StartedAt.After(f.StartedAt)
	endedEarly := !hasItsLease && l.at.Before(f.ExpiresAt)
	marked, hasMark := l.success() // the run began without a success mark, so any mark is new

	switch {
	case hasMark && f.hadExpiredAt(marked.LastSuccess.StartedAt): // the success is a later run's
		failure = f.asFailure()
		f.runStart = f.ended()

	case hasMark:
		f.runStart = f.ended()

	case endedEarly:
		endedBy := stored(l.at)
		if holder != nil {
			endedBy = holder.StartedAt
		}
		failure = f.endingBy(endedBy).asFailure()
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

// recordFailedRead records that the job's leases couldn't be read. It restarts the wait for a result, because the same
// outage may be keeping the worker from reporting one.
func (f *follower) recordFailedRead(now time.Time) {
	f.freeSince = time.Time{}
	f.checkAt = now.Add(retryPause)
}
