package upgrade

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestBills_IncludeUsageFromBothReleases(t *testing.T) {
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()
	for name, url := range map[string]func(*testing.T) string{
		"redis":    func(t *testing.T) string { return harness.StartRedis(t).URL() },
		"postgres": func(t *testing.T) string { return pgtest.Start(t).URL() },
	} {
		cases.Run(name, func(t *testing.T) {
			s := fixture.Selling(t, fixture.StartStaticAPI(t, http.StatusOK, "a page"), "")
			s["GATEWAY_STORE"] = url(t)
			project := uuid.New()
			previous := harness.StartPrevious(t, s)
			previous.Client(t, project).Do(harness.Get("/page"))
			firstDay := time.Now().UTC().Format(time.DateOnly)
			fixture.WantBilled(t, previous, "1 requests, 0 failed")
			began := harness.Call(t, nil, "", "usage", "--admin", previous.AdminURL, "--since", firstDay).Stderr

			current := harness.Start(t, s)
			for _, g := range []*harness.Gateway{previous, current} {
				g.Client(t, project).Do(harness.Get("/page"))
				g.Stop()
				g.Run()
			}
			fixture.WantBilled(t, previous, "3 requests, 0 failed")
			fixture.WantBilled(t, current, "3 requests, 0 failed")
			for _, g := range []*harness.Gateway{previous, current} {
				warnings := harness.Call(t, nil, "", "usage", "--admin", g.AdminURL, "--since", firstDay).Stderr
				if warnings != began || strings.Count(warnings, "warning") != 1 {
					t.Errorf("after the restarts, gateway usage warned %q; want only the original warning about when counting began: %q", warnings, began)
				}
			}
		})
	}
}

func TestPreviousRelease_SharesCredits(t *testing.T) {
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()
	for name, url := range map[string]func(*testing.T) string{
		"redis":    func(t *testing.T) string { return harness.StartRedis(t).URL() },
		"postgres": func(t *testing.T) string { return pgtest.Start(t).URL() },
	} {
		cases.Run(name, func(t *testing.T) {
			project := uuid.New()
			s := fixture.Selling(t, fixture.StartStaticAPI(t, http.StatusOK, "a page"), "")
			s["GATEWAY_STORE"] = url(t)
			s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", "default: {credits_per_month: 12, billing_day: 17}\nroutes: {/: {cost: 5}}")
			gateways := []*harness.Gateway{harness.StartPrevious(t, s), harness.Start(t, s)}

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
}
