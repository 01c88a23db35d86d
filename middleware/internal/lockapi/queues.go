package lockapi

import (
	"context"
	"math"
	"math/rand/v2"
	"sync"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/protocol/slots"
	"github.com/project-locks/gateway/internal/transport/shares"
)

// Queues tracks the requests waiting for locks at this gateway.
//
// The store keeps a shared queue, called a line, that determines who gets a lock next. Within the gateway, requests for
// the same locks form a local queue, ordered by ticket number. Only the oldest request in each local queue polls the
// store regularly. The others sleep until a lock is reserved for them.
type Queues struct {
	closed  context.Context // canceled by Close to end all waits
	close   context.CancelFunc
	gateway uint32 // random base for this gateway's queue ids; see queueEntry.queueID

	mu     sync.Mutex
	shares shares.Shares[uuid.UUID] // number of waiting requests per project
	lines  map[lineID]*localLine
	tries  map[ticketKey][]*try // paced tries, which can outlive their localLine
	local  localTickets
}

type lineID struct {
	project uuid.UUID
	name    string
}

// localLine is this gateway's part of one shared queue in the store.
type localLine struct {
	queues   map[slots.Range]*queue
	byWaiter map[string][]*queueEntry // requests by waiter; a client that retries may have several
	polls    pollGate
	tries    pollGate
}

// NewQueues returns a Queues that lets up to limit requests wait.
func NewQueues(limit int) *Queues {
	closed, closeAll := context.WithCancel(context.Background())
	return &Queues{
		closed:  closed,
		close:   closeAll,
		gateway: 1 + rand.Uint32N(math.MaxUint32-math.MaxUint16), //nolint:gosec // not a secret
		shares:  shares.New[uuid.UUID](limit),
		lines:   map[lineID]*localLine{},
		tries:   map[ticketKey][]*try{},
		local:   newLocalTickets(limit),
	}
}

// Close ends all current waits and prevents new ones.
func (q *Queues) Close() { q.close() }

// Stats returns the current and maximum number of waiting requests.
func (q *Queues) Stats() (waiting, limit int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.shares.Used, q.shares.Limit
}

// Released makes the oldest request waiting for a lock poll the store. Call it when the lock is released.
func (q *Queues) Released(project uuid.UUID, key string) {
	q.eachQueue(project, key, func(waiting *queue) { waiting.entries[0].triggerPoll() })
}

// Reserved makes a waiter's requests poll the store. Call it when the store reserves a lock for the waiter or ends its wait.
func (q *Queues) Reserved(project uuid.UUID, key, waiter string) {
	q.triggerPoll(lineID{project, slots.RangeOf(key, 0).LineName()}, waiter)
}

// Waiting returns the number of requests waiting for the given lock at this gateway.
func (q *Queues) Waiting(project uuid.UUID, key string) (count int) {
	q.eachQueue(project, key, func(waiting *queue) { count += len(waiting.entries) })
	return count
}

// eachQueue calls the given function for each queue whose range includes the lock.
func (q *Queues) eachQueue(project uuid.UUID, key string, do func(*queue)) {
	lock := slots.RangeOf(key, 0)

	q.mu.Lock()
	defer q.mu.Unlock()
	if l := q.lines[lineID{project, lock.LineName()}]; l != nil {
		for locks, waiting := range l.queues {
			if locks.Has(lock.First) {
				do(waiting)
			}
		}
	}
}

// cancel ends a waiter's waiting requests and delayed tries. Call it before sending the waiter's release to the store.
// The store can end only a wait that has a place in its queue. A request that is delayed or didn't fit there could
// otherwise acquire a lock that the client no longer wants.
func (q *Queues) cancel(project uuid.UUID, key, waiter string) {
	id := lineID{project, slots.RangeOf(key, 0).LineName()}
	q.eachRequest(id, waiter, (*queueEntry).cancel)
	q.cancelTries(ticketKey{id, waiter})
}

// triggerPoll makes a waiter's requests poll the store immediately and reports whether there were any.
func (q *Queues) triggerPoll(id lineID, waiter string) bool {
	return q.eachRequest(id, waiter, (*queueEntry).triggerUrgentPoll)
}

// eachRequest calls the given function for each of a waiter's requests and reports whether there were any.
func (q *Queues) eachRequest(id lineID, waiter string, do func(*queueEntry)) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	l := q.lines[id]
	if l == nil {
		return false
	}

	for _, e := range l.byWaiter[waiter] {
		do(e)
	}
	return len(l.byWaiter[waiter]) > 0
}
