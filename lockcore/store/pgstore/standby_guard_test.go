package pgstore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

const optOut = "GATEWAY_POSTGRES_REQUIRE_STANDBY=false"

func startAsyncStandby(t *testing.T, primary *pgtest.Server) {
	primary.StartStandby(t)
	primary.WaitForStandby(t, false)
}

// replicateAs opens a physical replication connection, as standbys and backup tools do.
func replicateAs(t *testing.T, primary *pgtest.Server, name string) (disconnect func()) {
	t.Helper()
	config := primary.Connect(t).Config().Config
	config.RuntimeParams = map[string]string{"replication": "true", "application_name": name}
	conn, err := pgconn.ConnectConfig(t.Context(), &config)
	must(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })

	return func() {
		must(t, conn.Close(t.Context()))
		primary.Until(t, "SELECT WHERE NOT EXISTS (SELECT FROM pg_stat_replication WHERE application_name = '"+name+"')")
	}
}

// wantRefusal checks that the gateway refuses acquires because of the standby named "standby", and reports that as its
// only problem.
func (g gateway) wantRefusal(when string) {
	g.t.Helper()
	_, err := g.decide(uuid.New(), acquire("key", me))
	if refusal, _ := errors.AsType[store.Refusal](err); !strings.Contains(string(refusal), optOut) || !strings.Contains(string(refusal), `"standby"`) {
		g.t.Errorf("acquire %s: got the error %v, want a refusal that names the standby and %s", when, err, optOut)
	}
	if got := g.Problems(); len(got) != 1 || got[0].Kind() != health.StandbyAsynchronous || !strings.Contains(fmt.Sprint(got), `"standby"`) {
		g.t.Errorf("problems %s: got %v, want only %s, with the standby's name", when, got, health.StandbyAsynchronous.Code)
	}
}

// wantOnlyWarning checks that the gateway grants locks and has no problem, but a warning that contains text.
func (g gateway) wantOnlyWarning(when, text string) {
	g.t.Helper()
	if got, err := g.decide(uuid.New(), acquire("key", me)); err != nil || got.Verdict != lockcore.Granted {
		g.t.Errorf("acquire %s: got %v and the error %v, want a grant", when, got.Verdict, err)
	}
	if problems, warnings := g.Problems(), g.Warnings(); len(problems) > 0 || !strings.Contains(strings.Join(warnings, ""), text) {
		g.t.Errorf("%s: got the problems %v and the warnings %q, want only a warning with %q", when, problems, warnings, text)
	}
}

// wantAllWell checks that the gateway grants locks and reports nothing.
func (g gateway) wantAllWell(when string) {
	g.t.Helper()
	if got, err := g.decide(uuid.New(), acquire("key", me)); err != nil || got.Verdict != lockcore.Granted {
		g.t.Errorf("acquire %s: got %v and the error %v, want a grant", when, got.Verdict, err)
	}
	if problems, warnings := g.Problems(), g.Warnings(); len(problems)+len(warnings) > 0 {
		g.t.Errorf("%s: got the problems %v and the warnings %q, want none", when, problems, warnings)
	}
}

func TestStandbyGuard_RefusesOnlyAcquiresUntilAStandbyIsSynchronous(t *testing.T) {
	t.Parallel()
	primary, project := pgtest.Start(t), uuid.New()
	startAsyncStandby(t, primary)
	optedOut := startWith(t, Config{URL: primary.URL(), NoStandbyCheck: true}, time.Minute)
	optedOut.wantAllWell("with NoStandbyCheck")
	optedOut.want(lockcore.Granted, project, acquire("held", me))

	g := start(t, primary.URL())
	g.wantRefusal("alongside an asynchronous standby")
	must(t, g.Ping(t.Context()))
	g.want(lockcore.Extended, project, lockcore.Command{Op: lockcore.Renew, Key: "held", Owner: me, TTL: time.Hour})
	g.want(lockcore.Released, project, release("held", me))
	if lines, err := g.Durability(t.Context()); !strings.Contains(strings.Join(lines, "\n"), "warning: acquires get 503") {
		t.Errorf("durability: got %q and the error %v, want a warning about acquires", lines, err)
	}

	primary.WaitForStandby(t, true)
	g.wantAllWell("once the standby is synchronous")
}

