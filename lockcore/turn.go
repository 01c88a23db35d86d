package lockcore

import "time"

// nextInLine is the holder of a reservation.
const nextInLine = "next in line"

// Poll describes a request that waits in the line of a lock. Only a store with lines gets one; see store.LineKeeper.
//
// With Acquire, the request takes or keeps its place. With Release, it leaves the line early: such a command has no Owner,
// and ends no lease except the waiter's reservation.
type Poll struct {
	Gateway uint32        // names the request's queue: those at its gateway that wait for the same locks; 0 if it doesn't wait
	Ticket  int64         // from the request's last Turn; 0 in its first command
	Left    time.Duration // until the request ends, at most a minute; 0 in its last command
	Others  int           // other requests in that queue
	// Oldest says that the gateway has no request with an earlier ticket for the same locks. Its earlier places are stale.
	Oldest bool
	// Long says that the request has waited long enough to make the next poll of its lock token free.
	Long bool
}

// Turn is what the line adds to the Result of a command.
type Turn struct {
	Slot     int   // the slot that the Result is about; 0 unless the command has Slots
	Ticket   int64 // the waiter's rank: the store's time of its first arrival, in microseconds
	Position int   // of a refused waiter, from 1

	Placed   bool // the refused waiter has a place in the line
	Returned bool // it had a ticket, but its place was gone
	Free     bool // the request continues a long wait, so it wasn't counted
	Claimed  bool // the new lease replaces the caller's reservation
	Ended    bool // a release of its lock token has ended the wait, so the request is refused and must not ask again

	Reservations int // made by this command, for other waiters
}

// Reserved reports whether the result describes a reservation: a lease of no length, which keeps a free lock for the
// next waiter until its grace period is over.
func (r Result) Reserved() bool { return r.Holder == nextInLine && r.ExpiresAt.Equal(r.AcquiredAt) }

// isFutureReservation reports whether the lease is a reservation that was made before the clock was set back. It has
// lapsed: no client works under it, and it could keep the lock for hours.
func (l Lease) isFutureReservation(now time.Time) bool {
	return l.AcquiredAt.After(now) && l.Holder == nextInLine && l.ExpiresAt.Equal(l.AcquiredAt)
}
