package pgstore

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/records/history"
	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
)

// historySize is the default size in bytes. The smallest plans of providers have about twice as much.
const historySize = 256 << 20

var _ history.Clearer = (*historyTables)(nil)

// noteIfFull tells the history if locks have run out of room. It might not notice, because it reuses its own pages.
func (s *pgStore) noteIfFull(err error) {
	if postgres.Code(err) == postgres.DiskFull {
		s.refused.Store(true)
		s.lastFull.Store(new(time.Now()))
	}
}

// markFull makes an error about lack of room a history.ErrFull.
func markFull(err error) error {
	if postgres.Code(err) == postgres.DiskFull {
		return fmt.Errorf("%w: %w", history.ErrFull, err)
	}
	return err
}

// Room knows no limit, because PostgreSQL doesn't say how full its disk is.
func (h *historyTables) Room(context.Context) (history.Room, error) {
	return history.Room{Spare: history.Unlimited, Full: h.locksRefused.Swap(false), DefaultSize: historySize}, nil
}

// These statements don't wait long for a table, and not at all for a standby. They lock segments first, as writers do.
const (
	impatient = `SET LOCAL lock_timeout = '2s'; SET LOCAL synchronous_commit = local; `
	truncate  = impatient + `TRUNCATE gateway_audit.segments, gateway_audit.records`
	dropIndex = impatient + `DROP INDEX IF EXISTS gateway_audit.records_segment_key_idx`

	restoreIndex = impatient + `DO $$ BEGIN
		IF to_regclass('gateway_audit.records_segment_key_idx') IS NULL THEN
			CREATE INDEX IF NOT EXISTS records_segment_key_idx ON gateway_audit.records (segment, key);
		END IF;
	END $$`
)

// Clear implements history.Clearer. The pages of deleted rows would stay with their table, where locks can't use them.
func (h *historyTables) Clear(ctx context.Context) error {
	defer h.locksRefused.Store(false) // requests that were refused meanwhile are no new sign
	err := h.exec(ctx, truncate)
	if postgres.Code(err) != postgres.DiskFull {
		return err
	}
	// TRUNCATE writes the new, empty files before it removes the old ones. Dropping the index makes room for them.
	defer h.migrated.Store(false) // the next use restores it
	if err := h.exec(ctx, dropIndex); err != nil {
		return err
	}
	return h.exec(ctx, truncate)
}

// exec runs statements without arguments as one transaction, and doesn't prepare the tables first.
func (h *historyTables) exec(ctx context.Context, sql string) error {
	return h.db.With(ctx, func(conn *pgx.Conn) error {
		_, err := conn.Exec(ctx, sql)
		return err
	})
}
