package pgstore

import (
	"errors"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/pgstore/internal/postgres"
	"github.com/project-locks/gateway/ratelimit"
)

func number(t *testing.T, db pgtest.Database, query string) (n int) {
	t.Helper()
	conn := db.Connect(t)
	must(t, errors.Join(conn.QueryRow(t.Context(), query).Scan(&n), conn.Close(t.Context())))
	return n
}

func wantRows(t *testing.T, db pgtest.Database, from string, want int) {
	t.Helper()
	if got := number(t, db, "SELECT count(*) FROM gateway_locks."+from); got != want {
		t.Errorf("%s: %d rows, want %d", from, got, want)
	}
}

func testClockGoesBack(t *testing.T, db pgtest.Database) {
	g, project := start(t, db.URL()), uuid.New()
	for _, step := range []struct{ hour, leases int64 }{{0, 1}, {2, 1}, {0, 3}, {2, 2}, {4, 1}} {
		g.setNow(locktest.T.Add(time.Duration(step.hour) * time.Hour))
		if got := g.want(lockcore.Granted, project, acquire(uuid.NewString(), me)); got.Leases != step.leases {
			t.Errorf("acquire after moving the clock: got %d leases, want %+v", got.Leases, step)
		}
	}
}

func testPurge(t *testing.T, db pgtest.Database) {
	g, project := start(t, db.URL()), uuid.New()
	forward := func() {
		charge := ratelimit.Charge{Project: uuid.New(), Counter: ratelimit.Requests, Caller: uuid.New(), CallerLimit: 1}
		_, err := g.Decide(t.Context(), charge, lockcore.Command{})
		must(t, err)
	}
	g.setNow(locktest.T)
	g.fill(project, purgeRows+1)
	forward()
	g.setNow(locktest.T.Add(time.Millisecond))
	g.want(lockcore.Granted, project, acquire("remembered", me))

	g.setNow(locktest.T.Add(time.Hour + purgeAge))
	forward()
	must(t, g.purge(t.Context()))
	wantRows(t, db, "leases", 1)
	wantRows(t, db, "callers", 1)
	wantRows(t, db, "projects", 2)
	if got := g.want(lockcore.TakenOver, project, acquire("remembered", other)); got.Leases != 1 {
		t.Errorf("%d leases after the purge, want 1", got.Leases)
	}
}

func testQueryPlans(t *testing.T, db pgtest.Database) {
	g, project := start(t, db.URL()), uuid.New()
	use := func() {
		g.want(lockcore.Granted, project, acquire("key", me))
		g.want(lockcore.NoResult, project, lockcore.Command{Op: lockcore.List, After: "5", Limit: 2})
		g.want(lockcore.Released, project, release("key", me))
		must(t, g.purge(t.Context()))
	}
	db.Exec(t, "VACUUM ANALYZE gateway_locks.leases, gateway_locks.projects")
	use()
	g.fill(project, 500)
	use()
	must(t, g.Close()) // sessions report their statistics when they end
	db.Until(t, "SELECT WHERE NOT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND usename = 'gateway')")
	read := number(t, db, "SELECT seq_tup_read + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE relid = t.relid) FROM pg_stat_user_tables t WHERE relname = 'leases'")
	if read == 0 || read > 50 {
		t.Errorf("the server has read %d leases, want a few", read)
	}
}

func testNewerSchema(t *testing.T, db pgtest.Database) {
	running := start(t, db.URL())
	db.Exec(t, "INSERT INTO gateway_locks.migrations VALUES (999)")
	wantError(t, running.Ping(t.Context()), store.ErrNotApplied, "version 999")
	if _, err := At(Config{URL: db.URL()})(store.Options{Timeout: time.Minute}); !errors.Is(err, postgres.ErrNewerSchema) {
		t.Errorf("opening a store on a newer schema: got %v, want ErrNewerSchema", err)
	}
}

// pg_restore --clean drops only the tables that the dump has. An older dump therefore leaves newer tables in place, but
// removes the record of their creation.
func TestTables_SurviveTheRestoreOfAnOlderDump(t *testing.T) {
	t.Parallel()
	db := pgtest.Start(t)
	must(t, start(t, db.URL()).Close())
	db.Exec(t, "DELETE FROM gateway_locks.additions")

	start(t, db.URL()).want(lockcore.Granted, uuid.New(), acquire("key", me))
}

// Without a replica identity, a publication of all tables makes every UPDATE and DELETE fail.
func TestTables_HaveAReplicaIdentity(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t)
	history, err := start(t, server.URL()).OpenHistory(audit.Retention{})
	must(t, err)
	must(t, errors.Join(history.Append(t.Context(), nil), history.Close()))
	var without []string
	must(t, server.Connect(t).QueryRow(t.Context(), `SELECT ARRAY(SELECT oid::regclass::text FROM pg_class
		WHERE relnamespace IN ('gateway_locks'::regnamespace, 'gateway_audit'::regnamespace) AND relkind = 'r'
		AND relreplident <> 'f' AND pg_get_replica_identity_index(oid) IS NULL)`).Scan(&without))
	if len(without) > 0 {
		t.Errorf("give these tables a primary key: %v", without)
	}
}

// An open snapshot keeps old row versions alive. Requests must still work, and the space must be reused afterwards.
func TestVacuum_CatchesUpAfterAnOpenSnapshot(t *testing.T) {
	t.Parallel()
	server := pgtest.Start(t, "autovacuum=off") // not shared: transactions in other databases also keep old rows alive
	g, project := start(t, server.URL()), uuid.New()
	churn := func(rounds int) (size int) {
		for range rounds {
			g.fill(project, 200)
			_, err := g.FreeAll(t.Context(), project)
			must(t, err)
		}
		server.Exec(t, "VACUUM gateway_locks.leases")
		return number(t, server.Database, "SELECT pg_relation_size('gateway_locks.leases')")
	}
	report, err := server.Connect(t).BeginTx(t.Context(), pgx.TxOptions{BeginQuery: "BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE gateway_locks.leases"})
	must(t, err)
	first, during := churn(1), churn(2)
	must(t, report.Rollback(t.Context()))
	churn(0)
	if after := churn(2); during <= first || after > during {
		t.Errorf("the table had %d bytes, then %d with the snapshot, and %d after it; want growth only during the snapshot", first, during, after)
	}
}
