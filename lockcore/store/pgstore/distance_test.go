package pgstore

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// distantRoundTrip is a round-trip time long enough for a server to count as distant.
const distantRoundTrip = 30 * time.Millisecond

func startDistant(t *testing.T, db pgtest.Database) gateway {
	return start(t, db.URLAt(relay.Distant(t, db.Addr, distantRoundTrip)))
}

func lockRow(t *testing.T, db pgtest.Database, project uuid.UUID) (end func()) {
	return leaveOpen(t, db, fmt.Sprintf("SELECT FROM projects WHERE id = '%s' FOR UPDATE", project))
}

func newCall(project uuid.UUID) *batcher.Call {
	return &batcher.Call{Charge: ratelimit.Charge{Project: project}, Command: acquire(uuid.NewString(), me)}
}

// longRowWait is a query that finds sessions that have waited for a row lock much longer than the fast lane would.
const longRowWait = `SELECT FROM pg_stat_activity
	WHERE datname = current_database() AND wait_event = 'transactionid' AND clock_timestamp() > xact_start + '500 ms'`

func testNearGatewayWaitsForDistantOne(t *testing.T, db pgtest.Database) {
	g, project := start(t, db.URL()), uuid.New()
	g.fill(project, 1)
	end := lockRow(t, db, project) // hold the row as a very distant gateway would

	granted := g.later(project, acquire("key", me))
	db.Until(t, longRowWait)

	// That wait doesn't delay another project, even one that was blocked a moment ago.
	bystander := uuid.New()
	g.blocked.Add(bystander, struct{}{})
	g.want(lockcore.Granted, bystander, acquire("key", me))
	db.Until(t, longRowWait)

	end()
	must(t, <-granted)
	if g.lastContendedCommit.Load() == nil {
		t.Error("the store didn't record that a transaction committed after a long wait")
	}
}

func testSessionIsWaitedForOnlyOnce(t *testing.T, db pgtest.Database) {
	g := start(t, db.URL())
	first, second := uuid.New(), uuid.New()
	g.fill(first, 1)
	g.fill(second, 1)
	end := leaveOpen(t, db, "UPDATE projects SET leases = leases")

	// Pretend that the open session has blocked one project for all of maxContendedWait.
	ctx, cancel := context.WithTimeout(t.Context(), g.timeout) // every transaction needs a deadline
	defer cancel()
	g.decideUnblocked(ctx, []*batcher.Call{newCall(first)})
	for _, id := range g.blockers.firstSeen.Keys() {
		g.blockers.firstSeen.Add(id, time.Now().Add(-g.maxContendedWait()))
	}

	// Requests blocked by that session no longer use the contended lane, even in another project.
	granted := g.later(second, acquire("key", me))
	testkit.Eventually(t, "the request is retried in the slow lane", func() bool { return g.slow.Stats().Batches > 1 })
	end()
	must(t, <-granted)
	if batches := g.contended.Stats().Batches; batches > 0 {
		t.Errorf("the contended lane has run %d batches, want none", batches)
	}

	// The slow lane prefers any project that this session isn't blocking.
	busy := &batcher.Call{Charge: ratelimit.Charge{Project: uuid.New()}, Err: errBlocked}
	calls := []*batcher.Call{{Charge: ratelimit.Charge{Project: second}, Err: errBlocked}, busy}
	for range 20 {
		if g.oneBlockedProject(calls)[0] != busy {
			t.Fatal("the slow lane waits for the session, want it to wait for the other project")
		}
	}
}

func TestGate_AdmitsOneProjectAtATime(t *testing.T) {
	var g gate
	first, second := uuid.New(), uuid.New()
	want := func(project uuid.UUID, admitted bool, when string) {
		t.Helper()
		if got := g.enter(project); got != admitted {
			t.Fatalf("%s: got admitted=%t, want %t", when, got, admitted)
		}
	}

	want(first, true, "at first")
	want(first, true, "while its own project waits")
	want(second, false, "while another project waits")
	g.leave()
	want(first, false, "after its project's time is up")
	g.leave()
	want(second, true, "after all have left")
}

// A failure that isn't isolated would open the circuit breaker, and so fail the requests of all projects.
func testContentionIsNotAnOutage(t *testing.T, db pgtest.Database) {
	proxy := redistest.StartProxy(t, db.Addr)
	g := start(t, db.URLAt(proxy.Addr))
	defer proxy.Stop()
	g.untilReady()
	proxy.MoveTo(db.Addr) // the fast lane's connection stops responding

	for _, hasCommitted := range []bool{false, true} {
		if hasCommitted {
			g.lastContendedCommit.Store(new(time.Now().Add(time.Hour)))
		}
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		_, err := g.Decide(ctx, ratelimit.Charge{Project: uuid.New()}, acquire("key", me))
		pingErr := g.Ping(ctx)
		cancel()

		blamesGateways := errors.Is(err, store.ErrIsolated) && strings.Contains(err.Error(), "docs/regions.md")
		if blamesGateways != hasCommitted || (pingErr == nil) != hasCommitted {
			t.Errorf("another transaction committed: %t; Decide returned %v and Ping %v; want ErrIsolated and nil if and only if one did", hasCommitted, err, pingErr)
		}
	}
}

func testDistantBatchDoesntGrow(t *testing.T, db pgtest.Database) {
	g := startDistant(t, db)
	db.Exec(t, slowLocking)

	g.run([]*batcher.Call{newCall(uuid.New())}, func(func(*batcher.Call) bool) []*batcher.Call {
		t.Error("the batch asked for more calls, which would keep its rows locked for another round trip")
		return nil
	})
}

