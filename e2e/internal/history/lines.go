package history

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// nextInLine is the holder name that responses show for a reservation. A reservation is a zero-length lease that sets a
// free lock aside for a waiter.
const nextInLine = "next in line"

// LeftBehind is the kind of violation that CheckTurns finds.
const LeftBehind Kind = "a waiter was left behind"

func (l Lease) isReservation() bool { return l.Owner == nextInLine }

// observeReservation handles a response that shows a reservation. The previous lease must have ended before the
// reservation was created, and a reservation reports its creation time as its expiry. The reservation says nothing
// about when the next lease starts, because the waiter can take the lock or give up at any time.
func (s state) observeReservation(r Request) (state, bool) {
	s = s.expire()
	return s, s.now <= r.Lease.Expires && r.Sent < r.Lease.Expires+grace
}

// withoutFreedReservations drops force releases of reservations, since they don't end a real lease.
func withoutFreedReservations(lock History) History {
	reservations := groupBy(lock.Where(func(r Request) bool { return r.Lease.isReservation() }), func(r Request) int64 { return r.Lease.Token })
	return lock.Where(func(r Request) bool { return r.Op != ForceRelease || reservations[r.IfMatch] == nil })
}

// slotKey returns the lock key for a slot.
func slotKey(pool string, slot int) string { return fmt.Sprintf("%s.slot-%d", pool, slot) }

// bySlot rewrites acquires on a pool of slots so that each slot can be checked as an ordinary lock. An acquire that got
// no decision becomes one acquire for each slot it might have taken. A refused acquire is dropped, because the response
// doesn't say which slot the reported lease belongs to.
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

// checkSlots checks that no pool has more concurrent holders than slots, regardless of which slots were reported.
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

// CheckTurns returns a violation for each waiter whose wait exceeded limit. Only the time after the fault ended counts.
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
