package slots

import (
	"container/list"
	"math"
	"net/netip"
	"slices"
	"sort"
	"time"
)

// queue holds the waiting requests of one client.
type queue struct {
	client  netip.Addr
	element *list.Element // its entry in Slots.rotation
	waiting []waiter      // oldest first
	risky   riskyRange    // applies only to this queue and is discarded with it

	// skipUntil is the earliest time at which a request in this queue could stop being risky. Until then, the queue can
	// be skipped without looking at its requests. It's only an optimization: granting one slot may involve skipping
	// thousands of queues.
	skipUntil time.Time
}

// waiter is a request waiting for a slot.
type waiter struct {
	arrived time.Time
	granted chan Slot // receives its slot, or the zero Slot if it was cancelled
}

// add inserts a request, keeping the queue sorted by time of arrival at the gateway. The new request doesn't always go
// last, because something else may have delayed it on its way to the queue.
func (q *queue) add(w waiter) {
	q.waiting = slices.Insert(q.waiting, q.firstAfter(w.arrived), w)
	q.skipUntil = time.Time{}
}

// index returns the position of w, or -1 if it's no longer queued.
func (q *queue) index(w waiter) int { return slices.Index(q.waiting, w) }

func (q *queue) remove(i int) { q.waiting = slices.Delete(q.waiting, i, i+1) }

func (q *queue) firstArrival() time.Time { return q.waiting[0].arrived }

func (q *queue) lastArrival() time.Time { return q.waiting[len(q.waiting)-1].arrived }

// firstAfter returns the position of the first request that arrived after t, or the queue's length.
func (q *queue) firstAfter(t time.Time) int {
	return sort.Search(len(q.waiting), func(i int) bool { return q.waiting[i].arrived.After(t) })
}

// oldestOutside returns the position of the oldest request whose age is in neither range. If there is none, it sets
// skipUntil and returns -1.
func (q *queue) oldestOutside(ranges [2]ages, now time.Time) int {
	margin := time.Duration(math.MaxInt64) // smallest gap between a request's age and the upper end of its range
	for i := 0; i < len(q.waiting); {
		age := now.Sub(q.waiting[i].arrived)
		in := slices.IndexFunc(ranges[:], func(a ages) bool { return a.contain(age) })
		if in < 0 {
			return i
		}

		margin = min(margin, ranges[in].to-age)
		i = q.firstAfter(now.Add(-ranges[in].from))
	}

	// A request stops being risky when its age passes the range's upper end. The age rises in real time while the upper
	// end falls more slowly, so the two can't meet in less than margin/2.
	q.skipUntil = now.Add(margin / 2)
	return -1
}
