package pgstore

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
)

// source is a read-only database that is being copied to another store.
type source struct {
	url     string
	standby bool
}

func (s source) open(timeout time.Duration) (*postgres.DB, error) {
	return postgres.OpenReader(s.url, timeout, s.standby)
}

// openHistory opens the history without migrating it, so that the copy can include usage.
func (s source) openHistory(r audit.Retention) (audit.History, error) {
	db, err := s.open(historyTimeout)
	if err != nil {
		return nil, err
	}
	return history.New(newHistoryTables(db, true), r), nil
}

// read runs read-only statements when copying to another store. It needs no write permission and doesn't migrate the
// tables, because operators often switch stores when their database is full or read-only.
func (s *pgStore) read(ctx context.Context, batch *pgx.Batch) error {
	// Try a writable primary, then a read-only primary, then any host.
	err := s.maintenancePool.Transact(ctx, batch)
	if errors.Is(err, postgres.ErrReadOnly) {
		err = s.readFrom(ctx, source{url: s.config.URL}, batch)
	}
	if errors.Is(err, postgres.ErrReadOnly) { // a standby is the last choice, because it may lag
		err = s.readFrom(ctx, source{url: s.config.URL, standby: true}, batch)
	}
	return err
}

// readFrom runs a batch on a new connection to a read-only source. On success, it saves the source for OpenHistory.
func (s *pgStore) readFrom(ctx context.Context, from source, batch *pgx.Batch) error {
	db, err := from.open(s.timeout)
	if err != nil {
		return err
	}
	defer db.Close()

	if err := db.Transact(ctx, batch); err != nil {
		return err
	}
	s.readOnly.Store(&from)
	return nil
}

// Inspect returns the server's time and whether it is a standby. It writes nothing.
func (s *pgStore) Inspect(ctx context.Context) (now time.Time, standby bool, err error) {
	var b pgx.Batch
	b.Queue(`SELECT coalesce($1::timestamptz, clock_timestamp()), pg_is_in_recovery(), coalesce(max(version), 0)
		FROM gateway_locks.migrations`, s.fixedNow.Load()).QueryRow(func(row pgx.Row) error {
		var version int
		if err := row.Scan(intoUTC{&now}, &standby, &version); err != nil {
			return err
		}
		return schema.Check(version)
	})
	err = s.read(ctx, &b)
	return now, standby, err
}
