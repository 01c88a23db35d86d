package lockapi

import (
	"math"
	"slices"
	"sort"
	"sync/atomic"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/protocol/slots"
)

// noTicket is the placeholder for a ticket that isn't known yet. It sorts after all real tickets.
const noTicket = math.MaxInt64

// queue holds the requests waiting for one range of locks, sorted by ticket. It's never empty.
type queue struct {
	entries []*queueEntry

	// bypass is a semaphore that lets only one request at a time skip the pollGate by being the oldest. When many
	// clients disconnect together, each request briefly becomes the oldest. Without the semaphore, they would all poll
	// at once.
	bypass chan struct{}
}

// queueEntry is one request in a queue.
type queueEntry struct {
	queues *Queues
	id     lineID
	line   *localLine
	locks  slots.Range
	queue  *queue
	waiter string // fingerprint of the lock token
	ticket int64  // guarded by queues.mu

	wake       chan struct{} // signaled when the request becomes the oldest or one of the flags below is set
	mustPoll   atomic.Bool   // true if the request must poll the store again
	isUrgent   atomic.Bool   // true if a lock may be reserved for the request, so its poll can't be delayed
	isCanceled atomic.Bool   // true if a release with the same lock token arrived after the request
}

// queuePosition describes a request's position in its local queue.
type queuePosition struct {
	oldest   bool // true if the request is first in the queue
	allKnown bool // true if every request in the queue has a ticket
	others   int  // number of other requests in the queue
}

// join adds a request to the queue for the given locks and returns its entry, or nil if too many requests are waiting.
func (q *Queues) join(project uuid.UUID, locks slots.Range, waiter string) *queueEntry {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.shares.Take(project) {
		return nil
	}

	id := lineID{project, locks.LineName()}
	l := q.lines[id]
	if l == nil {
		l = &localLine{queues: map[slots.Range]*queue{}, byWaiter: map[string][]*queueEntry{}}
		q.lines[id] = l
	}
	if l.queues[locks] == nil {
		l.queues[locks] = &queue{bypass: make(chan struct{}, 1)}
	}

	e := &queueEntry{
		queues: q, id: id, line: l, locks: locks, queue: l.queues[locks], waiter: waiter, ticket: noTicket,
		wake: make(chan struct{}, 1),
	}
	e.queue.entries = append(e.queue.entries, e)
	l.byWaiter[waiter] = append(l.byWaiter[waiter], e)
	return e
}

// leave removes the request from its queue and returns the number of requests remaining.
func (e *queueEntry) leave() (others int) {
	q := e.queues
	l := e.line
	q.mu.Lock()
	defer q.mu.Unlock()
	q.shares.Release(e.id.project)

	i := e.index()
	e.queue.entries = slices.Delete(e.queue.entries, i, i+1)

	// Delete the queue if it's empty. If another request is now the oldest, wake it to take over polling.
	switch {
	case len(e.queue.entries) == 0:
		delete(l.queues, e.locks)
	case i == 0:
		e.queue.entries[0].wakeUp()
	}

	l.byWaiter[e.waiter] = slices.DeleteFunc(l.byWaiter[e.waiter], func(other *queueEntry) bool { return other == e })
	if len(l.byWaiter[e.waiter]) == 0 {
		delete(l.byWaiter, e.waiter)
	}
	if len(l.queues) == 0 {
		delete(q.lines, e.id)
	}
	return len(e.queue.entries)
}

// queueID returns the id by which the store knows the request's local queue. Each local queue sends heartbeats under
// its own id. When the heartbeats stop, the store times out all of that queue's waiters together.
func (e *queueEntry) queueID() uint32 {
	return e.queues.gateway + uint32(e.locks.First<<8|e.locks.Last) //nolint:gosec // First and Last are at most slots.Max
}

// setTicket sets the request's ticket and moves the request to keep the queue sorted.
func (e *queueEntry) setTicket(ticket int64) {
	e.queues.mu.Lock()
	defer e.queues.mu.Unlock()
	if ticket == e.ticket {
		return
	}

	from := e.index()
	entries := slices.Delete(e.queue.entries, from, from+1)
	e.ticket = ticket
	to := sort.Search(len(entries), func(i int) bool { return entries[i].ticket > ticket })
	e.queue.entries = slices.Insert(entries, to, e)

	// If another request is now the oldest, wake it to take over polling.
	if from == 0 && to > 0 {
		e.queue.entries[0].wakeUp()
	}
}

func (e *queueEntry) position() queuePosition {
	e.queues.mu.Lock()
	defer e.queues.mu.Unlock()
	entries := e.queue.entries
	return queuePosition{oldest: entries[0] == e, allKnown: entries[len(entries)-1].ticket != noTicket, others: len(entries) - 1}
}

// triggerNextPoll makes the next request in the queue poll the store.
func (e *queueEntry) triggerNextPoll() {
	e.queues.mu.Lock()
	defer e.queues.mu.Unlock()
	if next := e.index() + 1; next < len(e.queue.entries) {
		e.queue.entries[next].triggerPoll()
	}
}

// index returns the request's position in its queue. It uses binary search, because linear scans would be too slow when
// a thousand requests leave at the same time.
func (e *queueEntry) index() int {
	entries := e.queue.entries
	start := sort.Search(len(entries), func(i int) bool { return entries[i].ticket >= e.ticket })
	return start + slices.Index(entries[start:], e)
}

// triggerPoll wakes the request and makes it poll the store.
func (e *queueEntry) triggerPoll() {
	e.mustPoll.Store(true)
	e.wakeUp()
}

func (e *queueEntry) triggerUrgentPoll() {
	e.isUrgent.Store(true)
	e.triggerPoll()
}

func (e *queueEntry) cancel() {
	e.isCanceled.Store(true)
	e.wakeUp()
}

func (e *queueEntry) wakeUp() {
	select {
	case e.wake <- struct{}{}:
	default: // a wakeup is already pending
	}
}
