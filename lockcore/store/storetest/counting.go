package storetest

import (
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// RunCounting tests per-caller daily limits and counting requests in advance. For a store.LimitKeeper, it also tests
// Charge.Limits.
//
// Each test calls open, which must return one Harness per simulated gateway, all backed by the same data. If the store
// can't be shared, open returns a single Harness.
func RunCounting(t *testing.T, open func(t *testing.T) []Harness) {
	for name, run := range map[string]func(*testing.T, *gateways){
		"a caller's day":                  testDay,
		"a caller's day around midnight":  testParallelDays,
		"a day has only so many callers":  testDayCallers,
		"a block is counted and returned": testBlock,
	} {
		t.Run(name, func(t *testing.T) { run(t, newGateways(t, open(t))) })
	}

	for name, run := range limitTests {
		t.Run(name, func(t *testing.T) {
			all := open(t)
			if keeper, ok := store.As[store.LimitKeeper](all[0].Store); !ok || !keeper.KeepsLimits() {
				skipIfCustom(t, all[0].Store, "the store isn't a store.LimitKeeper")
			}
			run(t, newGateways(t, all))
		})
	}
}

// skipIfCustom ends the test because s lacks the feature under test. It skips the test for a custom store, which may
// omit features, and fails it for a store in this module, which must have them all.
func skipIfCustom(t *testing.T, s store.Store, reason string) {
	t.Helper()
	typ := reflect.TypeOf(s)
	if typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}

	if strings.HasPrefix(typ.PkgPath(), reflect.TypeFor[store.Store]().PkgPath()+"/") {
		t.Fatalf("%T: %s, but every built-in store must support this feature", s, reason)
	}
	t.Skip(reason)
}

// midnight is the start of the first UTC day after T.
var midnight = time.Date(locktest.T.Year(), locktest.T.Month(), locktest.T.Day()+1, 0, 0, 0, 0, time.UTC)

// gateways simulates several gateways that take turns counting one project's forwarded requests.
type gateways struct {
	drivers []*driver
	project uuid.UUID
	calls   atomic.Int64
}

func newGateways(t *testing.T, all []Harness) *gateways {
	g := &gateways{project: uuid.New()}
	for _, h := range all {
		g.drivers = append(g.drivers, &driver{Harness: h, t: t})
	}
	return g
}

func (g *gateways) setNow(now time.Time) {
	for _, d := range g.drivers {
		d.SetNow(now)
	}
}

func (g *gateways) count(charge ratelimit.Charge) ratelimit.Result {
	charge.Project = g.project
	charge.Counter = ratelimit.Requests
	next := g.drivers[int(g.calls.Add(1))%len(g.drivers)]
	return next.run(charge, lockcore.Command{}).Quota
}

func testDay(t *testing.T, g *gateways) {
	type perQuota struct{ project, minute, day int64 }
	const lastMoment = 24*time.Hour - time.Microsecond
	for _, c := range []struct {
		name     string
		at       time.Duration // time since midnight
		caller   uuid.UUID
		limits   perQuota
		admitted bool
		used     perQuota
	}{
		{"first request", 0, locktest.Me, perQuota{3, 2, 3}, true, perQuota{1, 1, 1}},
		{"last request of the caller's minute", 0, locktest.Me, perQuota{3, 2, 3}, true, perQuota{2, 2, 2}},
		{"over the caller's minute, which costs the day nothing", 0, locktest.Me, perQuota{3, 2, 3}, false, perQuota{2, 2, 2}},
		{"another caller", 0, locktest.Other, perQuota{3, 2, 3}, true, perQuota{3, 1, 1}},
		{"over the project's minute, which costs the day nothing", 0, locktest.Other, perQuota{3, 2, 3}, false, perQuota{3, 1, 1}},
		{"last request of the day, an hour later", time.Hour, locktest.Me, perQuota{3, 2, 3}, true, perQuota{1, 1, 3}},
		{"over the day, which costs the minutes nothing", time.Hour, locktest.Me, perQuota{3, 2, 3}, false, perQuota{1, 1, 3}},
		{"without a limit per day", time.Hour, locktest.Me, perQuota{3, 2, 0}, true, perQuota{2, 2, 0}},
		{"day's limit raised", 2 * time.Hour, locktest.Me, perQuota{3, 2, 4}, true, perQuota{1, 1, 4}},
		{"day's limit lowered", 2 * time.Hour, locktest.Me, perQuota{3, 2, 1}, false, perQuota{1, 1, 4}},
		{"no other limit", 3 * time.Hour, locktest.Other, perQuota{0, 0, 2}, true, perQuota{0, 0, 2}},
		{"no other limit, over the day", 3 * time.Hour, locktest.Other, perQuota{0, 0, 2}, false, perQuota{0, 0, 2}},
		{"last microsecond of the day", lastMoment, locktest.Me, perQuota{3, 2, 4}, false, perQuota{0, 0, 4}},
		{"midnight", 24 * time.Hour, locktest.Me, perQuota{3, 2, 4}, true, perQuota{1, 1, 1}},
		{"midnight, another caller", 24 * time.Hour, locktest.Other, perQuota{3, 0, 2}, true, perQuota{2, 0, 1}},
		{"a week later", 7 * 24 * time.Hour, locktest.Me, perQuota{3, 2, 4}, true, perQuota{1, 1, 1}},
	} {
		now := midnight.Add(c.at)
		g.setNow(now)
		got := g.count(ratelimit.Charge{Limit: c.limits.project, Caller: c.caller, CallerLimit: c.limits.minute, CallerDayLimit: c.limits.day})

		want := ratelimit.NewResult(c.admitted, c.limits.project, c.used.project, now)
		want.CallerLimit = c.limits.minute
		want.CallerUsed = c.used.minute
		want.CallerDayLimit = c.limits.day
		want.CallerDayUsed = c.used.day
		if got != want {
			t.Fatalf("%s: %+v, want %+v", c.name, got, want)
		}
	}

	g.project = uuid.New()
	if !g.count(ratelimit.Charge{Caller: locktest.Me, CallerDayLimit: 1}).Admitted {
		t.Error("a caller's day was counted in another project")
	}
}

