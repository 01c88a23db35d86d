package pgstore

import (
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// withClock is a statement prefix that reads the clock once and defines two columns:
//
//   - "now" is the current time. Tests override it with $1, which is otherwise null.
//   - "cutoff" is that time minus the interval $2. Rows that expired by the cutoff no longer matter.
const withClock = `WITH clock AS MATERIALIZED (
	SELECT now, now - $2::interval AS cutoff FROM coalesce($1::timestamptz, clock_timestamp()) now) `

// leasesHeld is an SQL expression for the number of project p's leases that expire after the cutoff. It takes the
// stored count and subtracts the leases that have ended since it was stored. If the clock was set back, it adds back
// the leases that are live again.
const leasesHeld = `greatest(0, p.leases + CASE WHEN cutoff < p.counted_after THEN 1 ELSE -1 END * (
	SELECT count(*) FROM (
		SELECT FROM gateway_locks.leases
		WHERE project = p.id AND expires_at > least(p.counted_after, cutoff) AND expires_at <= greatest(p.counted_after, cutoff)
		ORDER BY expires_at -- selects the index
	) passed))`

// selectProjects reads the projects in $3. Its second column is how long the transaction has taken so far, which
// becomes records.waited.
const selectProjects = withClock + `SELECT now, clock_timestamp() - transaction_timestamp(), id, last_fencing_token, ` + leasesHeld + `,
		locks_window, locks_count, locks_reserve, requests_window, requests_count, requests_callers
	FROM clock, gateway_locks.projects p WHERE id = ANY($3)`

// load queues the statements that read the clock, the projects, and the scope's leases, wait queues and counters.
func (r *records) load(b *pgx.Batch, projects array, wanted scope, fixedNow *time.Time) {
	r.loadProjects(b, projects, fixedNow)
	r.loadLeases(b, wanted.locks.rows)
	loadLines(b, wanted.lines.rows, r.lines)
	r.loadCallers(b, wanted.callers)
	r.loadDays(b, wanted.days)
	r.loadWindows(b, wanted.windows)
}

// loadProjects queues the statement that reads the clock and the projects. Projects that the transaction hasn't locked
// are ignored.
func (r *records) loadProjects(b *pgx.Batch, ids array, fixedNow *time.Time) {
	var id uuid.UUID
	var p project
	locks := &p.windows[ratelimit.Locks]
	requests := &p.windows[ratelimit.Requests]

	// The order must match the columns of selectProjects.
	targets := []any{
		intoUTC{&r.now}, &r.waited, intoUUID(&id), &p.lastFencingToken, &p.leases,
		intoUTC{&locks.Start}, &locks.Count, &locks.Reserve, intoUTC{&requests.Start}, &requests.Count, &requests.Callers,
	}

	eachRow(b.Queue(selectProjects, fixedNow, lockcore.Grace, ids), targets, func() {
		if locked := r.projects[id]; locked != nil {
			*locked = p
		}
	})
}

const leaseColumns = `project, key, owner, fencing_token, expires_at, acquired_at, holder, awaited`

// eachLease calls do for each row of a query that selects leaseColumns.
func eachLease(query *pgx.QueuedQuery, do func(backend.LockID, lease)) {
	var lock backend.LockID
	var l lease
	eachRow(query, []any{
		intoUUID(&lock.Project), &lock.Key, intoUUID(&l.Owner), &l.FencingToken, intoUTC{&l.ExpiresAt}, intoUTC{&l.AcquiredAt}, &l.Holder, &l.awaited,
	}, func() { do(lock, l) })
}

// In these queries, LIMIT 1 makes the server look up each wanted row by its key. Without it, the server could choose a
// join that reads the whole table.
const (
	selectLeases = `SELECT ` + leaseColumns + ` FROM unnest($1::uuid[], $2::text[]) wanted(p, k),
		LATERAL (SELECT * FROM gateway_locks.leases WHERE project = p AND key = k LIMIT 1) found`
	selectCallers = `SELECT project, caller, requests_window, requests_count FROM unnest($1::uuid[], $2::uuid[]) wanted(p, c),
		LATERAL (SELECT * FROM gateway_locks.callers WHERE project = p AND caller = c LIMIT 1) found`
)

func (r *records) loadLeases(b *pgx.Batch, locks columns) {
	eachLease(locks.queue(b, selectLeases), r.leases.load)
}

func (r *records) loadCallers(b *pgx.Batch, callers columns) {
	var id callerID
	var w ratelimit.Window
	targets := []any{intoUUID(&id.project), intoUUID(&id.caller), intoUTC{&w.Start}, &w.Count}
	eachRow(callers.queue(b, selectCallers), targets, func() { r.callers.load(id, w) })
}
