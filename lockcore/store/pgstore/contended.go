package pgstore

import (
	"context"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// maxContendedWait returns how long the contended lane waits for another transaction to release a row. It doesn't
// depend on this gateway's latency, because the gateway that holds the row may be much farther from PostgreSQL. The
// value leaves a request time for two waits: one behind other waiters for the row, and one for the row's holder.
func (s *pgStore) maxContendedWait() time.Duration { return s.timeout * 3 / 8 }

// decideBlocked makes one attempt to decide a request for a blocked project. It prefers the contended lane, but uses the
// slow lane if a long-running session holds the row or the contended lane is occupied.
func (s *pgStore) decideBlocked(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	// The contended lane waits longer for a row, but it costs an extra connection. If PostgreSQL is distant, the slow lane
	// already waits about as long, so use that instead.
	waitsLongAnyway := usualWait(s.rowWait(), s.decisionPool.RoundTrip()) > s.maxContendedWait()/2
	if waitsLongAnyway || s.blockers.of(charge.Project).isSession || !s.contendedGate.enter(charge.Project) {
		return s.slow.Decide(ctx, charge, command)
	}
	defer s.contendedGate.leave()
	return s.contended.Decide(ctx, charge, command)
}

// runContended processes a contended-lane batch. All of its calls belong to one project.
func (s *pgStore) runContended(calls []*batcher.Call, grow batcher.Grow) {
	ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
	defer cancel()

	b := &batch{calls: calls}
	tx := s.transaction(s.maintenancePool) // leave decisionPool to the other two lanes
	tx.projectWait = s.maxContendedWait()
	tx.afterWait = func(r *records) scope { return b.addLateCalls(r, grow) }
	if heldUp := s.attempt(ctx, tx, b); heldUp {
		s.blockers.noteSession(calls[0].Charge.Project)
	}

	s.report(b.calls)
}

// gate admits one project at a time to the contended lane. Other projects are turned away rather than queued. The admitted
// project may be blocked by a long-running session, and a queue would make them all wait for it.
type gate struct {
	mu        sync.Mutex
	project   uuid.UUID
	inside    int  // number of requests in the lane
	isClosing bool // once a request leaves, admit no more until the lane drains, so a busy project can't monopolize it
}

// enter reports whether a request for project may use the lane. If so, the caller must call leave when done.
func (g *gate) enter(project uuid.UUID) bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	mayJoin := g.project == project && !g.isClosing
	if g.inside > 0 && !mayJoin {
		return false
	}
	g.project = project
	g.isClosing = false
	g.inside++
	return true
}

func (g *gate) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inside--
	g.isClosing = true
}
