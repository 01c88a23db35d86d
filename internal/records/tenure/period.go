// Package tenure works out from a lock's audit events who held it when, and how each lease ended.
//
// The events are incomplete: the history evicts renewals, and neither gateway locks free-all nor a loss of the store's
// data leaves an event. Their times are on the clocks of several gateways, while a lease's times are on the store's. So
// the package states only what the events prove, and otherwise says that it can't tell.
package tenure

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/lockcore"
)

// Ending says how a lease ended.
type Ending string

// The ways in which a lease can end.
const (
	NotEnded  Ending = ""
	Released  Ending = "released"
	Expired   Ending = "due to expire; no release is recorded" // it may have ended earlier, without an event
	TakenOver Ending = "expired, taken over"
	Freed     Ending = "freed by an operator"
	Unknown   Ending = "ended; the history doesn't say how"
	Unseen    Ending = "no end was recorded by then"
)

// Tenure is the time in which one lease held a lock.
type Tenure struct {
	Fence    int64
	Holder   string
	Acquire  *audit.Entry // nil if the history doesn't have it
	Start    time.Time
	End      time.Time // zero while the lease lasts
	OrLater  bool      // true if the lease lasted until End, but may have lasted longer
	Ending   Ending
	Renewals []time.Time

	lastSeen  time.Time // end of the latest request that saw the lease
	expiresAt time.Time // latest known expiry

	owner     string       // fingerprint of the lock token; empty if only others' requests have seen the lease
	extension *audit.Entry // the acquire or renewal that the store has decided last; may be nil
	release   *audit.Entry // the release or force release; may be nil
}

// Evidence is what's known about one lock.
type Evidence struct {
	Events  []*audit.Entry   // the oldest first
	Current *lockcore.Result // the lock's state in the store; nil if the store wasn't read
	ReadAt  time.Time        // the store's time of Current

	// The events include every release since ReleasesSince, and every renewal since RenewalsSince.
	ReleasesSince, RenewalsSince time.Time
}

// Tenures returns the leases, the oldest first. Fencing tokens order them, because gateways' clocks differ.
func (ev Evidence) Tenures() []*Tenure {
	byFence := map[int64]*Tenure{}
	if l := ev.Current; l != nil && l.Held() && !l.Reserved() {
		byFence[l.FencingToken] = &Tenure{Fence: l.FencingToken, Holder: l.Holder, Start: l.AcquiredAt}
	}

	for _, e := range ev.Events {
		if e.FencingToken == 0 || e.Operation == audit.Forward { // a forwarded request may end long after the lease that fenced it
			continue
		}
		if IsReservation(e) {
			continue
		}
		if byFence[e.FencingToken] == nil {
			byFence[e.FencingToken] = &Tenure{Fence: e.FencingToken, Start: e.AcquiredAt.Time()}
		}
		byFence[e.FencingToken].observe(e)
	}

	all := slices.SortedFunc(maps.Values(byFence), func(a, b *Tenure) int { return cmp.Compare(a.Fence, b.Fence) })

	// For each lease without a recorded end, infer the end from the lease that followed it.
	var next *Tenure
	for _, t := range slices.Backward(all) {
		if t.Ending == NotEnded {
			ev.conclude(t, next)
		}
		next = t
	}
	return all
}

// IsReservation reports whether a request found its lock kept for the next waiter, which has no holder yet.
func IsReservation(e *audit.Entry) bool {
	return lockcore.Result{Holder: e.Holder, AcquiredAt: e.AcquiredAt.Time(), ExpiresAt: e.ExpiresAt.Time()}.Reserved()
}

// observe adds what an event says about the lease.
func (t *Tenure) observe(e *audit.Entry) {
	t.Holder = e.Holder
	t.lastSeen = e.End()
	if e.Extends() || e.ExpiresAt.Time().After(t.expiresAt) { // a slow request may show an outdated expiry
		t.expiresAt = e.ExpiresAt.Time()
	}

	if e.Extends() || e.Ends() {
		t.observeChange(e)
	}

	switch {
	case e.Ends() && e.Operation == lockcore.Release.String():
		t.finish(e.End(), Released)
	case e.Ends():
		t.finish(e.End(), Freed)
	case e.Class() == audit.Ownership:
		t.Acquire = e
	case e.Extends():
		t.Renewals = append(t.Renewals, e.End())
	}
}

