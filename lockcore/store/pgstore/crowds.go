package pgstore

import (
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

const (
	minCrowd    = 64              // a project is crowded if more requests than this wait for one lock at this gateway
	crowdMemory = 5 * time.Second // how long it stays crowded, which covers the releases of waiters that give up
	maxCrowded  = 1024            // maximum number of crowded projects to track
)

// noteCrowd marks a project as crowded if a poll reports enough other waiters.
func (s *pgStore) noteCrowd(project uuid.UUID, poll lockcore.Poll, now time.Time) {
	if poll.Others >= minCrowd {
		s.crowdedAt.Add(project, now)
	}
}

// firstLane returns the lane for a project that isn't blocked. A crowd keeps its project's row busy on every gateway,
// and a transaction holds its other rows while it waits for that one. Sharing it would block those projects too.
//
// If PostgreSQL is distant, crowds stay in the fast lane. Every batch then holds its rows for a round trip anyway, and
// opening a second connection could use up a request's timeout.
func (s *pgStore) firstLane(project uuid.UUID, now time.Time) *store.Batcher {
	crowdedAt, ok := s.crowdedAt.Peek(project)
	if ok && now.Sub(crowdedAt) < crowdMemory && s.decisions.RoundTrip() == 0 {
		return s.crowds
	}
	return s.fast
}
