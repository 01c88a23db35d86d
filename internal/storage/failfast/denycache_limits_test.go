package failfast_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/failfast"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

func TestDenyCache_FullWindowRefusesOnlyRequestsItCovers(t *testing.T) {
	shared := ratelimit.Limit{Scope: ratelimit.Shared, Period: time.Second, Max: 5}
	perCaller := ratelimit.Limit{Scope: ratelimit.PerCaller, Period: time.Hour, Max: 3}
	both := ratelimit.NewLimits(shared, perCaller)
	sharedIsFull, callerIsFull, noneIsFull := ratelimit.NewCounts(5, 1), ratelimit.NewCounts(4, 3), ratelimit.NewCounts(1, 1)

	for name, c := range map[string]struct {
		refused ratelimit.Counts // the store's counts when it refuses locktest.Me, half a second before a window ends
		pause   time.Duration
		caller  uuid.UUID
		limits  ratelimit.Limits
		cached  ratelimit.Counts // empty if the next request has to reach the store
	}{
		"the same caller":                 {callerIsFull, 0, locktest.Me, both, callerIsFull},
		"another caller":                  {callerIsFull, 0, locktest.Other, both, ratelimit.Counts{}},
		"another caller, a shared window": {sharedIsFull, 0, locktest.Other, both, ratelimit.NewCounts(5, ratelimit.Unknown)},
		"a route without that window":     {sharedIsFull, 0, locktest.Me, ratelimit.NewLimits(perCaller), ratelimit.Counts{}},
		"the window has ended":            {sharedIsFull, 500 * time.Millisecond, locktest.Me, both, ratelimit.Counts{}},
		"a refusal by totals":             {noneIsFull, 0, locktest.Me, both, ratelimit.Counts{}},
	} {
		test := func(t *testing.T) {
			f := &fakeStore{decision: func() store.Decision {
				d := store.Decision{At: time.Now(), Quota: ratelimit.NewResult(false, 0, 0, time.Now())}
				d.Quota.Counts = c.refused
				d.Quota.Taken = ratelimit.NewCounts(7)
				return d
			}}
			cache := failfast.NewDenyCache(f)
			decide := func(caller uuid.UUID, limits ratelimit.Limits) ratelimit.Result {
				d, _ := cache.Decide(t.Context(), ratelimit.Charge{Caller: caller, Limits: limits, Totals: &ratelimit.Totals{}}, lockcore.Command{})
				return d.Quota
			}

			time.Sleep(500 * time.Millisecond)
			decide(locktest.Me, both)
			time.Sleep(c.pause)
			got := decide(c.caller, c.limits)

			calls, _ := f.counts()
			switch wantCached := c.cached.Len() > 0; {
			case wantCached != (calls == 1):
				t.Errorf("two requests made %d calls; want the second refused from the cache: %t", calls, wantCached)
			case wantCached && (got.Counts != c.cached || got.Taken.Len() > 0):
				t.Errorf("the cache returns %#v, want the counts %#v and no totals", got, c.cached)
			}
		}
		t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
	}
}

// slowProbes is a store whose probes take a second.
type slowProbes struct{ fakeStore }

func (s *slowProbes) Ping(ctx context.Context) error {
	time.Sleep(time.Second)
	return s.fakeStore.Ping(ctx)
}

func TestCircuitBreaker_FailedTotalsCallProbesBeforeOpening(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &slowProbes{}
		b := failfast.NewCircuitBreaker(s, store.Options{Timeout: 2 * time.Second, Logger: slog.Default()})
		defer b.Close() //nolint:errcheck // the fake's Close returns nil

		s.fail(errOutage)
		if _, err := b.Decide(t.Context(), ratelimit.Charge{Totals: &ratelimit.Totals{}}, lockcore.Command{}); err == nil || b.Down() {
			t.Errorf("a call with only totals got the error %v, and the breaker is open: %t; want an error, and a closed breaker", err, b.Down())
		}

		time.Sleep(2 * time.Second)
		if !b.Down() {
			t.Error("the breaker is still closed, want the failure to trigger a probe that opens it")
		}
	})
}
