package slots

import (
	"container/list"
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

// oldestOutside returns the position of the oldest request whose age is in neither range, or -1.
func (q *queue) oldestOutside(ranges [2]ages, now time.Time) int {
	for i := 0; i < len(q.waiting); {
		switch age := now.Sub(q.waiting[i].arrived); {
		case ranges[0].contain(age):
			i = q.firstAfter(now.Add(-ranges[0].from))
		case ranges[1].contain(age):
			i = q.firstAfter(now.Add(-ranges[1].from))
		default:
			return i
		}
	}
	return -1
}
