package pgstore

import (
	"context"
	"fmt"
	"slices"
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

	// takeQuotas counts as many of $6 identical requests as fit all of their rows. It returns that number, and the rows'
	// previous counts. The rows are locked, so it can update them by ctid instead of looking them up again.
	takeQuotas = `WITH found AS MATERIALIZED (
			SELECT wanted.*, q.* FROM unnest($1::uuid[], $2::text[], $3::timestamptz[], $4::bigint[], $5::bigint[])
				WITH ORDINALITY wanted(p, n, s, amount, allowed, i),
			LATERAL (SELECT ctid location, taken FROM gateway_locks.quotas WHERE project = p AND name = n AND start = s LIMIT 1) q
		), result AS (
			SELECT array_agg(taken ORDER BY i) counts, min(CASE
				WHEN amount < 0 OR taken + amount * $6::bigint <= allowed THEN $6
				WHEN taken + amount > allowed THEN 0
				ELSE (allowed - taken) / amount END) admitted
			FROM found
		), written AS (
			UPDATE gateway_locks.quotas q SET taken = found.taken + amount * admitted, changed_at = now()
			FROM found, result WHERE q.ctid = location AND admitted > 0
		) SELECT admitted, counts FROM result`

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
	for _, group := range groupIdentical(calls) {
		queueTake(&b, group)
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

// groupIdentical groups the calls that ask for the same amounts of the same quotas, so that each group writes its rows
// once. Every write leaves a row version, which later lookups must step over for as long as a snapshot is open.
func groupIdentical(calls []*batcher.Call) (groups [][]*batcher.Call) {
	for _, call := range calls {
		if i := slices.IndexFunc(groups, func(group []*batcher.Call) bool { return areIdentical(group[0], call) }); i >= 0 {
			groups[i] = append(groups[i], call)
		} else {
			groups = append(groups, []*batcher.Call{call})
		}
	}
	return groups
}

// areIdentical reports whether two calls ask for the same amounts of the same quotas. It ignores the floors, which
// raiseQuotas applies for the whole batch.
func areIdentical(a, b *batcher.Call) bool {
	isSame := func(a, b ratelimit.Total) bool {
		return a.Name == b.Name && a.Start.Equal(b.Start) && a.Amount == b.Amount && a.Max == b.Max
	}
	return a.Charge.Project == b.Charge.Project && slices.EqualFunc(a.Charge.Totals.Quotas, b.Charge.Totals.Quotas, isSame)
}

// queueTake counts a group of identical calls. Each gets the result that it would get if they ran one after another.
func queueTake(b *pgx.Batch, group []*batcher.Call) {
	project, totals := group[0].Charge.Project, group[0].Charge.Totals.Quotas
	var rows columns
	for _, total := range totals {
		rows.add(project, total.Name, total.Start, total.Amount, total.Max)
	}
	query := rows.queue(b, takeQuotas)
	query.Arguments = append(query.Arguments, len(group))

	var admitted int
	var counts []int64
	eachRow(query, []any{&admitted, &counts}, func() {
		for i, call := range group {
			call.Decision.Quota = ratelimit.Result{Admitted: i < admitted, Taken: ratelimit.NewCounts(counts...)}
			if i < admitted {
				for j := range counts {
					counts[j] += totals[j].Amount
				}
			}
		}
	})
}
