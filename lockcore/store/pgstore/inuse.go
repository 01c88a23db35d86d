package pgstore

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
)

// InUse implements inuse.Record. It doesn't migrate the tables, so it also works on a full or read-only database.
func (s *pgStore) InUse(ctx context.Context) (names []string, err error) {
	var b pgx.Batch
	b.Queue(`SELECT ARRAY(SELECT name FROM gateway_locks.in_use)`).QueryRow(func(row pgx.Row) error { return row.Scan(&names) })

	if from := s.readOnly.Load(); from != nil {
		err = s.readFrom(ctx, *from, &b)
	} else {
		err = s.maintenancePool.Transact(ctx, &b)
	}

	if postgres.Code(err) == postgres.NoTable { // the database is new, or was last written by 0.27.0 or earlier
		return nil, nil
	}
	return names, err
}

// AddInUse implements inuse.Record.
func (s *pgStore) AddInUse(ctx context.Context, name string) error {
	var b pgx.Batch
	b.Queue(`INSERT INTO gateway_locks.in_use VALUES ($1) ON CONFLICT DO NOTHING`, name)
	return s.send(ctx, &b)
}
