package pgstore

import (
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/lru"
)

// transactionID identifies a transaction on the server. It's 0 if the transaction isn't known.
type transactionID = uint32

// blockers tells apart the two reasons why a project's row can't be locked.
//
// Gateways take turns with a row, and each keeps it for about a round trip. A gateway gets its turn if it waits for as
// long as the most distant one needs. Any other session, like a person's open transaction, may keep a row for hours, and
// waiting for it would only delay other projects. So a transaction that has kept a row for longer than a turn is taken
// for such a session, in all projects whose rows it has.
type blockers struct {
	longestTurn time.Duration
	firstSeen   lru.Cache[transactionID, time.Time] // time at which each transaction was first seen with a row
	projects    lru.Cache[uuid.UUID, blocker]       // what last blocked each project
}

// blocker is what blocks a project.
type blocker struct {
	isSession bool // it isn't a gateway that takes its turn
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

// noteSession records that a project is blocked in a way that gateways don't cause.
func (b *blockers) noteSession(project uuid.UUID) { b.projects.Add(project, blocker{isSession: true}) }

// of returns what last blocked a project.
func (b *blockers) of(project uuid.UUID) blocker {
	found, _ := b.projects.Get(project)
	return found
}

// noteBlockers records what has blocked the calls of a batch that has skipped locked rows.
func (s *pgStore) noteBlockers(b *batch) {
	now := time.Now()
	for _, call := range b.calls {
		if !errors.Is(call.Err, errBlocked) {
			continue
		}

		if id, ok := b.skipped[call.Charge.Project]; ok {
			s.blockers.note(call.Charge.Project, id, now)
		} else { // the project's own row was free, but gateways always lock that first
			s.blockers.noteSession(call.Charge.Project)
		}
	}
}
