package pgstore

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
)

// InUse implements nameset.Storage. It doesn't migrate the tables, so it also works on a full or read-only database.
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

// AddInUse implements nameset.Storage.
func (s *pgStore) AddInUse(ctx context.Context, names ...string) error {
	var b pgx.Batch
	// The fixed order keeps gateways that add the same names from deadlocking.
	b.Queue(`INSERT INTO gateway_locks.in_use SELECT unnest($1::text[]) ORDER BY 1 ON CONFLICT DO NOTHING`, names)
	return s.send(ctx, &b)
}
