package proxy

import (
	"container/list"
	"net/netip"
	"slices"
	"sync"

	"github.com/project-locks/gateway/internal/edge/clientconn"
	"github.com/project-locks/gateway/internal/edge/shares"
)

// slots limits how many exchanges of one kind are in progress; others wait. One client can't take
// them all.
type slots struct {
	mu     sync.Mutex
	shares shares.Shares[netip.Addr]
	queues map[netip.Addr]*queue // of the clients that wait
	turns  list.List             // the queues, in the order in which they get a slot
}

// queue has the exchanges of one client that wait.
type queue struct {
	client  netip.Addr
	turn    *list.Element
	waiting []chan bool // each gets whether a slot was granted
}

func newSlots(limit int) *slots {
	return &slots{shares: shares.New[netip.Addr](limit), queues: map[netip.Addr]*queue{}}
}

// acquire waits for a slot, or until the exchange is cancelled. It reports whether it got one. onCancel
// is like exchange.onCancel.
func (s *slots) acquire(address netip.Addr, onCancel func(abort func()) error) bool {
	client := clientconn.Client(address)
	s.mu.Lock()
	if s.shares.Take(client) {
		s.mu.Unlock()
		return true
	}
	q := s.queues[client]
	if q == nil {
		q = &queue{client: client}
		q.turn = s.turns.PushBack(q)
		s.queues[client] = q
	}
	granted := make(chan bool, 1)
	q.waiting = append(q.waiting, granted)
	s.mu.Unlock()

	abort := func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if i := slices.Index(q.waiting, granted); i >= 0 { // otherwise it was granted at the same moment
			s.leave(q, i)
			granted <- false
		}
	}
	if onCancel(abort) != nil {
		abort()
	}
	return <-granted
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
		s.turns.Remove(q.turn)
		delete(s.queues, q.client)
	}
}

// release frees a slot. The next client in turn gets it, unless that one has used up its share.
func (s *slots) release(address netip.Addr) {
	client := clientconn.Client(address)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shares.Release(client)
	for turn := s.turns.Front(); turn != nil && s.shares.Used < s.shares.Limit; {
		q := turn.Value.(*queue) //nolint:errcheck,forcetypeassert // the list has nothing else
		turn = turn.Next()
		if s.shares.Take(q.client) {
			q.waiting[0] <- true
			s.turns.MoveToBack(q.turn)
			s.leave(q, 0)
		}
	}
}

func (s *slots) used() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.shares.Used
}
