package pgstore

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/storeerr"
)

// TermsMonths implements usage.Storage. It steps through the index, because DISTINCT would read every row.
func (u usageTables) TermsMonths(ctx context.Context) (months []usage.Period, err error) {
	var start time.Time
	err = u.send(ctx, func(b *pgx.Batch) {
		query := b.Queue(`WITH RECURSIVE months (start) AS (
				SELECT min(start) FROM gateway_audit.usage_terms
				UNION ALL SELECT (SELECT min(start) FROM gateway_audit.usage_terms t WHERE t.start > m.start) FROM months m WHERE m.start IS NOT NULL)
			SELECT start FROM months WHERE start IS NOT NULL`)
		eachRow(query, []any{&start}, func() { months = append(months, usage.Month.At(start)) })
	})

	// The source of a copy isn't migrated, and has no such table up to 0.29.0. CheckTables detects a dropped one.
	if errors.Is(err, storeerr.ErrNoTables) {
		return nil, nil
	}
	return months, err
}

func (u usageTables) ReadTerms(ctx context.Context, month usage.Period) (map[string]string, error) {
	rows := map[string]string{}
	var key, terms string
	return rows, u.send(ctx, func(b *pgx.Batch) {
		query := b.Queue(`SELECT key, terms FROM gateway_audit.usage_terms WHERE start = $1`, month.Start())
		eachRow(query, []any{&key, &terms}, func() { rows[key] = terms })
	})
}

// SwapTerms implements usage.Storage. Like Add, it's a single statement, so a frozen gateway can't leave the usage locked.
func (u usageTables) SwapTerms(ctx context.Context, month usage.Period, changes []usage.TermsChange) (applied int, err error) {
	before := map[string]string{}
	after := map[string]string{}
	for _, change := range changes {
		before[change.Key] = change.Old
		after[change.Key] = change.New
	}

	err = u.send(ctx, func(b *pgx.Batch) {
		b.Queue(`WITH written AS (
				INSERT INTO gateway_audit.usage_terms AS t SELECT $1, key, value FROM gateway_audit.lock_usage(), jsonb_each_text($3)
				ON CONFLICT (start, key) DO UPDATE SET terms = excluded.terms WHERE t.terms = $2::jsonb ->> t.key RETURNING key)
			SELECT count(*) FROM written`, month.Start(), before, after).
			QueryRow(func(row pgx.Row) error { return row.Scan(&applied) })
	})
	return applied, err
}
