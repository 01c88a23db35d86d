package lockapi

import (
	"time"

	"github.com/project-locks/gateway/internal/lru"
)

// keepLocalTicket is how long the gateway remembers a waiter's ticket after its request ends without getting the lock.
const keepLocalTicket = 5 * time.Second

// localTickets issues tickets, which determine queue order, when the store doesn't support wait queues. If the store
// does support them, localTickets is used only to recognize returning waiters.
type localTickets struct {
	last int64 // most recently issued ticket
	kept lru.Cache[ticketKey, keptTicket]
}

// ticketKey identifies one lock token in one shared queue.
type ticketKey struct {
	line   lineID
	waiter string
}

type keptTicket struct {
	ticket int64
	until  time.Time
}

func newLocalTickets(limit int) localTickets {
	kept := lru.NewUnlocked[ticketKey, keptTicket](limit)
	return localTickets{kept: kept}
}

// localTicket returns the current or recently kept ticket for the request's lock token, or issues a new one.
func (e *queueEntry) localTicket() int64 {
	q := e.queues
	q.mu.Lock()
	defer q.mu.Unlock()

	// If another request with the same lock token is waiting, share its ticket.
	if earliest := e.line.byWaiter[e.waiter][0]; earliest.ticket != noTicket {
		return earliest.ticket
	}

	// If a request with this token just ended without getting the lock, reuse its ticket.
	key := ticketKey{e.id, e.waiter}
	kept, found := q.local.kept.Peek(key)
	q.local.kept.Remove(key)
	if found && time.Now().Before(kept.until) {
		return kept.ticket
	}

	q.local.last++
	return q.local.last
}

// firstPollKind returns pollReturning if a request with the same lock token just ended without getting the lock, and
// pollNew otherwise.
func (e *queueEntry) firstPollKind() pollKind {
	q := e.queues
	q.mu.Lock()
	defer q.mu.Unlock()
	if kept, found := q.local.kept.Peek(ticketKey{e.id, e.waiter}); found && time.Now().Before(kept.until) {
		return pollReturning
	}
	return pollNew
}

// keepLocalTicket saves the request's ticket for the next request with the same lock token.
func (e *queueEntry) keepLocalTicket() {
	q := e.queues
	q.mu.Lock()
	defer q.mu.Unlock()
	q.local.kept.Add(ticketKey{e.id, e.waiter}, keptTicket{e.ticket, time.Now().Add(keepLocalTicket)})
}
