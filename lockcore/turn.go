package lockcore

import "time"

// nextInLine is the holder of a reservation.
const nextInLine = "next in line"

// Poll describes a request that waits in the line of a lock. Only a store with lines gets one; see store.LineKeeper.
//
// With Acquire, the request takes a place in the line, or keeps the one that it has. With Release, it leaves the line
// early. Such a Release has no Owner, and ends no lease except the waiter's reservation.
type Poll struct {
	// Gateway is the id of the request's queue, which is all requests at one gateway that wait for the same locks.
	// It's 0 if the request doesn't wait.
	Gateway uint32
	Ticket  int64         // the Ticket of the request's last Turn; 0 in its first command
	Left    time.Duration // time until the request ends, at most a minute; 0 in its last command
	Others  int           // number of other requests in the same queue
	// Oldest says that the gateway has no request with an earlier ticket for the same locks. If the line still has
	// earlier places of this gateway, they are stale.
	Oldest bool
	// Long says that the request has waited so long that the next poll with its lock token isn't counted against the
	// quota.
	Long bool
}

// Turn is what the line adds to the Result of a command.
type Turn struct {
	Slot     int   // the slot that the Result is about; 0 unless the command has Slots
	Ticket   int64 // the waiter's rank: the store's time of its first arrival, in microseconds
	Position int   // a refused waiter's position in the line, from 1

	Placed   bool // the refused waiter has a place in the line
	Returned bool // the waiter had a ticket, but its place in the line was gone and had to be added again
	Free     bool // the request continues a long wait, so it wasn't counted against the quota
	Claimed  bool // the new lease replaces the caller's reservation
	Ended    bool // a release of its lock token has ended the wait, so the request is refused and must not ask again

	Reservations int // number of reservations that this command has made for other waiters
}

// Reserved reports whether the result describes a reservation: a lease of no length, which keeps a free lock for the
// next waiter until its grace period is over.
func (r Result) Reserved() bool { return r.Holder == nextInLine && r.ExpiresAt.Equal(r.AcquiredAt) }

// isFutureReservation reports whether the lease is a reservation that was made before the clock was set back. Such a
// reservation counts as ended, because it could otherwise keep the lock for hours. That's safe: no client works under a
// reservation.
func (l Lease) isFutureReservation(now time.Time) bool {
	return l.AcquiredAt.After(now) && l.Holder == nextInLine && l.ExpiresAt.Equal(l.AcquiredAt)
}
