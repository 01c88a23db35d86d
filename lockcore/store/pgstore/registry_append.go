package pgstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
)

// configureAppend makes a registry commit as durable as a lease commit, and has the server end the session if the
// gateway freezes while holding the lock. The settings are transaction-local, so they work behind a pooler.
const configureAppend = `SELECT set_config('synchronous_commit', 'on', true), set_config('client_min_messages', 'warning', true),
	set_config('idle_in_transaction_session_timeout', $1, true)`

// lockRegistry serializes appends. The primary key can't be relied on to reject conflicting appends, because it's
// missing while a backup is being restored. Locking a row also counts as a write, so the commit waits for the disk and
// the standby even if nothing is appended.
const lockRegistry = `SELECT FROM gateway_registry.migrations WHERE version = 1 FOR UPDATE`

const selectLastChange = `SELECT number, stamp FROM gateway_registry.changes ORDER BY number DESC LIMIT 1`

const insertChanges = `INSERT INTO gateway_registry.changes (number, stamp, time, request_id, made_by, project, key_id, state)
	SELECT * FROM unnest($1::bigint[], $2::uuid[], $3::timestamptz[], $4::text[], $5::text[], $6::uuid[], $7::text[], $8::json[])`

const (
	changesPerInsert = 10_000
	appendIdle       = 2 * time.Second        // how long the server waits for a gateway's second round trip
	idlePerChange    = 100 * time.Microsecond // extra time per change, to allow for encoding on the gateway
)

// Append implements changes.Storage. The first round trip takes the lock and checks the last change. The second one
// inserts and commits.
func (r *registryTable) Append(ctx context.Context, last changes.Position, added []changes.Change) error {
	if r.readOnly {
		return fmt.Errorf("%w: the registry was opened read-only", changes.ErrNotApplied)
	}
	if err := r.migrate(ctx, r.appending); err != nil {
		return fmt.Errorf("%w: %w", changes.ErrNotApplied, err)
	}

	mayBeStored := false
	err := r.appending.With(ctx, func(conn *pgx.Conn) (err error) {
		idle := appendIdle + time.Duration(len(added))*idlePerChange + postgres.RoundTrip(conn)
		if err := r.lockAt(ctx, conn, last, idle); err != nil {
			return err
		}
		mayBeStored, err = r.insert(ctx, conn, added)
		return err
	})

	switch {
	case err == nil, errors.Is(err, changes.ErrBehind):
		return err
	case mayBeStored && ctx.Err() != nil:
		return fmt.Errorf("the commit wasn't confirmed: %w; if the server is up, check pg_stat_replication for a missing synchronous standby", err)
	case mayBeStored:
		return fmt.Errorf("the commit wasn't confirmed: %w", err)
	}
	return fmt.Errorf("%w: %w", changes.ErrNotApplied, err)
}

// lockAt begins a transaction and locks the registry. It returns changes.ErrBehind unless last is the latest change in the table.
//
// Locking and reading must be separate statements. A single statement would take its snapshot before waiting for the
// lock, so it would miss changes committed during the wait.
func (r *registryTable) lockAt(ctx context.Context, conn *pgx.Conn, last changes.Position, idle time.Duration) error {
	var b pgx.Batch
	b.Queue("BEGIN ISOLATION LEVEL READ COMMITTED")
	b.Queue(configureAppend, milliseconds(idle))
	locked := false
	eachRow(b.Queue(lockRegistry), nil, func() { locked = true })
	r.checkVersion(&b)
	r.checkStandby(&b)

	var found changes.Position
	eachRow(b.Queue(selectLastChange), []any{&found.Number, intoUUID(&found.Stamp)}, func() {})

	switch err := postgres.Send(ctx, conn, &b); {
	case err != nil:
		return err
	case !locked:
		return errRestoring
	}
	return changes.CheckLast(last, found)
}

// insert inserts the changes and commits. On error, they may still have been stored, unless the server reported a rollback.
func (r *registryTable) insert(ctx context.Context, conn *pgx.Conn, added []changes.Change) (mayBeStored bool, err error) {
	var b pgx.Batch
	for chunk := range slices.Chunk(added, changesPerInsert) {
		var rows columns
		for _, c := range chunk {
			rows.add(c.Number, c.Stamp, c.Time, c.RequestID, c.By, c.Project, c.KeyID, string(c.State))
		}
		rows.queue(&b, insertChanges)
	}

	// reachedCommit is set if every statement before COMMIT succeeded.
	reachedCommit := false
	b.Queue("COMMIT").Fn = func(results pgx.BatchResults) error {
		reachedCommit = true
		_, err := results.Exec()
		return err
	}
	r.checkStandby(&b) // check again; see pgStore.recheckStandby

	err = postgres.Send(ctx, conn, &b)
	rolledBack := !reachedCommit && postgres.RolledBack(err)
	return !rolledBack, err
}

// checkStandby queues a statement that fails if a required standby is missing.
func (r *registryTable) checkStandby(b *pgx.Batch) {
	if !r.requireStandby {
		return
	}

	b.Queue("SELECT " + standbyNames).QueryRow(func(row pgx.Row) error {
		var names string
		if err := row.Scan(&names); err != nil {
			return err
		}
		if names == "" {
			return errNoStandby
		}
		return nil
	})
}
