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

	// skipUntil is a time before which every request in the queue is certain to remain risky. It's only an
	// optimization: thousands of queues may be skipped for each slot.
	skipUntil time.Time
}

// waiter is a request waiting for a slot.
type waiter struct {
	arrived time.Time
	granted chan Slot // receives its slot, or the zero Slot if it was cancelled
}

// add inserts a request in arrival order. It doesn't always go last, because it may have waited for something else
// since it arrived.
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

	// A request can only leave a range at the upper end. That end moves down more slowly than the request ages, so
	// closing the gap takes at least margin/2.
	q.skipUntil = now.Add(margin / 2)
	return -1
}
