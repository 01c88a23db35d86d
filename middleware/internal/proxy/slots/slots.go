package slots

import (
	"container/list"
	"net/netip"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/transport/shares"
)

// Slots is a fixed-size pool of slots and the requests waiting for them. It's safe for concurrent use.
type Slots struct {
	mu       sync.Mutex
	shares   shares.Shares[netip.Addr]
	queues   map[netip.Addr]*queue // one queue per waiting client
	rotation list.List             // the same queues, in round-robin order
	waiting  int                   // number of requests in all queues
	recent   recentSlots
	common   sharedRiskyRange
}

// New returns a pool with the given number of slots.
func New(limit int) *Slots {
	return &Slots{shares: shares.New[netip.Addr](limit), queues: map[netip.Addr]*queue{}}
}

// Slot is one request's slot. Releasing the zero Slot does nothing.
type Slot struct {
	of      *Slots
	client  netip.Addr
	arrived time.Time     // when the request arrived; zero if it didn't have to wait
	wait    time.Duration // the request's age when it got the slot
}

// Outcome describes how the request holding a slot ended.
type Outcome int

// The outcomes of a request.
const (
	Finished Outcome = iota // ended with a response or error while the client was still waiting
	Lost                    // the client disconnected or the request timed out before the response ended
	Unused                  // never sent upstream, or ended for a reason unrelated to queueing
)

// Acquire blocks until the request gets a slot or is cancelled, and reports whether it got one.
//
// If the request has to wait, Acquire calls onCancel with a function that aborts the wait. onCancel must return an
// error if the request is already cancelled.
func (s *Slots) Acquire(client netip.Addr, arrived time.Time, onCancel func(abort func()) error) (Slot, bool) {
	s.mu.Lock()
	if s.shares.Take(client) {
		s.mu.Unlock()
		return Slot{of: s, client: client}, true
	}

	// No slot is available to this client, so queue the request. The result arrives on w.granted, from either s.grant
	// or the abort function below.
	w := waiter{arrived: arrived, granted: make(chan Slot, 1)}
	q := s.queueOf(client)
	q.add(w)
	s.waiting++
	s.mu.Unlock()

	abort := func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if i := q.index(w); i >= 0 { // if it's no longer queued, it was just granted a slot
			s.leave(q, i)
			w.granted <- Slot{}
		}
	}
	if onCancel(abort) != nil {
		abort()
	}

	slot := <-w.granted
	return slot, slot.of != nil
}

// TryAcquire takes a slot if one is immediately available to the client.
func (s *Slots) TryAcquire(client netip.Addr) (Slot, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.shares.Take(client) {
		return Slot{}, false
	}
	return Slot{of: s, client: client}, true
}

// Used returns the number of slots in use.
func (s *Slots) Used() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.shares.Used
}

// Waiting returns the number of requests waiting for a slot.
func (s *Slots) Waiting() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.waiting
}

// WasWaitedFor reports whether the request had to wait for the slot.
func (slot Slot) WasWaitedFor() bool { return !slot.arrived.IsZero() }

// Release frees the slot for the next request. Call it only once.
func (slot Slot) Release(outcome Outcome) {
	s := slot.of
	if s == nil {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.shares.Release(slot.client)
	if slot.WasWaitedFor() && outcome != Unused {
		s.learn(slot, outcome, time.Now())
	}
	if len(s.queues) > 0 {
		s.grant(time.Now())
	}
}

// grant gives the free slots to waiting requests. No slot stays free while a client could use it.
func (s *Slots) grant(now time.Time) {
	for s.shares.Used < s.shares.Limit {
		q, i := s.next(now)
		if q == nil {
			return
		}

		w := q.waiting[i]
		s.shares.Take(q.client)
		w.granted <- Slot{of: s, client: q.client, arrived: w.arrived, wait: now.Sub(w.arrived)}

		s.rotation.MoveToBack(q.element)
		s.leave(q, i)
	}
}

// next returns the queue and position of the request that gets the next slot. The queue is nil if every waiting client
// has used up its share. Skipped clients keep their places in the rotation.
func (s *Slots) next(now time.Time) (*queue, int) {
	for q := range s.inTurn {
		if now.Before(q.skipUntil) || !s.shares.Allows(q.client) {
			continue
		}

		risky := [2]ages{q.risky.at(now)}
		if s.common.appliesTo(q.client) {
			risky[1] = s.common.at(now)
		}
		if i := q.oldestOutside(risky, now); i >= 0 {
			return q, i
		}
	}
	return s.newest()
}

// newest picks the most recent request whose client may take a slot. Slots.next falls back to it when all requests are risky.
func (s *Slots) newest() (chosen *queue, i int) {
	for q := range s.inTurn {
		isNewer := chosen == nil || q.lastArrival().After(chosen.lastArrival())
		if isNewer && s.shares.Allows(q.client) {
			chosen = q
			i = len(q.waiting) - 1
		}
	}
	return chosen, i
}

// inTurn yields the queues in round-robin order.
func (s *Slots) inTurn(yield func(*queue) bool) {
	for e := s.rotation.Front(); e != nil; e = e.Next() {
		if !yield(e.Value.(*queue)) { //nolint:errcheck,forcetypeassert // the list has nothing else
			return
		}
	}
}

// queueOf returns the client's queue, creating it at the back of the rotation if necessary.
func (s *Slots) queueOf(client netip.Addr) *queue {
	q := s.queues[client]
	if q == nil {
		q = &queue{client: client}
		q.element = s.rotation.PushBack(q)
		s.queues[client] = q
	}
	return q
}

// leave removes a request from its queue, and deletes the queue if it's now empty.
func (s *Slots) leave(q *queue, i int) {
	q.remove(i)
	s.waiting--
	if len(q.waiting) == 0 {
		s.rotation.Remove(q.element)
		delete(s.queues, q.client)
	}
}
