package e2e

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

const blocksLimit = 8000

// This test runs four gateways, one of them from the previous release. With the local store, it can run only one.
func TestBlocks_LastActiveGatewayAdmitsExactlyTheRemainingQuota(t *testing.T) {
	testkit.Long(t)
	harness.EachStoreURL(t, func(t *testing.T, url string) {
		shared := blocksSettings(t, url)
		gateways := []*harness.Gateway{harness.Start(t, shared)}
		if isShared := !strings.HasPrefix(url, "bolt:"); isShared {
			gateways = append(gateways, harness.StartPrevious(t, shared), harness.Start(t, shared), harness.Start(t, shared))
		}

		testkit.InOneMinute(t, func(inMinute testing.TB) { useUpQuota(inMinute, gateways) })
	})
}

func blocksSettings(t *testing.T, store string) harness.Settings {
	policy := fmt.Sprintf("default: {requests_per_minute: %d, when_store_unavailable: refuse}", blocksLimit)
	return harness.Settings{
		"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": store, "GATEWAY_STORE_TIMEOUT": "20s",
		"GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"), "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy),
	}
}

// useUpQuota sends some requests to every gateway, then uses up the quota through the first one. It checks that the
// total admitted equals the limit.
func useUpQuota(t testing.TB, gateways []*harness.Gateway) {
	project := uuid.New()
	last := gateways[0].Client(t, project)
	last.Do(harness.Get("/orders"))

	var admitted atomic.Int64
	admitted.Add(1)
	var all sync.WaitGroup
	for _, g := range gateways {
		c := g.Client(t, project)
		all.Go(func() { admitted.Add(sendMany(t, c, 300)) })
	}
	all.Wait()

	time.Sleep(3 * time.Second)
	rest := blocksLimit - admitted.Load()
	if got := sendMany(t, last, rest+100); got != rest {
		t.Errorf("the last gateway admitted %d requests, want %d", got, rest)
	}
}

// sendMany sends requests on several connections, and returns how many were admitted.
func sendMany(t testing.TB, c *harness.Client, requests int64) int64 {
	var sent, admitted atomic.Int64
	var all sync.WaitGroup
	for range 16 {
		all.Go(func() {
			for sent.Add(1) <= requests {
				switch r, err := c.Send(harness.Get("/orders")); {
				case err == nil && r.Status == http.StatusOK:
					admitted.Add(1)
				case err != nil || r.Status != http.StatusTooManyRequests:
					t.Errorf("GET /orders: got %v, %v, want 200 or 429", r, err)
					return
				}
			}
		})
	}
	all.Wait()
	return admitted.Load()
}

func TestBlocks_ReduceStoreCallsAndAreReturnedAtShutdown(t *testing.T) {
	t.Parallel()
	shared := blocksSettings(t, harness.StartRedis(t).URL())
	staying := harness.Start(t, shared)

	testkit.Eventually(t, "a gateway uses a block and stops within the same minute", func() bool {
		const requests = 200
		project := uuid.New()
		stopping := harness.Start(t, shared)
		reader := staying.Client(t, project)
		before := reader.Do(harness.Get("/orders")).Quota()

		sendMany(t, stopping.Client(t, project), requests)
		_, metrics := stopping.AdminGet("/metrics")
		stopping.Stop()
		after := reader.Do(harness.Get("/orders")).Quota()

		if got := metricValue(t, metrics, `gateway_lease_decisions_total{operation="none",verdict="nothing"}`); got != requests {
			t.Fatalf("the metric shows %d requests, want %d", got, requests)
		}
		if after.Reset == before.Reset && after.Remaining != before.Remaining-requests-1 {
			t.Fatalf("%d requests changed the quota from %+v to %+v, want each counted once", requests+1, before, after)
		}
		return after.Reset == before.Reset && metricValue(t, metrics, "gateway_store_decision_duration_seconds_count") < requests
	})
}

// metricValue returns the integer value of a series.
func metricValue(t *testing.T, metrics, series string) int {
	t.Helper()
	found := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(series) + ` (\d+)$`).FindStringSubmatch(metrics)
	if found == nil {
		t.Fatalf("the metrics lack %s", series)
	}
	value, _ := strconv.Atoi(found[1]) // the pattern matches only digits
	return value
}
