package admission

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/quota/reservations"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

const levelRoutes = `
routes:
  /a: {auth: optional, cost: 5}
  /dear: {auth: optional, cost: 50}
  /free: {auth: optional, billable: false}
  /tts: {auth: optional, cost: 10, limit_groups: speech}
`

var slowCall = call{sender: "service", path: "/a", isSlow: true}

// serialStore makes a clockStore safe for concurrent use. It counts admission calls, but not settlements.
type serialStore struct {
	*clockStore
	mu    sync.Mutex
	asked int
}

func (s *serialStore) Decide(ctx context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if charge.Totals == nil || !charge.Totals.Settles {
		s.asked++
	}
	return s.clockStore.Decide(ctx, charge, command)
}

// withSharedLevel runs a test with a store that keeps one level (a concurrency limit or a token bucket).
func withSharedLevel(t *testing.T, limits string, test func(*testing.T, *LimitedGateway, *serialStore)) {
	InBubble(t, "default: {"+limits+"}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
		s := &serialStore{clockStore: g.Counts}
		s.totals = &fakeTotals{}
		g.keepTotalsIn(s)
		test(t, g, s)
	})
}

func (got reply) wantLimit(t *testing.T, limit string) {
	t.Helper()
	if got.status != http.StatusTooManyRequests || got.event.Limit != limit {
		t.Errorf("request got status %d from limit %q, want 429 from %s", got.status, got.event.Limit, limit)
	}
}

func TestLevels_AreListedInTheHeaders(t *testing.T) {
	const limits = "concurrent_requests: 5, credits_per_minute: 60, routes: {speech: {caller_credits_per_hour: 600}}"
	InBubble(t, "default: {requests_per_hour: 900, "+limits+"}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
		g.send(call{sender: "visitor", path: "/tts"}).want(t, http.StatusOK,
			"RateLimit-Policy", `"concurrent";q=5;qu="concurrent-requests", "credits-minute";q=60;w=60, "requests-hour";q=900;w=3600, `+
				`"group-speech-caller-credits-hour";q=600;w=3600`,
			"RateLimit", `"concurrent";r=4, "credits-minute";r=50;t=10, "requests-hour";r=899;t=3600, "group-speech-caller-credits-hour";r=590;t=60`,
			"X-RateLimit-Limit", "900")
	})
}

func TestPermits_RefusalFollowsAWaitAndUsesNoRateLimit(t *testing.T) {
	InBubble(t, "default: {concurrent_requests: 2, requests_per_hour: 9}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
		g.send(slowCall)
		g.send(call{sender: "service", path: "/free", isSlow: true})

		began := time.Now()
		got := g.send(costs5)
		got.wantLimit(t, "concurrent_requests")
		got.want(t, http.StatusTooManyRequests, "Retry-After", "1", "X-Should-Retry", "", "X-RateLimit-Limit", "2", "X-RateLimit-Remaining", "0")
		if waited := time.Since(began); waited != 250*time.Millisecond || !strings.Contains(got.text, "only 2 requests in progress") {
			t.Errorf("the request waited %v and got %q; want 250ms and an error that states the limit", waited, got.text)
		}
		if hits := g.hits(); hits["requests_per_minute"] != 1 {
			t.Errorf("usage has the refusals %v, want one among the rate limits", hits)
		}

		time.AfterFunc(200*time.Millisecond, g.running[1])
		g.send(costs5).want(t, http.StatusOK, "X-RateLimit-Remaining", "6")
	})
}

func TestPermits_PerCallerLimitDoesNotAffectOtherCallers(t *testing.T) {
	InBubble(t, "default: {caller_concurrent_requests: 1}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
		g.send(call{sender: "visitor 192.0.2.1", path: "/a", isSlow: true})
		g.send(call{sender: "visitor 192.0.2.1", path: "/a"}).wantLimit(t, "caller_concurrent_requests")
		g.send(call{sender: "visitor 192.0.2.2", path: "/a"}).want(t, http.StatusOK, "X-RateLimit-Limit", "1")

		g.send(slowCall)
		g.send(costs5).want(t, http.StatusOK, "RateLimit", "")
	})
}

func TestLevels_AreRefundedIfALaterCheckRefuses(t *testing.T) {
	const limits = "concurrent_requests: 1, credits_per_hour: 10, routes: {/dear: {requests_per_hour: 1}}"
	InBubble(t, "default: {"+limits+"}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
		g.send(call{sender: "service", path: "/dear", isUnsent: true})
		got := g.send(call{sender: "service", path: "/dear"})
		got.want(t, http.StatusTooManyRequests, "RateLimit", `"concurrent";r=1, "credits-hour";r=10;t=1, "route-hour";r=0;t=3600`)

		g.Counts.FencingToken = 2
		g.send(call{sender: "service", path: "/a", isFenced: true}).want(t, http.StatusPreconditionFailed)
		g.send(costs5).want(t, http.StatusOK, "RateLimit", `"concurrent";r=0, "credits-hour";r=5;t=1800`)
	})
}

