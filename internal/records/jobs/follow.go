package jobs

import "time"

const (
	// checkAhead is how long before its expiry the lease of an open run is read.
	checkAhead = 3 * time.Second

	// resultWait is how long a run's lock and mark have to stay free before it has failed. In that time, a worker can
	// repeat its report after an outage, and another gateway can write a result that it has received.
	resultWait = 10 * time.Second
)

// follower follows the latest run of a job, to notice if its worker dies.
//
// A run without a result hasn't always died: its worker may have released the lock without reporting one. That leaves
// no trace in the row, and afterwards a released lock looks like an expired one. So the follower reads the lease shortly
// before each expiry. If it's gone by then, it was released, at whichever gateway and of whichever version. Each new
// expiry goes into the row, for gateways that learn of the run later.
//
// If the next run begins before the follower has waited for a result, [record.withStart] records the failure.
//
// The follower has its own copy of the start, because an older gateway drops that when it rewrites the row.
type follower struct {
	runStart
	checkAt   time.Time // time of the next read of the lease, on this gateway's clock; zero for at once
	freeSince time.Time // first read that found the expired lock free, on this gateway's clock; zero if none has
}

// isDue reports whether the job's lock and mark have to be read.
func (f follower) isDue(now time.Time) bool { return f.isOpen() && !now.Before(f.checkAt) }

// withRow returns f with what the job's row says.
func (f follower) withRow(r record) follower {
	r.Start = f.with(r.Start)
	latest := r.reconciled().Start
	if !latest.StartedAt.Equal(f.StartedAt) {
		return follower{runStart: latest}
	}

	f.runStart = latest
	return f
}

// observe takes a job's leases that were read after the run began. It returns the run's failure, once it has failed.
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

// recordFailedRead notes that the job's leases couldn't be read. Then the worker may not be able to report either.
func (f *follower) recordFailedRead(now time.Time) {
	f.freeSince = time.Time{}

	// Before the expiry, the next tick may still see a release, so it tries again at once.
	if now.After(f.ExpiresAt) {
		f.checkAt = now.Add(retryPause)
	}
}
