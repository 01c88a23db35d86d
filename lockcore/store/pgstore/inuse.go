package pgstore

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
)

// InUse implements nameset.Storage. It doesn't migrate the tables, so it also works on a full or read-only database.
func (s *pgStore) InUse(ctx context.Context) ([]string, error) {
	return inUse(func(b *pgx.Batch) error {
		if from := s.readOnly.Load(); from != nil {
			return s.readFrom(ctx, *from, b)
		}
		return s.maintenancePool.Transact(ctx, b)
	})
}

// ReadInUse returns the names that a database has recorded. Unlike opening the store, it doesn't create or migrate any
// tables. It's exported only for the gateway's commands.
func ReadInUse(ctx context.Context, url string, timeout time.Duration) ([]string, error) {
	db, err := postgres.OpenReader(url, timeout, false)
	if err != nil {
		return nil, err
	}
	defer db.Close()

	return inUse(func(b *pgx.Batch) error { return db.Transact(ctx, b) })
}

func inUse(send func(*pgx.Batch) error) (names []string, err error) {
	var b pgx.Batch
	b.Queue(`SELECT ARRAY(SELECT name FROM gateway_locks.in_use)`).QueryRow(func(row pgx.Row) error { return row.Scan(&names) })

	err = send(&b)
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