func TestBuckets_RefillEvenlyAndKeepDebt(t *testing.T) {
	InBubble(t, "default: {credits_per_minute: 10}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
		g.send(call{sender: "service", path: "/dear"}).want(t, http.StatusOK, "X-RateLimit-Remaining", "0")
		g.send(call{sender: "service", path: "/free"}).want(t, http.StatusOK)

		// The bucket is 50 credits short of full, and gains one every six seconds.
		got := g.send(costs5)
		got.wantLimit(t, "credits_per_minute")
		got.want(t, http.StatusTooManyRequests, "Retry-After", "270", "X-Should-Retry", "false")

		g.sleep(269 * time.Second)
		g.send(costs5).want(t, http.StatusTooManyRequests, "Retry-After", "1", "X-Should-Retry", "")
		g.sleep(time.Second + time.Millisecond)
		g.send(slowCall).want(t, http.StatusOK)

		g.sleep(0) // the request turns out to be free
		g.send(costs5).want(t, http.StatusOK)
		g.send(costs5).want(t, http.StatusTooManyRequests, "Retry-After", "30")
	})
}

func TestBuckets_CountActualCostIfEstimateExceedsDebtCap(t *testing.T) {
	InBubble(t, "default: {credits_per_hour: 10}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
		// The estimate is 50 credits, but this bucket's deficit is capped at 20.
		costs9 := call{sender: "service", path: "/dear", saves: 41}
		g.send(costs9).want(t, http.StatusOK)
		g.send(costs9).want(t, http.StatusTooManyRequests, "X-RateLimit-Remaining", "1", "Retry-After", "3240")
	})
}

func TestBuckets_RefuseWithoutWaitingForAPermit(t *testing.T) {
	withSharedLevel(t, "credits_per_minute: 10, concurrent_requests: 1", func(t *testing.T, g *LimitedGateway, s *serialStore) {
		s.isDown = true
		g.send(call{sender: "service", path: "/dear"})
		began := time.Now()
		g.send(costs5).wantLimit(t, "credits_per_minute")
		if waited := time.Since(began); waited > 0 {
			t.Errorf("a request without credits waited %v, want an immediate refusal", waited)
		}
	})
}

// sendAll starts count requests, each once the previous one has blocked or finished. It returns a function that waits for their replies.
func (g *LimitedGateway) sendAll(count int, sent call) (wait func() []reply) {
	var sending sync.WaitGroup
	replies := make([]reply, count)
	for i := range replies {
		sending.Go(func() { replies[i] = g.send(sent) })
		synctest.Wait()
	}

	return func() []reply {
		sending.Wait()
		return replies
	}
}

func TestPermits_ShieldTheStoreFromAFlood(t *testing.T) {
	withSharedLevel(t, "concurrent_requests: 2", func(t *testing.T, g *LimitedGateway, s *serialStore) {
		s.totals.taken = 2
		defer g.sendAll(50, costs5)()
		if s.asked != 32 {
			t.Errorf("50 concurrent requests made %d store calls, want one for each of the 32 that may wait", s.asked)
		}

		s.totals.taken = 1 // another gateway frees a permit
		time.Sleep(19 * time.Millisecond)
		g.send(costs5).wantLimit(t, "concurrent_requests")
		time.Sleep(time.Millisecond)
		g.send(costs5).want(t, http.StatusOK)
	})
}

func TestPermits_FreedPermitIsAvailableDespiteManyWaiters(t *testing.T) {
	InBubble(t, "default: {concurrent_requests: 1}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
		g.send(slowCall)
		defer g.sendAll(36, costs5)()

		g.running[0]()
		g.send(costs5).want(t, http.StatusOK)
	})
}

func TestPermits_LocalReleaseInvalidatesCachedRefusal(t *testing.T) {
	for name, refusalTakes := range map[string]time.Duration{"cached refusal": 0, "refusal in flight": 5 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			InBubble(t, "default: {concurrent_requests: 2}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
				s := g.keepModelTotals()
				s.refusalTakes = refusalTakes
				other := newLimitedGateway(t, "default: {concurrent_requests: 2}"+levelRoutes)
				other.keepTotalsIn(s)

				other.send(slowCall)
				g.send(slowCall)
				defer g.sendAll(36, costs5)()

				g.running[0]()
				time.Sleep(10 * time.Millisecond)
				g.send(costs5).want(t, http.StatusOK)
			})
		})
	}
}

