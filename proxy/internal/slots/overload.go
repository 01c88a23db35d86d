package slots

import (
	"math/bits"
	"net/netip"
	"time"
)

// The package comment explains the rule that this file implements.
const (
	wasteThreshold = 3  // number of recent slots that have to be wasted before ages become risky
	shrinkRatio    = 20 // time that passes, divided by the time by which each end of a range moves inward
)

// learn notes what became of a slot that was waited for.
func (s *Slots) learn(slot Slot, outcome Outcome, now time.Time) {
	age := now.Sub(slot.arrived)
	isWasted := outcome == Lost && slot.wait > age/3
	s.recent.add(isWasted)
	if !isWasted || s.recent.wasted() < wasteThreshold {
		return
	}

	risky := ages{from: slot.wait / 2, to: age + age/2}
	granted := slot.arrived.Add(slot.wait)
	if q := s.queues[slot.client]; q != nil && !q.firstArrival().After(granted) {
		q.risky.widen(risky, now)
	} else {
		s.common.widenFor(slot.client, risky, now)
	}
}

// recentSlots has a bit for each of the last 16 slots that were waited for. It's set if the slot was wasted.
type recentSlots uint16

func (r *recentSlots) add(isWasted bool) {
	*r <<= 1
	if isWasted {
		*r |= 1
	}
}

func (r *recentSlots) wasted() int { return bits.OnesCount16(uint16(*r)) }

// ages is a range of requests' ages, which includes from, but not to.
type ages struct{ from, to time.Duration }

func (a ages) areEmpty() bool { return a.from >= a.to }

func (a ages) contain(age time.Duration) bool { return a.from <= age && age < a.to }

// riskyRange is the range of ages at which a request would probably waste its slot. It shrinks as time passes. The zero
// riskyRange is empty.
type riskyRange struct {
	widest    ages // the range at widenedAt
	widenedAt time.Time
}

// at returns what is left of the range.
func (r *riskyRange) at(now time.Time) ages {
	if r.widest.areEmpty() {
		return ages{}
	}
	shrunk := now.Sub(r.widenedAt) / shrinkRatio
	return ages{from: r.widest.from + shrunk, to: r.widest.to - shrunk}
}

// widen makes the range include more ages, and any between those and its own.
func (r *riskyRange) widen(more ages, now time.Time) {
	if left := r.at(now); !left.areEmpty() {
		more = ages{from: min(left.from, more.from), to: max(left.to, more.to)}
	}
	r.widest = more
	r.widenedAt = now
}

// sharedRiskyRange is the upstream's risky range. It's learned from clients that had no queue of their own.
type sharedRiskyRange struct {
	riskyRange

	first       netip.Addr // the client whose wasted slot began the range
	isConfirmed bool       // true once a second client has widened it
}

// widenFor widens the range, because a slot of this client was wasted.
func (r *sharedRiskyRange) widenFor(client netip.Addr, more ages, now time.Time) {
	if r.at(now).areEmpty() {
		*r = sharedRiskyRange{first: client}
	}
	if client != r.first {
		r.isConfirmed = true
	}
	r.widen(more, now)
}

func (r *sharedRiskyRange) appliesTo(client netip.Addr) bool {
	return r.isConfirmed || client == r.first
}
