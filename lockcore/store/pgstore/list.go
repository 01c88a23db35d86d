package pgstore

import (
	"context"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// selectPage reads up to $4 leases of project $1 whose keys start with $2 and sort after $3. Keys are printable ASCII,
// so chr(127) works as an upper bound.
const selectPage = `SELECT ` + leaseColumns + ` FROM gateway_locks.leases
	WHERE project = $1 AND key >= $2 AND key < $2 || chr(127) AND key > $3 ORDER BY key LIMIT $4`

// list returns a page of the locks that a project holds. It reads at most command.Limit rows, counting expired ones, so
// a backlog of expired leases can't slow it down. It runs outside the transaction that counted the request, so the
// project's row isn't locked while a large page is read.
func (s *pgStore) list(ctx context.Context, project uuid.UUID, command lockcore.Command, now time.Time) (*store.Page, error) {
	page := &store.Page{}
	read := 0
	var b pgx.Batch
	b.Queue(useIndexes)
	eachLease(b.Queue(selectPage, project, command.Key, command.After, command.Limit), func(lock backend.LockID, l lease) {
		if found := store.Observe(l.Lease, now); found.Held() {
			page.Locks = append(page.Locks, store.Lock{Key: lock.Key, Result: found})
		}
		if read++; read == command.Limit {
			page.Next = lock.Key
		}
	})

	if err := s.send(ctx, &b); err != nil || !command.CountWaiters {
		return page, err
	}
	return page, s.countWaiters(ctx, project, page.Locks, now)
}

const countLeases = withClock + `SELECT id, ` + leasesHeld + ` FROM clock, gateway_locks.projects p WHERE last_fencing_token > 0`

// Projects implements backend.Backend.
func (s *pgStore) Projects(ctx context.Context) (map[uuid.UUID]int64, error) {
	held := map[uuid.UUID]int64{}
	var b pgx.Batch
	b.Queue(useIndexes)
	collectProjects(b.Queue(countLeases, s.fixedNow.Load(), lockcore.Grace), held)
	return held, s.send(ctx, &b)
}

// collectProjects stores a query's (project, number) rows in a map, skipping probe projects.
func collectProjects(query *pgx.QueuedQuery, into map[uuid.UUID]int64) {
	var id uuid.UUID
	var number int64
	eachRow(query, []any{intoUUID(&id), &number}, func() {
		if !store.IsProbe(id) {
			into[id] = number
		}
	})
}