// observeChange notes a request that has extended or ended the lease.
func (t *Tenure) observeChange(e *audit.Entry) {
	t.owner = cmp.Or(t.owner, e.Owner) // a force release has none
	if e.Ends() {
		t.release = e
		return
	}

	decided, _ := decidedAt(e)
	if latest, _ := decidedAt(cmp.Or(t.extension, e)); !decided.Before(latest) {
		t.extension = e
	}
}

// conclude sets the end of a lease for which no release is recorded. next is the following lease, or nil.
func (ev Evidence) conclude(t, next *Tenure) {
	switch how := ev.ending(t, next); how {
	case Expired, TakenOver:
		t.finish(t.expiresAt, how)
		t.OrLater = t.expiresAt.Before(ev.RenewalsSince)
	case Unknown, Unseen:
		t.finish(t.lastSeen, how)
		t.OrLater = true
	case NotEnded, Released, Freed:
	}
}

// ending infers how a lease without a recorded release has ended.
func (ev Evidence) ending(t, next *Tenure) Ending {
	var endedBy time.Time // a moment at which the lease is known to be over
	switch {
	case next != nil:
		endedBy = next.Start
	case ev.Current == nil:
		return Unseen
	case ev.Current.FencingToken == t.Fence:
		return NotEnded
	case t.Start.After(ev.ReadAt): // the lease began after the store was read
		return NotEnded
	default:
		endedBy = ev.ReadAt
	}

	// The store reports a takeover only if the next acquire comes soon after the expiry. Only for such an acquire does
	// a missing report mean anything.
	takeoverEnd := t.expiresAt.Add(lockcore.Grace + lockcore.TakeoverWindow)
	followedSoon := next != nil && next.Acquire != nil && endedBy.Before(takeoverEnd)

	switch {
	case endedBy.Before(t.expiresAt): // it was over before its expiry
		return Unknown
	case followedSoon && next.Acquire.TakenOver:
		return TakenOver
	case followedSoon && t.Acquire != nil && t.Acquire.Owner != next.Acquire.Owner: // no takeover was reported, so it didn't expire
		return Unknown
	case ev.mayBeReleased(t), ev.wasLostEarly(t):
		return Unknown
	}
	return Expired
}

// mayBeReleased reports whether the lease may have had a release that no event confirms.
func (ev Evidence) mayBeReleased(t *Tenure) bool {
	if t.lastSeen.Before(ev.ReleasesSince) {
		return true
	}

	return slices.ContainsFunc(ev.Events, func(e *audit.Entry) bool {
		isRelease := e.Operation == lockcore.Release.String() || e.Operation == lockcore.ForceRelease.String()
		mayHaveSucceeded := e.OK() || e.Outcome == "unknown"
		namesNoLease := e.FencingToken == 0
		isDuringLease := e.Time.After(t.Start) && e.Time.Before(t.expiresAt)
		return isRelease && mayHaveSucceeded && namesNoLease && isDuringLease
	})
}

// wasLostEarly reports whether the lease's owner was refused while the lease should still have been renewable.
func (ev Evidence) wasLostEarly(t *Tenure) bool {
	return slices.ContainsFunc(ev.Events, func(e *audit.Entry) bool {
		if e.Code != lockcore.OwnershipLost.String() || e.Owner != t.owner {
			return false
		}

		refused := clocks(ev.Events).periodOf(e)
		return refused.start.After(t.Start) && t.expiresAt.Sub(refused.end) > lockcore.Margin+refused.tolerance
	})
}

func (t *Tenure) finish(at time.Time, how Ending) {
	t.End = at
	t.Ending = how
	if t.End.Before(t.Start) { // possible because the end is on a gateway's clock, and the start on the store's
		t.End = t.Start
	}
}
