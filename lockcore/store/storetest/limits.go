package storetest

import (
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/ratelimit"
)

// limitTests are the RunCounting tests for a store.LimitKeeper. They check that the Go and Lua versions agree.
var limitTests = map[string]func(*testing.T, *gateways){
	"a request counts in all of its windows or in none": testAllOrNone,
	"a caller and a route share a minute":               testCallerAndRoute,
	"windows admit no more in parallel":                 testParallelWindows,
	"a period has only so many callers":                 testPeriodCallers,
}

var someRoute = uuid.UUID{0x70}

func shared(most int64, period time.Duration) ratelimit.Limit {
	return ratelimit.Limit{Scope: ratelimit.Shared, Period: period, Max: most}
}

func perCaller(most int64, period time.Duration) ratelimit.Limit {
	return ratelimit.Limit{Scope: ratelimit.PerCaller, Period: period, Max: most}
}

func onRoute(limit ratelimit.Limit) ratelimit.Limit {
	limit.ID = someRoute
	return limit
}

func listedCounts(r ratelimit.Result) []int64 {
	counts := make([]int64, r.Counts.Len())
	for i := range counts {
		counts[i] = r.Counts.At(i)
	}
	return counts
}

func testAllOrNone(t *testing.T, g *gateways) {
	const long = 90 * time.Minute
	usual := ratelimit.NewLimits(shared(2, time.Second), perCaller(3, long), shared(5, long))
	raised := ratelimit.NewLimits(shared(6, long))
	ofRoute := ratelimit.NewLimits(onRoute(shared(9, long)), onRoute(perCaller(9, long)), perCaller(3, long))

	for _, c := range []struct {
		name     string
		at       time.Duration // time since midnight
		caller   uuid.UUID
		limits   ratelimit.Limits
		admitted bool
		used     []int64 // the project's per-minute count (limit 4), then one count per entry in limits
	}{
		{"first request", 0, locktest.Me, usual, true, []int64{1, 1, 1, 1}},
		{"last request of the second", 0, locktest.Me, usual, true, []int64{2, 2, 2, 2}},
		{"over the second, in its last microsecond", time.Second - time.Microsecond, locktest.Other, usual, false, []int64{2, 2, 0, 2}},
		{"the next second", time.Second, locktest.Me, usual, true, []int64{3, 1, 3, 3}},
		{"over the caller's window", time.Second, locktest.Me, usual, false, []int64{3, 1, 3, 3}},
		{"another caller", time.Second, locktest.Other, usual, true, []int64{4, 2, 1, 4}},
		{"over the project's minute", 2 * time.Second, locktest.Other, usual, false, []int64{4, 0, 1, 4}},
		{"last request of the long window", time.Hour, locktest.Other, usual, true, []int64{1, 1, 2, 5}},
		{"over the long window", long - time.Microsecond, locktest.Other, usual, false, []int64{0, 0, 2, 5}},
		{"a raised limit keeps its count", long - time.Microsecond, locktest.Other, raised, true, []int64{1, 6}},
		{"and so does a lowered one", long - time.Microsecond, locktest.Other, usual, false, []int64{1, 0, 2, 6}},
		{"a route has its own counts", long - time.Microsecond, locktest.Other, ofRoute, true, []int64{2, 1, 1, 3}},
		{"the next long window", long, locktest.Me, ofRoute, true, []int64{1, 1, 1, 1}},
		{"counts that began together are all kept", long, locktest.Me, ofRoute, true, []int64{2, 2, 2, 2}},
		{"the others have begun again too", long, locktest.Other, usual, true, []int64{3, 1, 1, 1}},
	} {
		g.setNow(midnight.Add(c.at))
		got := g.count(ratelimit.Charge{Limit: 4, Caller: c.caller, Limits: c.limits})
		if used := append([]int64{got.Used}, listedCounts(got)...); got.Admitted != c.admitted || !slices.Equal(used, c.used) {
			t.Fatalf("%s: admitted: %t, with the counts %v; want %t with %v", c.name, got.Admitted, used, c.admitted, c.used)
		}
	}

	g.project = uuid.New()
	if used := listedCounts(g.count(ratelimit.Charge{Caller: locktest.Me, Limits: usual})); !slices.Equal(used, []int64{1, 1, 1}) {
		t.Errorf("another project's first request has the counts %v, want 1 each", used)
	}
}

