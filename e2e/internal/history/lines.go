package history

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// nextInLine is the holder of a reservation: a lease of no length that keeps a free lock for a waiter.
const nextInLine = "next in line"

// LeftBehind is the kind of violation that CheckTurns finds.
const LeftBehind Kind = "a waiter was left behind"

func (l Lease) isReservation() bool { return l.Owner == nextInLine }

// observeReservation handles a response that shows a reservation. A reservation's expiry is also the time when it was
// made, so the previous lease must have ended by then. It says nothing about the next lease, because its waiter can
// take the lock or leave at any time.
func (s state) observeReservation(r Request) (state, bool) {
	s = s.expire()
	return s, s.now <= r.Lease.Expires && r.Sent < r.Lease.Expires+grace
}

// withoutFreedReservations drops the force releases of reservations, which end no lease.
func withoutFreedReservations(lock History) History {
	reservations := groupBy(lock.Where(func(r Request) bool { return r.Lease.isReservation() }), func(r Request) int64 { return r.Lease.Token })
	return lock.Where(func(r Request) bool { return r.Op != ForceRelease || reservations[r.IfMatch] == nil })
}

// slotKey returns the lock of a slot.
func slotKey(pool string, slot int) string { return fmt.Sprintf("%s.slot-%d", pool, slot) }

// bySlot replaces each acquire that names no slot with one acquire for each slot that it may have taken. It drops
// refusals, because they don't say which slot's lease they show.
func (h History) bySlot() (all History) {
	for _, r := range h {
		switch {
		case r.Slots == 0 || r.Key != r.Pool:
			all = append(all, r)
		case !r.Decided():
			for slot := range r.Slots {
				r.Key = slotKey(r.Pool, slot+1)
				all = append(all, r)
			}
		}
	}
	return all
}

// checkSlots counts the holders of each pool, whichever slots the responses have named.
func checkSlots(locks map[string]History, reporterFor func(key string) reporter) {
	pools := map[string][]tenure{}
	for _, key := range slices.Sorted(maps.Keys(locks)) {
		for _, t := range tenures(locks[key]) {
			if t.grant.Slots > 0 {
				pools[t.grant.Pool] = append(pools[t.grant.Pool], t)
			}
		}
	}

	for _, all := range pools {
		for _, next := range all {
			holders := 0
			for _, other := range all {
				if other.grant.Received <= next.grant.Received && next.grant.Received < other.until {
					holders++
				}
			}
			if holders > next.grant.Slots {
				reporterFor(next.grant.Key)(SecondOwner, "%d holders of %d slots after %v", holders, next.grant.Slots, next.grant)
			}
		}
	}
}

// CheckTurns returns the waiters that have waited for their lock for longer than limit after the fault.
func (h History) CheckTurns(t Timeline, limit time.Duration) (found []Violation) {
	waiters := groupBy(h.Where(func(r Request) bool { return r.Waits }), func(r Request) string { return r.Owner })
	for _, owner := range slices.Sorted(maps.Keys(waiters)) {
		requests := waiters[owner]
		first, last := requests[0], requests[len(requests)-1]
		if waited := last.Received - max(first.Sent, t.Healed); waited > limit {
			found = append(found, Violation{LeftBehind, "", fmt.Sprintf("%v, after %.1f s of waiting", last, waited.Seconds())})
		}
	}
	return found
}
