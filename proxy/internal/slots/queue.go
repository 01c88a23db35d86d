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
	waiting []waiter      // the oldest first
	risky   riskyRange    // applies only to this queue, and ends with it

	// skipUntil is a time until which all its requests are sure to stay risky. It only saves work: thousands of
	// queues may be passed over for each slot.
	skipUntil time.Time
}

// waiter is a request that waits for a slot.
type waiter struct {
	arrived time.Time
	granted chan Slot // receives its slot, or the zero Slot if it was cancelled
}

// add puts a request into its place. That isn't always the last one, because a request may have waited for something
// else since it arrived.
func (q *queue) add(w waiter) {
	q.waiting = slices.Insert(q.waiting, q.firstAfter(w.arrived), w)
	q.skipUntil = time.Time{}
}

// index returns the position of a request, or -1 if it no longer waits.
func (q *queue) index(w waiter) int { return slices.Index(q.waiting, w) }

func (q *queue) remove(i int) { q.waiting = slices.Delete(q.waiting, i, i+1) }

func (q *queue) firstArrival() time.Time { return q.waiting[0].arrived }

func (q *queue) lastArrival() time.Time { return q.waiting[len(q.waiting)-1].arrived }

// firstAfter returns the position of the first request that arrived after t, or the queue's length.
func (q *queue) firstAfter(t time.Time) int {
	return sort.Search(len(q.waiting), func(i int) bool { return q.waiting[i].arrived.After(t) })
}

// oldestOutside returns the position of the oldest request whose age is in neither range. If there is none, it returns
// -1, and sets passedOverUntil.
func (q *queue) oldestOutside(ranges [2]ages, now time.Time) int {
	margin := time.Duration(math.MaxInt64) // the least distance of a request's age from the upper end of its range
	for i := 0; i < len(q.waiting); {
		age := now.Sub(q.waiting[i].arrived)
		in := slices.IndexFunc(ranges[:], func(a ages) bool { return a.contain(age) })
		if in < 0 {
			return i
		}

		margin = min(margin, ranges[in].to-age)
		i = q.firstAfter(now.Add(-ranges[in].from))
	}

	// A request can leave a range only at the upper end. That end moves toward it, but more slowly than it ages.
	q.skipUntil = now.Add(margin / 2)
	return -1
}
