package pgstore

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

const operatorTimeout = time.Minute

// transactAsOperator runs a transaction for an operator command. It uses a long lock timeout and fails unless it can
// lock every project in the scope.
func (s *pgStore) transactAsOperator(ctx context.Context, wanted scope, change func(*records) error) error {
	ctx, cancel := context.WithTimeout(ctx, operatorTimeout)
	defer cancel()

	return s.transactUnblocked(ctx, transaction{db: s.maintenancePool, scope: wanted, rowWait: operatorTimeout / 2, change: func(r *records) error {
		if len(r.projects) < len(wanted.projects) {
			return errBlocked
		}
		return change(r)
	}})
}

// deleteAll deletes all leases of project $1 and sends a notification for each one that has waiters. $2 is the payload
// prefix, to which the lock key is appended.
const deleteAll = `WITH freed AS (DELETE FROM gateway_locks.leases WHERE project = $1 RETURNING key, awaited)
	SELECT count(pg_notify('` + releasesChannel + `', $2 || key)) FROM freed WHERE awaited`

// FreeAll implements store.Freer.
func (s *pgStore) FreeAll(ctx context.Context, project uuid.UUID) (freed int64, err error) {
	var wanted scope
	wanted.addProject(project)

	err = s.transactAsOperator(ctx, wanted, func(r *records) error {
		freed = r.projects[project].leases
		r.projects[project].leases = 0
		r.more.Queue(deleteAll, project, notification(backend.LockID{Project: project}))
		return nil
	})
	if err != nil {
		return 0, err
	}
	return freed, nil
}

const (
	exportLeases = withClock + `SELECT ` + leaseColumns + ` FROM clock, gateway_locks.leases WHERE expires_at > cutoff`
	exportFences = `SELECT id, last_fencing_token FROM gateway_locks.projects WHERE last_fencing_token > 0`
)

// Export implements backend.Backend. It reads the fencing counters after the leases. That way, no exported lease has a
// higher fencing token than its project's counter, even if a gateway is still granting locks.
func (s *pgStore) Export(ctx context.Context) (backend.Snapshot, error) {
	snapshot := backend.NewSnapshot()
	var b pgx.Batch
	eachLease(b.Queue(exportLeases, s.fixedNow.Load(), lockcore.Grace), func(lock backend.LockID, l lease) {
		if !store.IsProbe(lock.Project) {
			snapshot.Leases[lock] = l.Lease
		}
	})
	collectProjects(b.Queue(exportFences), snapshot.Fences)
	return snapshot, s.read(ctx, &b)
}

// Import implements backend.Backend. It imports the whole snapshot in one transaction.
func (s *pgStore) Import(ctx context.Context, snapshot backend.Snapshot) error {
	var wanted scope
	for id := range snapshot.Fences {
		wanted.addProject(id)
	}
	for lock := range snapshot.Leases {
		wanted.addProject(lock.Project)
		wanted.locks.add(lock.Project, lock.Key)
	}

	return s.transactAsOperator(ctx, wanted, func(r *records) error {
		for id, p := range r.projects {
			p.lastFencingToken = max(p.lastFencingToken, snapshot.Fences[id])
		}

		for lock, imported := range snapshot.Leases {
			merged, err := backend.MergeLease(r.leases.get(lock).Lease, imported, r.now)
			if err != nil {
				return fmt.Errorf("lock %q of project %s: %w", lock.Key, lock.Project, err)
			}
			r.setLease(lock, lease{Lease: merged})
		}
		return nil
	})
}
