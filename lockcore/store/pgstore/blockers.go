package pgstore

import (
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/lru"
)

// transactionID identifies a transaction on the server. It's 0 if the transaction isn't known.
type transactionID = uint32

// holders tells apart the two reasons why a project's row can't be locked.
//
// Gateways take turns with a row, and each keeps it for about a round trip. A gateway gets its turn if it waits for as
// long as the most distant one needs. Any other session, like a person's open transaction, may keep a row for hours, and
// waiting for it would only delay other projects. So a transaction that has kept a row for longer than a turn is taken
// for such a session, in all projects whose rows it has.
type holders struct {
	longestTurn time.Duration
	firstSeen   lru.Cache[transactionID, time.Time] // time at which each transaction was first seen with a row
	projects    lru.Cache[uuid.UUID, holder]        // what last blocked each project
}

// holder is what blocks a project.
type holder struct {
	isSession bool // it isn't a gateway that takes its turn
}

func newHolders(longestTurn time.Duration) *holders {
	h := &holders{longestTurn: longestTurn}
	h.firstSeen = lru.New[transactionID, time.Time](maxBlocked)
	h.projects = lru.New[uuid.UUID, holder](maxBlocked)
	return h
}

// note records that a transaction holds a project's row.
func (h *holders) note(project uuid.UUID, id transactionID, now time.Time) {
	firstSeen, isKnown := h.firstSeen.Get(id)
	if !isKnown {
		firstSeen = now
	}
	if id != 0 {
		h.firstSeen.Add(id, firstSeen)
	}
	h.projects.Add(project, holder{isSession: now.Sub(firstSeen) >= h.longestTurn})
}

// noteSession records that a project is blocked in a way that gateways don't cause.
func (h *holders) noteSession(project uuid.UUID) { h.projects.Add(project, holder{isSession: true}) }

// of returns what last blocked a project.
func (h *holders) of(project uuid.UUID) holder {
	found, _ := h.projects.Get(project)
	return found
}

// noteHolders records what has blocked the calls of a batch that has skipped locked rows.
func (s *pgStore) noteHolders(b *batch) {
	now := time.Now()
	for _, call := range b.calls {
		if !errors.Is(call.Err, errBlocked) {
			continue
		}

		if id, ok := b.skipped[call.Charge.Project]; ok {
			s.holders.note(call.Charge.Project, id, now)
		} else { // the project's own row was free, but gateways always lock that first
			s.holders.noteSession(call.Charge.Project)
		}
	}
}
