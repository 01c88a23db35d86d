package jobs

import "time"

// ReasonNoResult is the failure reason that a gateway records when the worker has most likely died.
const ReasonNoResult = "no result was reported"

// runStart describes the latest run known to have started. Its times are on the store's clock.
type runStart struct {
	StartedAt time.Time `json:"started_at"`
	Worker    string    `json:"worker,omitempty"`    // empty once the run has ended
	Owner     string    `json:"owner,omitempty"`     // fingerprint of its lock token; empty once the run has ended, or if 0.6.0 wrote the row
	ExpiresAt time.Time `json:"expires_at,omitzero"` // last known expiry of its lease; zero once the run has ended
}

// isOpen reports whether the run may still be in progress.
func (s runStart) isOpen() bool { return !s.ExpiresAt.IsZero() }

func (s runStart) ended() runStart { return runStart{StartedAt: s.StartedAt} }

// with returns the later of two runs. If both describe the same run, it returns the more up-to-date one.
func (s runStart) with(other runStart) runStart {
	isSameOpenRun := s.isOpen() && other.StartedAt.Equal(s.StartedAt)
	knowsMore := !other.isOpen() || other.ExpiresAt.After(s.ExpiresAt)
	if other.StartedAt.After(s.StartedAt) || (isSameOpenRun && knowsMore) {
		return other
	}
	return s
}

// hadExpiredAt reports whether the run is still open although its lease had expired at time t.
func (s runStart) hadExpiredAt(t time.Time) bool { return s.isOpen() && !t.Before(s.ExpiresAt) }

// wasTakenOverBy reports whether the run is still open although another worker has started the next run. If both
// runs have the same lock token, there was no takeover: the same worker reacquired its lock to report its result.
func (s runStart) wasTakenOverBy(next runStart) bool {
	isSameWorker := s.Owner != "" && s.Owner == next.Owner
	return s.isOpen() && next.StartedAt.After(s.StartedAt) && !isSameWorker
}

// endingBy returns s after learning that its lease was gone at time t, which may be before its expiry.
func (s runStart) endingBy(t time.Time) runStart {
	if t.Before(s.ExpiresAt) {
		s.ExpiresAt = t
	}
	return s
}

// asFailure converts s to a Run that failed when its lease ended.
func (s runStart) asFailure() *Run {
	return &Run{Worker: s.Worker, StartedAt: s.StartedAt, EndedAt: s.ExpiresAt, Reason: ReasonNoResult}
}

// isPresumed reports whether the failure was inferred from a missing result. It returns false if r is nil.
func (r *Run) isPresumed() bool { return r != nil && r.Reason == ReasonNoResult }

// laterFailure returns the later of two failures. There is one exception: a failure that the worker reported always
// replaces one that was only presumed for the same run.
func laterFailure(a, b *Run) *Run {
	corrects := func(reported, presumed *Run) bool {
		return presumed.isPresumed() && reported != nil && !reported.isPresumed() && !reported.StartedAt.Before(presumed.StartedAt)
	}

	if corrects(b, a) || (endsLater(b, a) && !corrects(a, b)) {
		return b
	}
	return a
}

// withStart returns r with its Start field set to the later of two runs: r.Start and the given one.
//
// If the later run took over the lock and r has no result for the earlier run, the earlier run is recorded as failed. A
// [follower] would miss that failure, because it moves on to the later run.
func (r record) withStart(other runStart) record {
	earlier := r.Start
	if other.StartedAt.Before(earlier.StartedAt) {
		earlier = other
	}
	latest := r.Start.with(other)

	r.Start = earlier
	if r.reconciled().Start.wasTakenOverBy(latest) {
		r.LastFailure = laterFailure(r.LastFailure, earlier.endingBy(latest.StartedAt).asFailure())
	}

	r.Start = latest
	return r
}

// withResultOf returns r after learning that the run that started at the given time has a result. The zero time means
// that there is no result.
//
// If the lease of r's run had expired by then, the result belongs to a later run, so r's run is recorded as failed.
// [record.withStart] would miss that failure if the later run was short, because its start and its result then arrive in
// one update, or through different gateways in either order.
func (r record) withResultOf(started time.Time) record {
	if started.IsZero() {
		return r
	}
	if r.firstResult.IsZero() || started.Before(r.firstResult) {
		r.firstResult = started
	}

	failure := r.LastFailure
	wasPresumedFailed := failure.isPresumed() && !started.Before(failure.StartedAt) && started.Before(failure.EndedAt)
	switch {
	case r.Start.hadExpiredAt(started):
		r.LastFailure = laterFailure(failure, r.Start.asFailure())
	case wasPresumedFailed:
		r.LastFailure = nil
	}
	return r
}

// reconciled returns r made consistent with its last success and last failure. If the run in r.Start has a result, that
// run is marked as ended. If a run that was presumed to have failed actually succeeded, the failure is dropped. That
// can happen after an outage, when a worker reports success even though its lease expired.
func (r record) reconciled() record {
	success := r.LastSuccess
	failure := r.LastFailure

	// For a failure, compare the start time rather than the end time. An earlier worker that lost the lock may fail
	// after this run has started, and that must not end this run.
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
