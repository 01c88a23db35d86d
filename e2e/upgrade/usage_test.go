package upgrade

import (
	"net/http"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	meter "github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestUsage_IncludesBothReleases(t *testing.T) {
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		previous, current := startBoth(t, "", harness.Settings{"GATEWAY_STORE": store})
		checkSharedUsage(t, previous, current)
	})
}

// checkSharedUsage checks that each gateway reports the combined usage of all the gateways.
func checkSharedUsage(t *testing.T, gateways ...*harness.Gateway) {
	project := uuid.New()
	for _, g := range gateways {
		g.Client(t, project).Read("key").Free()
	}

	want := meter.Counts{LockRequests: int64(len(gateways))}
	for _, by := range []string{"project", "day", "hour", "caller"} {
		testkit.Eventually(t, "all gateways show the same usage by "+by, func() bool {
			agree := true
			for _, g := range gateways { // querying a gateway also makes it flush its own totals
				agree = fixture.UsageTotal(t, g, "--since", "1d", "--by", by, "--project", project.String()) == want && agree
			}
			return agree
		})
	}
}

func TestUsage_CreditsOfBothReleasesCountTowardTheQuota(t *testing.T) {
	t.Parallel()
	testkit.AvoidMidnight(time.Minute)
	eachStore(t, func(t *testing.T, store string) {
		const policy = "default: {credits_per_month: 12, billing_day: 17}\nroutes: {/: {auth: required, cost: 5}}"
		previous, current := startBoth(t, policy, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page")})
		gateways, project := []*harness.Gateway{previous, current}, uuid.New()

		for i, g := range gateways {
			if got := g.Client(t, project).Do(harness.Get("/page")); got.Status != http.StatusOK {
				t.Fatalf("request to gateway %d with credits left: got %v, want 200", i, got)
			}
			g.Stop() // stopping flushes its usage
		}

		// Neither gateway used enough credits on its own to cause a refusal.
		for _, g := range gateways {
			g.Run()
			fixture.WantCredits(t, g, project, 10)
			g.UntilAdmin(t, "/metrics", "\ngateway_project_usage_ratio{") // wait until it has loaded the balance
			g.Client(t, project).Do(harness.Get("/page")).Want(http.StatusTooManyRequests, "rate_limited")
		}
		for _, g := range gateways {
			g.UntilAdmin(t, "/usage?since=2d", `"limits_hit":{"credits_per_month":2}`)
			fixture.WantBilled(t, g, "2 requests, 0 failed")
		}
	})
}