func TestStandbyGuard_RefusesOnlyWhileTheStandbyIsConnected(t *testing.T) {
	t.Parallel()
	primary := pgtest.Start(t)
	disconnect := replicateAs(t, primary, "standby")
	g := start(t, primary.URL())
	g.wantRefusal("alongside an asynchronous standby")

	disconnect()
	g.wantOnlyWarning("while the standby is gone", "503 if it returns")

	replicateAs(t, primary, "standby")
	testkit.Eventually(t, "the last check is outdated", func() bool { return !g.guard.lastCheck.IsWithin(returnInterval) })
	g.wantRefusal("once the standby is back")
}

// PostgreSQL lists a standby that has vanished until wal_sender_timeout has passed.
func TestStandbyGuard_OnlyWarnsIfTheStandbysNameIsCleared(t *testing.T) {
	t.Parallel()
	primary := pgtest.Start(t)
	primary.StartStandby(t)
	g := start(t, primary.URL())
	g.wantAllWell("with a synchronous standby")

	primary.WaitForStandby(t, false)
	must(t, g.Ping(t.Context()))
	g.wantOnlyWarning("after the name was cleared", "next start, acquires will get 503")
}

func TestStandbyGuard_RefusesOnANewPrimaryWithAnAsynchronousStandby(t *testing.T) {
	t.Parallel()
	former := pgtest.Start(t)
	promoted := former.StartStandby(t)
	g := start(t, former.URLAt(former.Addr, promoted.Addr))
	g.wantAllWell("with a synchronous standby")

	replicateAs(t, promoted, "standby")
	former.Kill()
	promoted.Promote(t)
	g.untilReady()
	testkit.Eventually(t, "a check reaches the new primary", func() bool { return g.checkReplication(t.Context(), g.maintenancePool) == nil })
	g.wantRefusal("after the failover")
}

func TestStandbyGuard_ChecksAServerThatWasDownAtStartup(t *testing.T) {
	t.Parallel()
	primary := pgtest.Start(t)
	startAsyncStandby(t, primary)
	primary.Exec(t, "ALTER USER gateway NOLOGIN")
	g := start(t, primary.URL())

	primary.Exec(t, "ALTER USER gateway LOGIN")
	g.wantRefusal("as the first request after the outage")
}

func TestStandbyGuard_OnlyWarnsAboutALaterStandby(t *testing.T) {
	t.Parallel()
	primary := pgtest.Start(t)
	g := start(t, primary.URL())
	startAsyncStandby(t, primary)

	testkit.Eventually(t, "a warning says what the next start will do", func() bool {
		return strings.Contains(strings.Join(g.Warnings(), ""), "next start, acquires will get 503")
	})
	g.want(lockcore.Granted, uuid.New(), acquire("key", me))
	start(t, primary.URL()).wantRefusal("after the next start")
}

func TestStandbyGuard_IgnoresSubscribersAndBackups(t *testing.T) {
	t.Parallel()
	primary := pgtest.Start(t, "wal_level=logical", "max_wal_senders=20")
	primary.StartSubscriber(t)
	primary.StartBackup(t)
	primary.Until(t, "SELECT FROM pg_stat_replication HAVING count(*) = 2")

	for _, name := range []string{
		"pg_basebackup", "pg_receivewal_s3", "barman_receive_wal", "barman_receive_wal-db1", "pg_probackup", "pg_probackup-17",
		"pgmoneta", "wal-g", "pghoard", "",
	} {
		replicateAs(t, primary, name)
	}
	start(t, primary.URL()).wantAllWell("alongside a logical subscriber and backup tools")

	// PostgreSQL's default name for a standby, and names that only resemble a backup tool's.
	for _, name := range []string{"walreceiver", "pgmoneta_replica", "from-wal-g"} {
		disconnect := replicateAs(t, primary, name)
		if _, err := start(t, primary.URL()).decide(uuid.New(), acquire("key", me)); !strings.Contains(fmt.Sprint(err), `("`+name+`" in pg_stat_replication)`) {
			t.Errorf("acquire alongside %s: got the error %v, want a refusal that names only that connection", name, err)
		}
		disconnect()
	}
}

func TestStandbyGuard_ServesIfReplicationIsHidden(t *testing.T) {
	t.Parallel()
	primary := pgtest.Start(t)
	primary.Exec(t, "REVOKE SELECT ON pg_stat_replication FROM PUBLIC")

	start(t, primary.URL()).wantAllWell("without access to pg_stat_replication")
}
