package proxy

import (
	"container/list"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/project-locks/gateway/internal/edge/clientconn"
	"github.com/project-locks/gateway/internal/edge/shares"
)

// slots limits how many exchanges of one kind are in progress. Further exchanges wait, and free slots go to the
// waiting clients in rotation. One client can't take all slots. slots_overload.go changes the order while the upstream
// can't keep up.
type slots struct {
	mu       sync.Mutex
	shares   shares.Shares[netip.Addr]
	queues   map[netip.Addr]*queue // one queue for each client that waits
	rotation list.List             // the same queues, in the order in which they get a slot
	losses   losses
}

// queue holds the waiting exchanges of one client.
type queue struct {
	client  netip.Addr
	element *list.Element // its entry in slots.rotation
	waiting []waiter      // the oldest first
}

// waiter is an exchange that waits for a slot.
type waiter struct {
	since   time.Time
	granted chan bool // receives whether it got a slot
}

func newSlots(limit int) *slots {
	return &slots{shares: shares.New[netip.Addr](limit), queues: map[netip.Addr]*queue{}}
}

// acquire waits until it gets a slot or the exchange is cancelled, and reports whether it got one. Pass
// exchange.onCancel as onCancel.
func (s *slots) acquire(address netip.Addr, onCancel func(abort func()) error) bool {
	client := clientconn.Client(address)
	s.mu.Lock()
	if s.shares.Take(client) {
		s.mu.Unlock()
		return true
	}

	// The client can't have a slot now, so wait in its queue. Either release or abort sends the result.
	q := s.queues[client]
	if q == nil {
		q = &queue{client: client}
		q.element = s.rotation.PushBack(q)
		s.queues[client] = q
	}
	w := waiter{since: time.Now(), granted: make(chan bool, 1)}
	q.waiting = append(q.waiting, w)
	s.mu.Unlock()

	abort := func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if i := slices.Index(q.waiting, w); i >= 0 { // if it isn't in the queue, it has just got a slot
			s.leave(q, i)
			w.granted <- false
		}
	}
	if onCancel(abort) != nil {
		abort()
	}
	return <-w.granted
}

// tryAcquire takes a slot if the client can have one at once.
func (s *slots) tryAcquire(address netip.Addr) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.shares.Take(clientconn.Client(address))
}

// leave removes an exchange from its queue.
func (s *slots) leave(q *queue, i int) {
	if q.waiting = slices.Delete(q.waiting, i, i+1); len(q.waiting) == 0 {
		s.rotation.Remove(q.element)
		delete(s.queues, q.client)
	}
}

// release frees a slot. The next client in the rotation gets it, unless that client has used up its share.
func (s *slots) release(address netip.Addr) {
	client := clientconn.Client(address)
	s.mu.Lock()
	defer s.mu.Unlock()

	s.shares.Release(client)
	if len(s.queues) == 0 {
		return
	}

	now := time.Now()
	overloaded := s.losses.showOverload(now)
	if overloaded && len(s.queues) > manyClients {
		s.grant(overloaded, now.Add(-freshAge))
	}
	s.grant(overloaded, time.Time{}) // no slot stays free while a client could use it
}

// grant gives the free slots to the clients in rotation, each to that client's oldest or newest exchange. It skips the
// clients whose exchanges have all been waiting since before cutoff. Those keep their places.
func (s *slots) grant(newestFirst bool, cutoff time.Time) {
	for next := s.rotation.Front(); next != nil && s.shares.Used < s.shares.Limit; {
		q := next.Value.(*queue) //nolint:errcheck,forcetypeassert // the list has nothing else
		next = next.Next()

		newest := len(q.waiting) - 1
		if q.waiting[newest].since.Before(cutoff) || !s.shares.Take(q.client) {
			continue
		}

		chosen := 0
		if newestFirst {
			chosen = newest
		}
		q.waiting[chosen].granted <- true
		s.rotation.MoveToBack(q.element)
		s.leave(q, chosen)
	}
}

func (s *slots) used() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.shares.Used
}
