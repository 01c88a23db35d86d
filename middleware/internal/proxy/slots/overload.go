package slots

import (
	"math/bits"
	"net/netip"
	"time"
)

// The package comment explains the algorithm that this file implements.
const (
	wasteThreshold = 3  // how many recent slots must be wasted before any request ages are marked risky
	shrinkRatio    = 20 // each end of a range moves inward by the elapsed time divided by this
)

// learn records the outcome of a request that queued for its slot. If too many slots are being wasted, it widens the
// range of request ages that count as risky.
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

// recentSlots is a bitmap of the last 16 slots given to queued requests. A set bit marks a wasted slot.
type recentSlots uint16

func (r *recentSlots) add(isWasted bool) {
	*r <<= 1
	if isWasted {
		*r |= 1
	}
}

func (r *recentSlots) wasted() int { return bits.OnesCount16(uint16(*r)) }

// ages is the half-open range [from, to) of request ages.
type ages struct{ from, to time.Duration }

func (a ages) areEmpty() bool { return a.from >= a.to }

func (a ages) contain(age time.Duration) bool { return a.from <= age && age < a.to }

// riskyRange is the range of ages at which a request would probably waste its slot. It shrinks as time passes. The zero
// riskyRange is empty.
type riskyRange struct {
	widest    ages // the range at widenedAt
	widenedAt time.Time
}

// at returns the range after shrinking it up to now.
func (r *riskyRange) at(now time.Time) ages {
	if r.widest.areEmpty() {
		return ages{}
	}
	shrunk := now.Sub(r.widenedAt) / shrinkRatio
	return ages{from: r.widest.from + shrunk, to: r.widest.to - shrunk}
}

// widen extends the range to cover the given ages and any gap in between.
func (r *riskyRange) widen(more ages, now time.Time) {
	if left := r.at(now); !left.areEmpty() {
		more = ages{from: min(left.from, more.from), to: max(left.to, more.to)}
	}
	r.widest = more
	r.widenedAt = now
}

// sharedRiskyRange is the risky range for the whole upstream. A wasted slot widens it if the client had no backlog of
// queued requests. Otherwise only that client's own range is widened.
type sharedRiskyRange struct {
	riskyRange

	first       netip.Addr // client whose wasted slot created the range
	isConfirmed bool       // true once a second client has widened it
}

// widenFor widens the range after client wasted a slot.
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
