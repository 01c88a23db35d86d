package pgstore

import (
	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/ratelimit"
)

// save queues the statements that write all changes.
func (r *records) save(b *pgx.Batch) {
	r.saveProjects(b)
	r.saveLeases(b)
	r.saveLines(b)
	r.saveCallers(b)
	r.saveDays(b)
	r.saveWindows(b)

	if r.released != nil {
		b.Queue(notifyReleased, r.released)
		b.Queue("SET LOCAL lock_timeout = 0") // commits with NOTIFY are serialized, and that wait must not time out
	}
	b.QueuedQueries = append(b.QueuedQueries, r.more.QueuedQueries...)
}

// upsertProjects updates rows that already exist. It's written as INSERT with ON CONFLICT because that always looks
// rows up by primary key, whereas an UPDATE with a join might not. The unnest calls are in the select list because they
// cost more in FROM, where PostgreSQL materializes each column first.
const upsertProjects = `INSERT INTO gateway_locks.projects (id, last_fencing_token, leases, counted_after,
		locks_window, locks_count, locks_reserve, requests_window, requests_count, requests_callers)
	SELECT unnest($1::uuid[]), unnest($2::bigint[]), unnest($3::bigint[]), unnest($4::timestamptz[]),
		unnest($5::timestamptz[]), unnest($6::bigint[]), unnest($7::bigint[]), unnest($8::timestamptz[]), unnest($9::bigint[]), unnest($10::bigint[])
	ON CONFLICT (id) DO UPDATE SET
		last_fencing_token = excluded.last_fencing_token, leases = excluded.leases, counted_after = excluded.counted_after,
		locks_window = excluded.locks_window, locks_count = excluded.locks_count, locks_reserve = excluded.locks_reserve,
		requests_window = excluded.requests_window, requests_count = excluded.requests_count, requests_callers = excluded.requests_callers`

// saveProjects queues the statement that writes every locked project's row, even if it is unchanged.
//
// The write forces the commit to wait for the standby, which PostgreSQL doesn't do for a transaction that wrote
// nothing. Even a read-only request needs that wait: it may have read a lease that isn't replicated yet, and it must
// not report a lease that a failover could lose. Once the standby has this commit, it has all earlier ones too.
func (r *records) saveProjects(b *pgx.Batch) {
	var rows columns
	for id, p := range r.projects {
		locks := p.windows[ratelimit.Locks]
		requests := p.windows[ratelimit.Requests]

		// The order must match the columns of upsertProjects. The fourth value is counted_after; p.leases is the number
		// of leases that expire after that time.
		rows.add(id, p.lastFencingToken, p.leases, r.now.Add(-lockcore.Grace),
			locks.Start, locks.Count, locks.Reserve, requests.Start, requests.Count, requests.Callers)
	}
	rows.queue(b, upsertProjects)
}

const upsertLeases = `INSERT INTO gateway_locks.leases (` + leaseColumns + `)
	SELECT unnest($1::uuid[]), unnest($2::text[]), unnest($3::uuid[]), unnest($4::bigint[]), unnest($5::timestamptz[]), unnest($6::timestamptz[]), unnest($7::text[]), unnest($8::bool[])
	ON CONFLICT (project, key) DO UPDATE SET
		owner = excluded.owner, fencing_token = excluded.fencing_token, expires_at = excluded.expires_at,
		acquired_at = excluded.acquired_at, holder = excluded.holder, awaited = excluded.awaited`

const deleteLeases = `DELETE FROM gateway_locks.leases WHERE ctid = ANY(ARRAY(
	SELECT (SELECT ctid FROM gateway_locks.leases WHERE project = p AND key = k) FROM unnest($1::uuid[], $2::text[]) ended(p, k)))`

// saveLeases queues the statements that write changed leases and delete released ones.
func (r *records) saveLeases(b *pgx.Batch) {
	var held, ended columns
	for lock, l := range r.leases.changed {
		if l == (lease{}) {
			ended.add(lock.Project, lock.Key)
		} else {
			held.add(lock.Project, lock.Key, l.Owner, l.FencingToken, l.ExpiresAt, l.AcquiredAt, l.Holder, l.awaited)
		}
	}

	held.queue(b, upsertLeases)
	ended.queue(b, deleteLeases)
}

const upsertCallers = `INSERT INTO gateway_locks.callers (project, caller, requests_window, requests_count)
	SELECT unnest($1::uuid[]), unnest($2::uuid[]), unnest($3::timestamptz[]), unnest($4::bigint[])
	ON CONFLICT (project, caller) DO UPDATE SET requests_window = excluded.requests_window, requests_count = excluded.requests_count`

func (r *records) saveCallers(b *pgx.Batch) {
	var rows columns
	for id, w := range r.callers.changed {
		rows.add(id.project, id.caller, w.Start, w.Count)
	}
	rows.queue(b, upsertCallers)
}
