package console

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

// The endings.
const (
	NotEnded  Ending = ""
	Released  Ending = "released"
	Expired   Ending = "expired without a recorded release"
	TakenOver Ending = "expired, taken over"
	Freed     Ending = "freed by an operator"
	Unknown   Ending = "ended; the history doesn't say how"
	Unseen    Ending = "no end is recorded by then"
)

// Tenure is the time in which one lease held a lock.
type Tenure struct {
	Fence    int64
	Holder   string
	Acquire  *audit.Entry // nil if the history doesn't have it
	Start    time.Time
	End      time.Time // zero while it holds the lock
	OrLater  bool      // End is the last time at which it's known to have held the lock
	Ending   Ending
	Renewals []time.Time

	lastSeen, expiresAt time.Time
}

// evidence is what's known about one lock.
type evidence struct {
	events  []*audit.Entry // the oldest first
	current *Lease         // from the store; nil if it wasn't read

	// From these times on, no release and no renewal is missing in the events.
	releasesSince, renewalsSince time.Time
}

// tenures returns the leases, the oldest first. Fencing tokens order them, because gateways' clocks differ.
func (ev evidence) tenures() []*Tenure {
	byFence := map[int64]*Tenure{}
	if l := ev.current; l != nil && l.Held() && !l.Reserved() {
		byFence[l.FencingToken] = &Tenure{Fence: l.FencingToken, Holder: l.Holder, Start: l.AcquiredAt}
	}
	for _, e := range ev.events {
		if e.FencingToken == 0 || e.Operation == audit.Forward { // a fenced request may end long after its lease
			continue
		}
		if isReservation(e) {
			continue
		}
		if byFence[e.FencingToken] == nil {
			byFence[e.FencingToken] = &Tenure{Fence: e.FencingToken, Start: e.AcquiredAt.Time()}
		}
		byFence[e.FencingToken].observe(e)
	}
	all := slices.SortedFunc(maps.Values(byFence), func(a, b *Tenure) int { return cmp.Compare(a.Fence, b.Fence) })
	var next *Tenure
	for _, t := range slices.Backward(all) {
		if t.Ending == NotEnded {
			ev.conclude(t, next)
		}
		next = t
	}
	return all
}

// isReservation reports whether a request found its lock kept for the next waiter, which has no holder yet.
func isReservation(e *audit.Entry) bool {
	return lockcore.Result{Holder: e.Holder, AcquiredAt: e.AcquiredAt.Time(), ExpiresAt: e.ExpiresAt.Time()}.Reserved()
}

// observe adds what an event says about the lease.
func (t *Tenure) observe(e *audit.Entry) {
	t.Holder, t.lastSeen = e.Holder, e.End()
	if e.Extends() || e.ExpiresAt.Time().After(t.expiresAt) { // a slow request may show an outdated expiry
		t.expiresAt = e.ExpiresAt.Time()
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

// conclude ends a lease that no event has ended. next is the following lease, or nil.
func (ev evidence) conclude(t, next *Tenure) {
	switch how := ev.ending(t, next); how {
	case Expired, TakenOver:
		t.finish(t.expiresAt, how)
		t.OrLater = t.expiresAt.Before(ev.renewalsSince)
	case Unknown, Unseen:
		t.finish(t.lastSeen, how)
		t.OrLater = true
	case NotEnded, Released, Freed:
	}
}

func (ev evidence) ending(t, next *Tenure) Ending {
	var endedBy time.Time
	switch {
	case next != nil:
		endedBy = next.Start
	case ev.current == nil:
		return Unseen
	case ev.current.FencingToken == t.Fence || t.Start.After(ev.current.At): // it began after the store was read
		return NotEnded
	default:
		endedBy = ev.current.At
	}
	soon := next != nil && next.Acquire != nil && endedBy.Before(t.expiresAt.Add(lockcore.Grace+lockcore.TakeoverWindow))
	switch {
	case endedBy.Before(t.expiresAt):
		return Unknown
	case soon && next.Acquire.TakenOver:
		return TakenOver
	case soon && t.Acquire != nil && t.Acquire.Owner != next.Acquire.Owner: // the store would have reported a takeover
		return Unknown
	case ev.mayBeReleased(t):
		return Unknown
	}
	return Expired
}

// mayBeReleased reports whether the lease may have had a release that no event confirms.
func (ev evidence) mayBeReleased(t *Tenure) bool {
	return t.lastSeen.Before(ev.releasesSince) || slices.ContainsFunc(ev.events, func(e *audit.Entry) bool {
		releases := e.Operation == lockcore.Release.String() || e.Operation == lockcore.ForceRelease.String()
		return releases && (e.OK() || e.Outcome == "unknown") && e.FencingToken == 0 && e.Time.After(t.Start) && e.Time.Before(t.expiresAt)
	})
}

func (t *Tenure) finish(at time.Time, how Ending) {
	t.End, t.Ending = at, how
	if t.End.Before(t.Start) { // the clocks of the gateway and the store differ
		t.End = t.Start
	}
}