func testParallelDays(t *testing.T, g *gateways) {
	callers := [...]uuid.UUID{uuid.New(), uuid.New(), uuid.New()}
	for _, c := range []struct {
		at   time.Duration // time since midnight
		want int64         // requests admitted per caller
	}{
		{-time.Minute - time.Microsecond, 5},
		{-time.Microsecond, 2},
		{0, 5},
		{time.Minute, 2},
		{2 * time.Minute, 0},
	} {
		g.setNow(midnight.Add(c.at))
		var admitted [len(callers)]atomic.Int64
		parallel(60, func(i int) {
			caller := i % len(callers)
			if g.count(ratelimit.Charge{Limit: 100, Caller: callers[caller], CallerLimit: 5, CallerDayLimit: 7}).Admitted {
				admitted[caller].Add(1)
			}
		})

		for caller := range admitted {
			if got := admitted[caller].Load(); got != c.want {
				t.Errorf("%v after midnight, %d requests of caller %d were admitted, want %d", c.at, got, caller, c.want)
			}
		}
	}
}

func testDayCallers(t *testing.T, g *gateways) {
	countToday := func(caller uuid.UUID) int64 {
		got := g.count(ratelimit.Charge{Caller: caller, CallerDayLimit: 2})
		if !got.Admitted {
			t.Errorf("refused: %+v", got)
		}
		return got.CallerDayUsed
	}
	g.setNow(midnight)
	countToday(locktest.Me)

	const senders = 500
	var counted atomic.Int64
	parallel(senders, func(int) {
		for range ratelimit.MaxDayCallers/senders + 1 {
			counted.Add(countToday(uuid.New()))
		}
	})
	if got := 1 + counted.Load(); got != ratelimit.MaxDayCallers {
		t.Errorf("%d callers were counted, want %d", got, ratelimit.MaxDayCallers)
	}
	if known, further := countToday(locktest.Me), countToday(locktest.Other); known != 2 || further != 0 {
		t.Errorf("a known caller has the count %d and a further one %d, want 2 and 0", known, further)
	}

	g.setNow(midnight.Add(24 * time.Hour))
	if got := countToday(locktest.Other); got != 1 {
		t.Errorf("on the next day, a new caller has the count %d, want 1", got)
	}
}

// testBlock checks that the store saves the counter when a block of requests is counted in advance or refunded. The
// algorithm itself is covered by ratelimit/testdata/window.json.
func testBlock(t *testing.T, g *gateways) {
	const limit = 1_000_000
	g.setNow(locktest.T)
	for i, c := range []struct {
		charge      ratelimit.Charge
		used, ahead int64
	}{
		{ratelimit.Charge{Limit: limit, Ahead: 50}, 51, 50},
		{ratelimit.Charge{Limit: limit}, 52, 0},
		{ratelimit.Charge{Unused: 20, CountedIn: locktest.T}, 32, 0},
		{ratelimit.Charge{Unused: 20, CountedIn: locktest.T.Add(-ratelimit.Length)}, 32, 0},
		{ratelimit.Charge{Limit: limit}, 33, 0},
	} {
		if got := g.count(c.charge); !got.Admitted || got.Used != c.used || got.Ahead != c.ahead {
			t.Fatalf("request %d: %+v, want %d used, and %d of them ahead", i+1, got, c.used, c.ahead)
		}
	}
}
