package e2e

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

func TestCredits_ReadinessWaitsForBalancesToLoad(t *testing.T) {
	t.Parallel()
	redis, project := harness.StartRedis(t), uuid.New()
	s := fixture.Selling(t, fixture.StartStaticAPI(t, http.StatusOK, "a page"), "")
	s["GATEWAY_STORE"] = redis.URL()
	s["GATEWAY_STORE_TIMEOUT"] = "30s" // also limits how long readiness waits for the balances
	s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", "default: {credits_per_month: 5}\nroutes: {/: {cost: 5}}")
	g := harness.Start(t, s)
	g.Client(t, project).Do(harness.Get("/page"))
	g.Stop()

	// The store is slow, so the test's request would arrive before the balances are loaded unless readiness waits for
	// them.
	g.Settings["GATEWAY_AUDIT_HISTORY"] = "redis://" + relay.Distant(t, redis.Addr, 200*time.Millisecond)
	g.Run()
	g.UntilAdmin(t, "/readyz/forwarding", "")
	g.Client(t, project).Do(harness.Get("/page")).Want(http.StatusTooManyRequests, "rate_limited")
}

func TestCredits_HangingRouteIsReportedAndNotBilled(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	var hanging atomic.Int64
	hang, endHang := context.WithCancel(t.Context())
	defer endHang()
	api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/scrape" {
			hanging.Add(1)
			<-hang.Done()
			panic(http.ErrAbortHandler)
		}
	}))
	t.Cleanup(api.Close)

	const capacity = 4
	g := harness.Start(t, harness.Settings{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_UPSTREAM_CAPACITY": fmt.Sprint(capacity),
		"GATEWAY_UPSTREAM_TIMEOUT": "10m", // so only client disconnects, not timeouts, can reveal the problem
		"GATEWAY_POLICY_FILE":      harness.WriteFile(t, "policy.yaml", "routes: {/: {cost: 0}, /scrape: {cost: 5}}"),
	})
	projects := []uuid.UUID{uuid.New(), uuid.New(), uuid.New()}

	began := time.Now()
	for isCritical := false; !isCritical || hanging.Load() <= 2*capacity; {
		for _, project := range projects {
			impatient := g.Client(t, project)
			impatient.HTTP.Timeout = 500 * time.Millisecond
			if got, err := impatient.Send(harness.Request{Method: http.MethodPost, Path: "/scrape"}); err == nil {
				t.Fatalf("the hanging route responded with %v, want a client timeout", got)
			}
			if got := g.Client(t, project).Do(harness.Get("/other")); got.Status != http.StatusOK {
				t.Fatalf("request to another route while %d requests hang: got %v, want 200", hanging.Load(), got)
			}
		}

		r := harness.Call(t, nil, "", "status", "--admin", g.AdminURL)
		isCritical = r.Code == 1 && fixture.ContainsAll(r.Stdout, []string{"critical", "/scrape"})
		if time.Since(began) > 3*time.Minute {
			t.Fatalf("gateway status: got %+v, want a critical problem with /scrape", r)
		}
	}
	t.Logf("status was critical after %v, while %d requests hung", time.Since(began), hanging.Load())

	endHang()
	g.Stop()
	g.Run()
	if credits, _ := fixture.CreditsBilled(t, g); len(credits) > 0 {
		t.Errorf("the bill has credits %v, want none", credits)
	}
}
