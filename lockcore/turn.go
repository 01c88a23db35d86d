package lockcore

import "time"

// nextInLine is the value of a reservation's Holder field.
const nextInLine = "next in line"

// Poll describes a request in a lock's wait queue. It's set only for the built-in stores.
//
// With Acquire, the request joins the queue or keeps its existing place. With Release, it leaves the queue early. Such
// a Release has no Owner and can end the waiter's reservation, but no other lease.
type Poll struct {
	// Gateway is the ID of a local queue, not of a whole gateway. A local queue holds the requests at one gateway that
	// are waiting for the same locks. The ID is 0 if the request isn't waiting.
	Gateway uint32
	Ticket  int64         // Turn.Ticket from the request's previous command; 0 for its first
	Left    time.Duration // time until the request times out, at most a minute; 0 for its last command
	Others  int           // number of other requests in the local queue
	// Oldest is true if no request in the local queue has an earlier ticket than this one. If the store still lists
	// earlier requests from that local queue, they have ended and can be skipped.
	Oldest bool
	// Long is true if the request has waited long enough to earn a free poll. The next poll with the same lock token
	// then doesn't count against the quota.
	Long bool
}

// Turn supplements a command's Result with information about the wait queue.
type Turn struct {
	Slot     int   // the slot that the Result refers to; 0 unless the command sets Slots
	Ticket   int64 // the waiter's sort key: its first arrival time on the store's clock, in microseconds
	Position int   // a refused waiter's 1-based position in the queue

	Placed   bool // the refused waiter has a place in the queue
	Returned bool // the waiter had lost its place and rejoined with its old ticket
	Free     bool // the request continues a long wait, so it wasn't counted against the quota
	Claimed  bool // the new lease replaces the caller's reservation
	Ended    bool // a release with the same lock token ended the wait; the request is refused and must not poll again

	Reservations int // number of reservations that this command made for other waiters
}

// Reserved reports whether the result describes a reservation: a zero-length lease that holds a free lock for the next
// waiter until the grace period is over.
func (r Result) Reserved() bool { return r.Holder == nextInLine && r.ExpiresAt.Equal(r.AcquiredAt) }

// isFutureReservation reports whether the lease is a reservation made before the clock was set back. Such a reservation
// is treated as expired, because it could otherwise block the lock for hours. This is safe because no client does any
// work under a reservation.
func (l Lease) isFutureReservation(now time.Time) bool {
	return l.AcquiredAt.After(now) && l.Holder == nextInLine && l.ExpiresAt.Equal(l.AcquiredAt)
}