func testCallerAndRoute(t *testing.T, g *gateways) {
	route := ratelimit.Limit{Scope: ratelimit.AsCaller, ID: someRoute, Period: ratelimit.Length, Max: 3}
	both := ratelimit.Charge{Caller: locktest.Me, CallerLimit: 9, CallerDayLimit: 9, Limits: ratelimit.NewLimits(route)}
	expect := func(step string, admitted bool, want ...int64) {
		t.Helper()
		got := g.count(both)
		if used := []int64{got.CallerUsed, got.CallerDayUsed, got.Counts.At(0)}; got.Admitted != admitted || !slices.Equal(used, want) {
			t.Fatalf("%s: admitted: %t, with %v for the caller's minute, its day and the route; want %t with %v", step, got.Admitted, used, admitted, want)
		}
	}

	g.setNow(midnight)
	expect("first request", true, 1, 1, 1)
	expect("second request", true, 2, 2, 2)

	g.count(ratelimit.Charge{Caller: someRoute, CallerLimit: route.Max})
	expect("after the route's last request was counted as a caller's", false, 2, 2, 3)

	g.setNow(midnight.Add(ratelimit.Length))
	expect("the next minute", true, 1, 3, 1)
}

func testParallelWindows(t *testing.T, g *gateways) {
	limits := ratelimit.NewLimits(shared(10, time.Second), perCaller(8, time.Hour))
	callers := [...]uuid.UUID{locktest.Me, locktest.Other, uuid.New()}
	for second, want := range []int64{10, 10, 4, 0} {
		g.setNow(midnight.Add(time.Duration(second) * time.Second))
		var admitted atomic.Int64
		parallel(60, func(i int) {
			if g.count(ratelimit.Charge{Caller: callers[i%len(callers)], Limits: limits}).Admitted {
				admitted.Add(1)
			}
		})

		if got := admitted.Load(); got != want {
			t.Errorf("second %d has admitted %d requests, want %d", second, got, want)
		}
	}
}

func testPeriodCallers(t *testing.T, g *gateways) {
	const period = 2 * time.Hour
	expect := func(step string, caller uuid.UUID, want ...int64) {
		t.Helper()
		limits := ratelimit.NewLimits(perCaller(9, period), onRoute(perCaller(9, period)), shared(9, period), perCaller(9, time.Hour))
		if got := g.count(ratelimit.Charge{Caller: caller, Limits: limits}); !got.Admitted || !slices.Equal(listedCounts(got), want) {
			t.Fatalf("%s: admitted: %t, with the counts %v; want it admitted with %v", step, got.Admitted, listedCounts(got), want)
		}
	}

	// Fill the period's per-caller counters until only one more fits. Each caller below uses 33 counters.
	many := make([]ratelimit.Limit, 33)
	for i := range many {
		many[i] = perCaller(9, period)
		many[i].ID = uuid.New()
	}
	g.setNow(midnight)
	parallel((ratelimit.MaxDayCallers-1)/len(many), func(int) {
		g.count(ratelimit.Charge{Caller: uuid.New(), Limits: ratelimit.NewLimits(many...)})
	})

	expect("the last count that fits", locktest.Me, 1, 0, 1, 1)
	expect("a further caller", locktest.Other, 0, 0, 2, 1)
	expect("a known caller", locktest.Me, 2, 0, 3, 2)

	g.setNow(midnight.Add(period))
	expect("the next window", locktest.Other, 1, 1, 1, 1)
}
