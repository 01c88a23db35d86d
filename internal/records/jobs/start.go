package jobs

import "time"

// reasonNoResult is the reason of a failure that a gateway has recorded, because the worker has most likely died.
const reasonNoResult = "no result was reported"

// runStart is the latest run that is known to have begun. Its times are on the store's clock.
type runStart struct {
	StartedAt time.Time `json:"started_at"`
	Worker    string    `json:"worker,omitempty"`    // empty once the run has ended
	Owner     string    `json:"owner,omitempty"`     // fingerprint of its lock token; empty once the run has ended, or if 0.6.0 wrote the row
	ExpiresAt time.Time `json:"expires_at,omitzero"` // last known expiry of its lease; zero once the run has ended
}

// isOpen reports whether the run isn't known to have ended.
func (s runStart) isOpen() bool { return !s.ExpiresAt.IsZero() }

func (s runStart) ended() runStart { return runStart{StartedAt: s.StartedAt} }

// with returns the later of two runs. For the same run, it returns the one that knows more.
func (s runStart) with(other runStart) runStart {
	isSameOpenRun := s.isOpen() && other.StartedAt.Equal(s.StartedAt)
	knowsMore := !other.isOpen() || other.ExpiresAt.After(s.ExpiresAt)
	if other.StartedAt.After(s.StartedAt) || (isSameOpenRun && knowsMore) {
		return other
	}
	return s
}

// wasTakenOverBy reports whether the run's lease expired without a release, and another worker then began the next run.
// The same lock token isn't another worker: a client takes its lease again if that has expired before its report.
func (s runStart) wasTakenOverBy(next runStart) bool {
	hasExpired := s.isOpen() && !next.StartedAt.Before(s.ExpiresAt)
	isSameWorker := s.Owner != "" && s.Owner == next.Owner
	return hasExpired && !isSameWorker
}

// asFailure returns the run as one that has failed when its lease expired.
func (s runStart) asFailure() *Run {
	return &Run{Worker: s.Worker, StartedAt: s.StartedAt, EndedAt: s.ExpiresAt, Reason: reasonNoResult}
}

// isPresumed reports whether a failure was recorded for lack of a result. It's false for nil.
func (r *Run) isPresumed() bool { return r != nil && r.Reason == reasonNoResult }

// laterFailure returns the failure that a row keeps. What a worker has reported replaces what was presumed about its run.
func laterFailure(a, b *Run) *Run {
	corrects := func(reported, presumed *Run) bool {
		return presumed.isPresumed() && reported != nil && !reported.isPresumed() && !reported.StartedAt.Before(presumed.StartedAt)
	}

	if corrects(b, a) || (endsLater(b, a) && !corrects(a, b)) {
		return b
	}
	return a
}

// withStart returns r with the later of two starts. If the earlier run has no result among those of r, and the later
// one has taken its lock over, it has failed. A [follower] can't record that, because it waits for the lock to stay free.
func (r record) withStart(other runStart) record {
	earlier := r.Start
	if other.StartedAt.Before(earlier.StartedAt) {
		earlier = other
	}
	latest := r.Start.with(other)

	r.Start = earlier
	if r.reconciled().Start.wasTakenOverBy(latest) {
		r.LastFailure = laterFailure(r.LastFailure, earlier.asFailure())
	}

	r.Start = latest
	return r
}

// reconciled returns r without what its results contradict: an open run that has ended, or a presumed failure of a run
// that has succeeded. After an outage, a worker can report a success although its lease has expired.
func (r record) reconciled() record {
	success := r.LastSuccess
	failure := r.LastFailure

	// A failure counts by its start, because a worker that has lost the lock may end after its successor has begun.
	hasFailed := failure != nil && !failure.StartedAt.Before(r.Start.StartedAt)
	hasSucceeded := success != nil && !success.EndedAt.Before(r.Start.StartedAt)
	if hasFailed || hasSucceeded {
		r.Start = r.Start.ended()
	}

	if failure.isPresumed() && success != nil {
		isSameRun := success.StartedAt.Before(failure.EndedAt) && !success.EndedAt.Before(failure.StartedAt)
		if isSameRun {
			r.LastFailure = nil
		}
	}
	return r
}