func testProbeRows(t *testing.T, db pgtest.Database) {
	var g gateway
	for range 4 {
		g = start(t, db.URL())
		must(t, errors.Join(g.Ping(t.Context()), g.Ping(t.Context())))
	}

	// Two gateways may pick the same row by chance.
	if rows := number(t, db, "SELECT count(*) FROM gateway_locks.projects"); rows < 2 || rows > 4 {
		t.Errorf("four gateways have probed with %d rows, want one each", rows)
	}
	wantRows(t, db, "leases", 0)
	if projects, err := g.Projects(t.Context()); len(projects) > 0 || err != nil {
		t.Errorf("Projects: got %v, %v; want none", projects, err)
	}
}

func TestProbeProject_ComesFromReservedSet(t *testing.T) {
	used := map[uuid.UUID]bool{}
	for number := range uint32(1 << 17) {
		used[probeProject(number)] = true
	}

	for project := range used {
		if !store.IsProbe(project) {
			t.Errorf("%s isn't reserved for probes", project)
		}
	}
	if len(used) != probeProjects {
		t.Errorf("probes use %d projects, want %d", len(used), probeProjects)
	}
}

func testDistantProbe(t *testing.T, db pgtest.Database) {
	g := startDistant(t, db)
	must(t, g.Ping(t.Context()))
	db.Until(t, "SELECT WHERE NOT EXISTS (SELECT FROM gateway_locks.leases)")

	// A probe of a distant server releases its lease in the background. If the release fails, a later probe reports it.
	db.Exec(t, "REVOKE DELETE ON gateway_locks.leases FROM gateway")
	must(t, g.Ping(t.Context()))
	testkit.Eventually(t, "a probe reports the refused release", func() bool {
		return strings.Contains(fmt.Sprint(g.Ping(t.Context())), "missing a privilege")
	})
	db.Exec(t, "GRANT DELETE ON gateway_locks.leases TO gateway")
	g.untilReady()

	// Leftover probe leases must not hide a full disk. This trigger rejects only new rows.
	db.Exec(t, `CREATE FUNCTION public.no_room() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
		CREATE TRIGGER no_room AFTER INSERT ON gateway_locks.leases FOR EACH ROW EXECUTE FUNCTION public.no_room()`)
	wantError(t, g.Ping(t.Context()), store.ErrFull, "disk is full")
}

func testTooDistant(t *testing.T, db pgtest.Database) {
	url := db.URLAt(relay.Distant(t, db.Addr, distantRoundTrip)) + "&connect_timeout=60"
	g := startWith(t, Config{URL: url}, 2*distantRoundTrip)
	ctx, cancel := context.WithTimeout(t.Context(), g.timeout)
	defer cancel()

	err := g.Ping(ctx)
	if text := fmt.Sprint(err); !strings.Contains(text, "set GATEWAY_STORE_TIMEOUT to at least") || strings.Contains(text, "locked table") {
		t.Errorf("a ping got %q, want it to name only the distance and the timeout", text)
	}
}

func TestRowFailures_AreReportedOnlyWhileSustained(t *testing.T) {
	began := time.Now()
	at := func(second int) time.Time { return began.Add(time.Duration(second) * time.Second) }

	for name, c := range map[string]struct {
		failures []int // times of the failures, in seconds
		asked    int
		want     bool
	}{
		"a short burst":                  {[]int{0, 1, 2, 3, 4, 5, 19}, 19, false},
		"too few":                        {[]int{0, 10, 20, 30}, 30, false},
		"a series":                       {[]int{0, 5, 10, 15, 20}, 20, true},
		"rare requests":                  {[]int{0, 60, 120, 180, 240}, 300, true},
		"a series that has ended":        {[]int{0, 5, 10, 15, 20}, 81, false},
		"a new series that is too short": {[]int{0, 5, 10, 15, 20, 81}, 81, false},
	} {
		f, project := newRowFailures(), uuid.New()
		for _, second := range c.failures {
			f.add(project, health.RowBusy, at(second))
		}

		got := f.problems(at(c.asked))
		if isReported := len(got) == 1 && strings.Contains(got[0].Details, project.String()); isReported != c.want {
			t.Errorf("%s: the problems are %v, want one: %t", name, got, c.want)
		}
	}
}

func TestRowFailures_ReportOneProblemPerCause(t *testing.T) {
	s := &pgStore{failures: newRowFailures()}
	fail := func(project uuid.UUID, command lockcore.Command, by blocker) {
		s.failures.add(project, health.RowBusy, time.Now().Add(-minSeriesDuration))
		for range minFailures {
			_ = s.failOnRow(project, command, by, errBlocked)
		}
	}
	for range maxListedProjects + 2 {
		fail(uuid.New(), acquire("key", me), blocker{isSession: true})
	}
	busy := uuid.New()
	fail(busy, acquire("key", me), blocker{})
	fail(uuid.New(), lockcore.Command{}, blocker{}) // forwarded requests don't count

	details := map[*health.Kind]string{}
	for _, problem := range s.Problems() {
		details[problem.Kind()] += problem.Details
	}
	namesOnlyBusy := details[health.RowBusy] == describeProjects([]string{busy.String()})
	if !namesOnlyBusy || !strings.HasSuffix(details[health.RowLocked], "and 2 more") {
		t.Errorf("the problems are %v, want one about %s, and one about five other projects", s.Problems(), busy)
	}
}
