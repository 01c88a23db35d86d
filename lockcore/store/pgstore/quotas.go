package pgstore

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// Small request quotas share no row, connection or queue with lock requests, so they can't hold those up.

const (
	// quotaPurgeAge is how long an unchanged total is kept. It then restarts from the recorded usage, which gives back
	// any request that was counted but never billed, for example because its gateway crashed.
	quotaPurgeAge = 2 * time.Minute

	quotaPause = 10 * time.Second // how long calls fail fast after one has failed, so that requests don't keep waiting

	// raiseQuotas creates a batch's rows and raises them to their floors. It locks them in order, to avoid deadlocks.
	raiseQuotas = `INSERT INTO gateway_locks.quotas AS q (project, name, start, taken)
		SELECT p, n, s, max(f) FROM unnest($1::uuid[], $2::text[], $3::timestamptz[], $4::bigint[]) wanted(p, n, s, f)
		GROUP BY p, n, s ORDER BY p, n, s
		ON CONFLICT (project, name, start) DO UPDATE SET taken = excluded.taken, changed_at = now() WHERE q.taken < excluded.taken`

	// takeQuotas adds to all of one request's rows or to none. It returns whether it did, and their previous counts.
	takeQuotas = `WITH found AS MATERIALIZED (
			SELECT wanted.*, (SELECT taken FROM gateway_locks.quotas WHERE project = p AND name = n AND start = s)
			FROM unnest($1::uuid[], $2::text[], $3::timestamptz[], $4::bigint[], $5::bigint[]) WITH ORDINALITY wanted(p, n, s, amount, allowed, i)
		), result AS (
			SELECT bool_and(amount < 0 OR taken + amount <= allowed) fits, array_agg(taken ORDER BY i) counts FROM found
		), written AS (
			INSERT INTO gateway_locks.quotas (project, name, start, taken) SELECT p, n, s, taken + amount FROM found, result WHERE fits
			ON CONFLICT (project, name, start) DO UPDATE SET taken = excluded.taken, changed_at = now()
		) SELECT fits, counts FROM result`

	purgeQuotas = withClock + `DELETE FROM gateway_locks.quotas WHERE ctid = ANY(ARRAY(
		SELECT ctid FROM gateway_locks.quotas WHERE changed_at < (SELECT cutoff FROM clock) LIMIT $3 FOR UPDATE SKIP LOCKED))`
)

var errQuotasPaused = fmt.Errorf("%w: counting small quotas failed a moment ago", store.ErrNotApplied)

var _ ratestore.QuotaCounter = (*pgStore)(nil)

// CountQuotas implements ratestore.QuotaCounter.
func (s *pgStore) CountQuotas(project uuid.UUID, quotas []ratelimit.Total) (ratelimit.Result, error) {
	if s.lastQuotaFailure.IsWithin(quotaPause) {
		return ratelimit.Result{}, errQuotasPaused
	}

	ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
	defer cancel()
	d, err := s.quotas.Decide(ctx, ratelimit.Charge{Project: project, Totals: &ratelimit.Totals{Quotas: quotas}}, lockcore.Command{})
	return d.Quota, err
}

// runQuotas counts a batch in one transaction and one round trip.
func (s *pgStore) runQuotas(calls []*batcher.Call) {
	var floors columns
	for _, call := range calls {
		for _, total := range call.Charge.Totals.Quotas {
			floors.add(call.Charge.Project, total.Name, total.Start, total.Floor)
		}
	}

	var b pgx.Batch
	b.Queue(indexScans)
	floors.queue(&b, raiseQuotas)
	for _, call := range calls {
		queueTake(&b, call)
	}

	ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
	defer cancel()
	if err := s.quotaPool.Transact(ctx, &b); err != nil {
		s.lastQuotaFailure.Note()
		s.log.Warn("can't count small quotas in the store, so they're temporarily approximate", "error", err)
		for _, call := range calls {
			call.Err = err
		}
	}
}

func queueTake(b *pgx.Batch, call *batcher.Call) {
	var rows columns
	for _, total := range call.Charge.Totals.Quotas {
		rows.add(call.Charge.Project, total.Name, total.Start, total.Amount, total.Max)
	}

	var counts []int64
	result := &call.Decision.Quota
	eachRow(rows.queue(b, takeQuotas), []any{&result.Admitted, &counts}, func() { result.Taken = ratelimit.NewCounts(counts...) })
}