func TestPermits_AreReacquiredFromTheStoreAfterAWait(t *testing.T) {
	withSharedLevel(t, "concurrent_requests: 1, requests_per_hour: 9", func(t *testing.T, g *LimitedGateway, s *serialStore) {
		// This store admits both requests, as if it had lost its data, so the gateway's local count refuses one.
		s.OnCall = func() {
			s.OnCall = nil
			s.mu.Unlock()
			defer s.mu.Lock()
			g.send(slowCall)
			time.AfterFunc(100*time.Millisecond, g.running[0])
		}
		g.send(costs5).want(t, http.StatusOK, "X-RateLimit-Remaining", "7")
		if taken, freed := len(s.totals.asked), len(s.totals.settled); taken != 3 || freed != 3 {
			t.Errorf("the store granted %d permits and got %d back; want 3 of each, including two for the request that waited", taken, freed)
		}
	})
}

func TestPermits_WaitersHoldNoBurstTokensAndCountOnce(t *testing.T) {
	const limits = "caller_concurrent_requests: 1, requests_per_minute: 60, burst: 3, caller_requests_per_minute: 40"
	InBubble(t, "default: {"+limits+"}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
		g.keepModelTotals()
		g.send(call{sender: "visitor 192.0.2.1", path: "/a", isSlow: true})
		wait := g.sendAll(10, call{sender: "visitor 192.0.2.1", path: "/a"})
		g.send(call{sender: "visitor 192.0.2.2", path: "/a"}).want(t, http.StatusOK)
		wait()

		g.sleep(2 * time.Second)
		got := g.send(call{sender: "visitor 192.0.2.1", path: "/a"})
		if want := `"caller";r=28;`; !strings.Contains(got.header.Get("RateLimit"), want) {
			t.Errorf("the caller's 12th request got RateLimit: %s, want %s, because a second try doesn't count", got.header.Get("RateLimit"), want)
		}
	})
}

func TestBuckets_DoNotTellClientsToGiveUpBecauseOfEstimates(t *testing.T) {
	for _, c := range []struct {
		name          string
		paid, running int // requests of 5 credits each; the bucket gains one credit every 20 seconds
		retryAfter    string
		shouldRetry   string
	}{
		{name: "all credits are estimates", running: 9, retryAfter: "1"},
		{name: "one request's are", paid: 8, running: 1, retryAfter: "1"},
		{name: "none are", paid: 9, retryAfter: "100", shouldRetry: "false"},
	} {
		for _, hasTotals := range []bool{false, true} {
			t.Run(fmt.Sprint(c.name, ", totals: ", hasTotals), func(t *testing.T) {
				InBubble(t, "default: {credits_per_15m: 45}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
					if hasTotals {
						g.keepModelTotals()
					}
					g.admitted(c.paid, costs5)
					g.admitted(c.running, slowCall)

					for range 2 { // the second refusal is cached
						g.send(costs5).want(t, http.StatusTooManyRequests, "Retry-After", c.retryAfter, "X-Should-Retry", c.shouldRetry)
					}
					if c.running > 0 {
						g.running[0]()
						g.send(costs5).want(t, http.StatusOK)
					}
				})
			})
		}
	}
}

func TestBuckets_RetryAfterAllowsForRefundsWhenRepliesAreReordered(t *testing.T) {
	const policy = "default: {credits_per_hour: 5}" + levelRoutes
	t.Run("a refusal overtakes an admission", func(t *testing.T) {
		InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
			g.keepModelTotals().admissionTakes = time.Millisecond
			g.sendAll(2, costs5)()[1].want(t, http.StatusTooManyRequests, "Retry-After", "1")
		})
	})

	t.Run("a refund overtakes a refusal", func(t *testing.T) {
		InBubble(t, policy, func(t *testing.T, g *LimitedGateway) {
			g.keepModelTotals().refusalTakes = time.Millisecond
			g.send(slowCall)
			wait := g.sendAll(1, costs5)
			g.running[0]()
			wait()[0].want(t, http.StatusTooManyRequests, "Retry-After", "1")
		})
	})
}

func TestBuckets_ShieldTheStoreFromAFlood(t *testing.T) {
	withSharedLevel(t, "credits_per_minute: 60", func(t *testing.T, g *LimitedGateway, s *serialStore) {
		s.totals.taken = 52
		for i, c := range []struct {
			path   string
			after  time.Duration
			status int
			calls  int
		}{
			{"/tts", 0, http.StatusTooManyRequests, 1},
			{"/tts", 0, http.StatusTooManyRequests, 1},
			{"/dear", 0, http.StatusTooManyRequests, 1},
			{"/a", 99 * time.Millisecond, http.StatusOK, 2},
			{"/tts", time.Millisecond, http.StatusTooManyRequests, 3},
		} {
			time.Sleep(c.after)
			if got := g.send(call{sender: "service", path: c.path}); got.status != c.status || s.asked != c.calls {
				t.Errorf("request %d got %d after %d store calls in total, want %d after %d", i+1, got.status, s.asked, c.status, c.calls)
			}
		}
	})
}

