package pgstore

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

const optOut = "GATEWAY_POSTGRES_REQUIRE_STANDBY=false"

func startAsyncStandby(t *testing.T, primary *pgtest.Server) *pgtest.Server {
	standby := primary.StartStandby(t)
	primary.WaitForStandby(t, false)
	return standby
}

// wantRefusal checks that the gateway refuses acquires and reports that as its only problem.
func (g gateway) wantRefusal(when string) {
	g.t.Helper()
	_, err := g.decide(uuid.New(), acquire("key", me))
	if refusal, _ := errors.AsType[store.Refusal](err); !strings.Contains(string(refusal), optOut) {
		g.t.Errorf("acquire %s: got the error %v, want a refusal that names %s", when, err, optOut)
	}
	if got := g.Problems(); len(got) != 1 || got[0].Kind() != health.StandbyAsynchronous {
		g.t.Errorf("problems %s: got %v, want only %s", when, got, health.StandbyAsynchronous.Code)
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
	standby := startAsyncStandby(t, primary)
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

	standby.Kill()
	primary.Until(t, "SELECT WHERE NOT EXISTS (SELECT FROM pg_stat_replication)")
	g.wantRefusal("while the standby is cut off")

	standby.Restart(t)
	primary.WaitForStandby(t, true)
	g.wantAllWell("once the standby is synchronous")

	primary.WaitForStandby(t, false)
	must(t, g.Ping(t.Context()))
	g.wantRefusal("once the standby is asynchronous again")

	standby.Kill()
	primary.Until(t, "SELECT WHERE NOT EXISTS (SELECT FROM pg_stat_replication)")
	g.wantAllWell("once the formerly synchronous standby is gone")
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
	primary := pgtest.Start(t, "wal_level=logical")
	primary.StartSubscriber(t)
	primary.StartBackup(t)
	primary.Until(t, "SELECT FROM pg_stat_replication HAVING count(*) = 2")

	start(t, primary.URL()).wantAllWell("alongside a logical subscriber and pg_receivewal")
}

func TestStandbyGuard_ServesIfReplicationIsHidden(t *testing.T) {
	t.Parallel()
	primary := pgtest.Start(t)
	primary.Exec(t, "REVOKE SELECT ON pg_stat_replication FROM PUBLIC")

	start(t, primary.URL()).wantAllWell("without access to pg_stat_replication")
}
