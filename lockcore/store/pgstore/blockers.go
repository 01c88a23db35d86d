package pgstore

import (
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/lru"
)

// transactionID identifies a transaction on the server. It's 0 if the transaction isn't known.
type transactionID = uint32

// blockers distinguishes the two reasons why a project's row can't be locked:
//
//   - Another gateway holds it. Gateways hold a row for only about one round trip, so waiting pays off, provided that
//     the wait is long enough for the most distant gateway.
//   - A long-running session holds it, such as a transaction that someone left open. That may last for hours, so
//     waiting would only delay other projects.
//
// Once a transaction has held a row for maxContendedWait, it's treated as a long-running session for every project it
// blocks.
type blockers struct {
	maxContendedWait time.Duration
	firstSeen        lru.Cache[transactionID, time.Time] // when each transaction was first seen holding a row
	projects         lru.Cache[uuid.UUID, blocker]       // what last blocked each project
}

// blocker describes what is blocking a project.
type blocker struct {
	isSession bool // a long-running session, as opposed to another gateway
}

func newBlockers(maxContendedWait time.Duration) *blockers {
	b := &blockers{maxContendedWait: maxContendedWait}
	b.firstSeen = lru.New[transactionID, time.Time](maxBlocked)
	b.projects = lru.New[uuid.UUID, blocker](maxBlocked)
	return b
}

// note records that a transaction holds a project's row.
func (b *blockers) note(project uuid.UUID, id transactionID, now time.Time) {
	firstSeen, isKnown := b.firstSeen.Get(id)
	if !isKnown {
		firstSeen = now
	}
	if id != 0 {
		b.firstSeen.Add(id, firstSeen)
	}
	b.projects.Add(project, blocker{isSession: now.Sub(firstSeen) >= b.maxContendedWait})
}

// noteSession records that a project is blocked by something other than normal contention between gateways.
func (b *blockers) noteSession(project uuid.UUID) { b.projects.Add(project, blocker{isSession: true}) }

// of returns the most recent blocker recorded for a project.
func (b *blockers) of(project uuid.UUID) blocker {
	found, _ := b.projects.Get(project)
	return found
}

// noteBlockers records what blocked each call in a batch that ran with SKIP LOCKED.
func (s *pgStore) noteBlockers(b *batch) {
	now := time.Now()
	for _, call := range b.calls {
		if !errors.Is(call.Err, errBlocked) {
			continue
		}

		if id, ok := b.skipped[call.Charge.Project]; ok {
			s.blockers.note(call.Charge.Project, id, now)
		} else { // a gateway would have locked the project's row first, but that row was free
			s.blockers.noteSession(call.Charge.Project)
		}
	}
}
