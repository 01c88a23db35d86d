// Package ownership uses a lock's audit events to reconstruct who held the lock when, and how each lease ended.
//
// The events are incomplete: the history evicts renewals, and neither "gateway locks free-all" nor data loss in the
// store leaves an event. Event times also come from several gateways' clocks, while lease times come from the store's.
// The package therefore states only what the events prove, and otherwise says that it can't tell.
package ownership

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

// Period is the interval during which one lease held a lock.
type Period struct {
	Fence           int64
	Holder          string
	Acquire         *audit.Entry // nil if the history doesn't have it
	Start           time.Time
	End             time.Time // zero while the lease lasts
	EndIsLowerBound bool      // true if End is only a lower bound
	Ending          Ending
	Renewals        []time.Time

	lastSeen  time.Time // end of the latest request that saw the lease
	expiresAt time.Time // latest known expiry

	owner     string       // lock token fingerprint; empty if the lease appears only in other clients' requests
	extension *audit.Entry // the last acquire or renewal that the store applied; may be nil
	release   *audit.Entry // the release or force release; may be nil
}

// Evidence is what's known about one lock.
type Evidence struct {
	Events  []*audit.Entry   // oldest first
	Current *lockcore.Result // the lock's state in the store; nil if the store wasn't read
	ReadAt  time.Time        // when Current was read, on the store's clock

	// The events include every release since ReleasesSince, and every renewal since RenewalsSince.
	ReleasesSince, RenewalsSince time.Time
}

// Periods returns the leases, oldest first. They're sorted by fencing token because gateway clocks can disagree.
func (ev Evidence) Periods() []*Period {
	byFence := map[int64]*Period{}
	if l := ev.Current; l != nil && l.Held() && !l.Reserved() {
		byFence[l.FencingToken] = &Period{Fence: l.FencingToken, Holder: l.Holder, Start: l.AcquiredAt}
	}

	for _, e := range ev.Events {
		if e.FencingToken == 0 || e.Operation == audit.Forward { // a forwarded request can outlast its lease, so its times prove nothing
			continue
		}
		if IsReservation(e) {
			continue
		}
		if byFence[e.FencingToken] == nil {
			byFence[e.FencingToken] = &Period{Fence: e.FencingToken, Start: e.AcquiredAt.Time()}
		}
		byFence[e.FencingToken].observe(e)
	}

	all := slices.SortedFunc(maps.Values(byFence), func(a, b *Period) int { return cmp.Compare(a.Fence, b.Fence) })

	// For each lease without a recorded end, infer the end from the lease that followed it.
	var next *Period
	for _, p := range slices.Backward(all) {
		if p.Ending == NotEnded {
			ev.conclude(p, next)
		}
		next = p
	}
	return all
}

// IsReservation reports whether the request found the lock reserved for the next waiter, with no holder yet.
func IsReservation(e *audit.Entry) bool {
	return lockcore.Result{Holder: e.Holder, AcquiredAt: e.AcquiredAt.Time(), ExpiresAt: e.ExpiresAt.Time()}.Reserved()
}

// observe updates the period from an event.
func (p *Period) observe(e *audit.Entry) {
	p.Holder = e.Holder
	p.lastSeen = e.End()
	if e.Extends() || e.ExpiresAt.Time().After(p.expiresAt) { // a slow request may show an outdated expiry
		p.expiresAt = e.ExpiresAt.Time()
	}

	if e.Extends() || e.Ends() {
		p.observeChange(e)
	}

	switch {
	case e.Ends() && e.Operation == lockcore.Release.String():
		p.finish(e.End(), Released)
	case e.Ends():
		p.finish(e.End(), Freed)
	case e.Class() == audit.Ownership:
		p.Acquire = e
	case e.Extends():
		p.Renewals = append(p.Renewals, e.End())
	}
}

// observeChange records a request that extended or ended the lease.
func (p *Period) observeChange(e *audit.Entry) {
	p.owner = cmp.Or(p.owner, e.Owner) // a force release has no owner
	if e.Ends() {
		p.release = e
		return
	}

	decided, _ := decidedAt(e)
	if latest, _ := decidedAt(cmp.Or(p.extension, e)); !decided.Before(latest) {
		p.extension = e
	}
}

// conclude sets the end of a lease for which no release is recorded. next is the following lease, or nil.
func (ev Evidence) conclude(p, next *Period) {
	switch how := ev.ending(p, next); how {
	case Expired, TakenOver:
		p.finish(p.expiresAt, how)
		p.EndIsLowerBound = p.expiresAt.Before(ev.RenewalsSince)
	case Unknown, Unseen:
		p.finish(p.lastSeen, how)
		p.EndIsLowerBound = true
	case NotEnded, Released, Freed:
	}
}

// ending infers how a lease ended when no release was recorded.
func (ev Evidence) ending(p, next *Period) Ending {
	var endedBy time.Time // a moment at which the lease is known to be over
	switch {
	case next != nil:
		endedBy = next.Start
	case ev.Current == nil:
		return Unseen
	case ev.Current.FencingToken == p.Fence:
		return NotEnded
	case p.Start.After(ev.ReadAt): // the lease began after the store was read
		return NotEnded
	default:
		endedBy = ev.ReadAt
	}

	// The store sets TakenOver only if the next acquire comes soon after the expiry. If that acquire came later, a
	// missing TakenOver flag says nothing about how the lease ended.
	takeoverEnd := p.expiresAt.Add(lockcore.Grace + lockcore.TakeoverWindow)
	followedSoon := next != nil && next.Acquire != nil && endedBy.Before(takeoverEnd)

	switch {
	case endedBy.Before(p.expiresAt): // it was over before its expiry
		return Unknown
	case followedSoon && next.Acquire.TakenOver:
		return TakenOver
	case followedSoon && p.Acquire != nil && p.Acquire.Owner != next.Acquire.Owner: // an expiry would have been reported as a takeover
		return Unknown
	case ev.mayBeReleased(p), ev.wasLostEarly(p):
		return Unknown
	}
	return Expired
}

// mayBeReleased reports whether the lease could have been released without an event to confirm it.
func (ev Evidence) mayBeReleased(p *Period) bool {
	if p.lastSeen.Before(ev.ReleasesSince) {
		return true
	}

	return slices.ContainsFunc(ev.Events, func(e *audit.Entry) bool {
		isRelease := e.Operation == lockcore.Release.String() || e.Operation == lockcore.ForceRelease.String()
		mayHaveSucceeded := e.OK() || e.Outcome == "unknown"
		namesNoLease := e.FencingToken == 0
		isDuringLease := e.Time.After(p.Start) && e.Time.Before(p.expiresAt)
		return isRelease && mayHaveSucceeded && namesNoLease && isDuringLease
	})
}

// wasLostEarly reports whether the lease's owner was refused while the lease should still have been renewable.
func (ev Evidence) wasLostEarly(p *Period) bool {
	return slices.ContainsFunc(ev.Events, func(e *audit.Entry) bool {
		if e.Code != lockcore.OwnershipLost.String() || e.Owner != p.owner {
			return false
		}

		refused := clocks(ev.Events).timeOf(e)
		return refused.start.After(p.Start) && p.expiresAt.Sub(refused.end) > lockcore.Margin+refused.tolerance
	})
}

func (p *Period) finish(at time.Time, how Ending) {
	p.End = at
	p.Ending = how
	if p.End.Before(p.Start) { // possible because the end is on a gateway's clock, and the start on the store's
		p.End = p.Start
	}
}