func TestPermits_AreEnforcedLocallyDuringAndAfterAStoreOutage(t *testing.T) {
	withSharedLevel(t, "concurrent_requests: 2", func(t *testing.T, g *LimitedGateway, s *serialStore) {
		g.send(slowCall)
		s.isDown = true
		g.send(slowCall).want(t, http.StatusOK)
		g.send(costs5).wantLimit(t, "concurrent_requests")
		if uncounted := g.Admission.Uncounted.Load(); uncounted != 1 {
			t.Errorf("Uncounted is %d, want 1 for the request admitted during the outage", uncounted)
		}

		s.isDown = false // the store is back, but doesn't know about the permit taken during the outage
		g.send(costs5).wantLimit(t, "concurrent_requests")
		g.sleep(0)
		g.send(costs5).want(t, http.StatusOK)
	})
}

func TestLevels_FailClosedIfThePolicySaysSo(t *testing.T) {
	withSharedLevel(t, "concurrent_requests: 1, when_store_unavailable: refuse", func(t *testing.T, g *LimitedGateway, s *serialStore) {
		s.isDown = true
		g.send(costs5).want(t, http.StatusServiceUnavailable)
		s.isDown = false
		g.send(costs5).want(t, http.StatusOK)
	})
}

func TestLevels_RequestCountsOnceWhenTotalsHaveJustBeenSuspended(t *testing.T) {
	withSharedLevel(t, "concurrent_requests: 1, requests_per_hour: 9", func(t *testing.T, g *LimitedGateway, s *serialStore) {
		s.totals = nil // the store then counts only windows, as in a suspension

		// Another request takes the permit while this one is waiting for the store.
		s.OnCall = func() {
			s.OnCall = nil
			s.mu.Unlock()
			defer s.mu.Lock()
			g.send(slowCall)
			time.AfterFunc(100*time.Millisecond, g.running[0])
		}
		g.send(costs5).want(t, http.StatusOK, "X-RateLimit-Remaining", "7")
	})
}

func TestLevels_RefuseWithoutAStoreCallWhileTotalsAreSuspended(t *testing.T) {
	for mode, want := range map[string]int{"allow": http.StatusTooManyRequests, "refuse": http.StatusServiceUnavailable} {
		t.Run(mode, func(t *testing.T) {
			limits := "credits_per_hour: 15, requests_per_hour: 9, when_store_unavailable: " + mode
			withSharedLevel(t, limits, func(t *testing.T, g *LimitedGateway, s *serialStore) {
				tracker := reservations.NewTrackerBesideLocks(s, s, store.Options{Timeout: time.Second, Logger: slog.New(slog.DiscardHandler)})
				defer func() { _ = tracker.Close() }()
				g.Admission.Store = tracker
				g.Admission.Tracker = tracker

				g.send(costs5)
				s.OnCall = func() { time.Sleep(200 * time.Millisecond) }
				g.send(costs5)
				g.send(costs5)

				if got := g.send(costs5); got.status != want || s.asked != 3 {
					t.Errorf("after two slow calls, a request without credits got %d after %d store calls in total, want %d after 3", got.status, s.asked, want)
				}
			})
		})
	}
}

// countlessStore refuses all requests, and reports no count.
type countlessStore struct{ store.Store }

func (countlessStore) Decide(context.Context, ratelimit.Charge, lockcore.Command) (store.Decision, error) {
	return store.Decision{At: time.Now()}, nil
}

func TestPermits_AreNotBlamedForACustomStoresRefusal(t *testing.T) {
	InBubble(t, "default: {concurrent_requests: 1, requests_per_minute: 9}"+levelRoutes, func(t *testing.T, g *LimitedGateway) {
		g.Admission.Store = countlessStore{}
		g.send(costs5).wantLimit(t, "requests_per_minute")
		g.Admission.Store = g.Counts
		g.send(costs5).want(t, http.StatusOK)
	})
}

func TestBuckets_WarnIfTheStoreHasNoSpaceForACaller(t *testing.T) {
	withSharedLevel(t, "caller_credits_per_minute: 60", func(t *testing.T, g *LimitedGateway, s *serialStore) {
		s.totals.taken = -5 // so the store replies with a level of 0
		warnings := 0
		g.Admission.OnUncountedCaller = func() { warnings++ }

		g.send(call{sender: "visitor", path: "/a"}).want(t, http.StatusOK)
		if warnings != 1 || !strings.Contains(g.log.String(), "limit=caller_credits_per_minute max_callers=10000") {
			t.Errorf("status received %d warnings, and the log has %q; want one in each", warnings, g.log.String())
		}
	})
}
