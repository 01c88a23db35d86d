package pgstore

import (
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/lru"
)

// transactionID identifies a transaction on the server. It's 0 if the transaction isn't known.
type transactionID = uint32

// blockers distinguishes the two reasons why a project's row can't be locked: contention between gateways, and a
// long-running session.
//
// Gateways take turns locking a row, and each holds it for about one round trip, so a gateway gets the lock if it waits
// long enough for the most distant one. Any other session, such as a transaction that someone left open, may hold a row
// for hours, and waiting for it would only delay other projects. A transaction that holds a row for longer than
// longestTurn is therefore treated as a long-running session for every project it blocks.
type blockers struct {
	longestTurn time.Duration
	firstSeen   lru.Cache[transactionID, time.Time] // when each transaction was first seen holding a row
	projects    lru.Cache[uuid.UUID, blocker]       // what last blocked each project
}

// blocker describes what is blocking a project.
type blocker struct {
	isSession bool // a long-running session, as opposed to another gateway
}

func newBlockers(longestTurn time.Duration) *blockers {
	b := &blockers{longestTurn: longestTurn}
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
	b.projects.Add(project, blocker{isSession: now.Sub(firstSeen) >= b.longestTurn})
}

// noteSession records that a project is blocked by something other than normal contention between gateways.
func (b *blockers) noteSession(project uuid.UUID) { b.projects.Add(project, blocker{isSession: true}) }

// of returns what last blocked a project.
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
		} else { // the project's row was free, so the blocker isn't a gateway: gateways lock that row first
			s.blockers.noteSession(call.Charge.Project)
		}
	}
}
