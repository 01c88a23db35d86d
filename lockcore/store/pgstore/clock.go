package pgstore

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/quota/usage"
)

var _, _ usage.ServerClock = (*historyTables)(nil), usageTables{}

// ServerTime implements usage.ServerClock.
func (h *historyTables) ServerTime(ctx context.Context) (now time.Time, err error) {
	err = h.send(ctx, queueClock(&now))
	return now, err
}

// ServerTime implements usage.ServerClock.
func (u usageTables) ServerTime(ctx context.Context) (now time.Time, err error) {
	err = u.send(ctx, queueClock(&now))
	return now, err
}

func queueClock(now *time.Time) func(*pgx.Batch) {
	return func(b *pgx.Batch) {
		b.Queue(`SELECT clock_timestamp()`).QueryRow(func(row pgx.Row) error { return row.Scan(now) })
	}
}
