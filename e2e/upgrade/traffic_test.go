package upgrade

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// TestPreviousRelease_SharesTraffic covers what 0.10.0 added: audit fields and filters for forwarded requests, traffic
// reports, and rate_limit_reset.
func TestPreviousRelease_SharesTraffic(t *testing.T) {
	t.Parallel()
	for kind, store := range map[string]func(*testing.T) string{
		"redis":    func(t *testing.T) string { return harness.StartRedis(t).URL() },
		"postgres": func(t *testing.T) string { return pgtest.Start(t).URL() },
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			project, api := uuid.New(), fixture.StartStaticAPI(t, http.StatusOK, "a page")
			policy := "rate_limit_reset: seconds\nplans: {pro: {requests_per_minute: 600}}\nroutes: {/orders: {auth: required}}\n" +
				"unlisted_projects: allow\nprojects: {" + project.String() + ": {plan: pro}}\n"
			shared := harness.Settings{
				"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": store(t), "GATEWAY_UPSTREAM": api,
				"GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy),
			}
			gateways := map[string]*harness.Gateway{"previous": harness.StartPrevious(t, shared)}
			gateways["current"] = harness.Start(t, shared)

			for name, g := range gateways {
				r := g.Client(t, project).Do(harness.Get("/orders/7").With("User-Agent", "client-of-"+name))
				if reset := r.Quota().Reset; r.Status != http.StatusOK || reset > 60 {
					t.Errorf("the %s release: got %v with a reset of %d, want 200 and the seconds until the next minute", name, r, reset)
				}
			}

			filters := []string{"--plan", "pro", "--route", "/orders", "--endpoint", "GET /orders/{id}", "--upstream", strings.TrimPrefix(api, "http://")}
			for _, queried := range gateways {
				for _, cli := range gateways {
					untilBothReleasesShown(t, cli, queried, append([]string{"audit"}, filters...), `"upstream_ms":`, `"user_agent":"client-of-`)
					untilBothReleasesShown(t, cli, queried, append([]string{"traffic", "--by", "agent"}, filters...), `"name":"client-of-`, `"requests":1,`)
				}
			}
		})
	}
}

// TestPreviousRelease_CountsAStreamOnce checks that neither release counts an end event as a second request, in either
// the history or a log file.
func TestPreviousRelease_CountsAStreamOnce(t *testing.T) {
	t.Parallel()
	api := fixture.StartStaticAPI(t, http.StatusOK, strings.Repeat("x", 1<<20)) // its size makes the response a stream
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET":      harness.NewSecret(),
		"GATEWAY_STORE":           harness.StartRedis(t).URL(),
		"GATEWAY_UPSTREAM":        api,
		"GATEWAY_AUDIT_FORWARDED": "all",
	}
	previous := harness.StartPrevious(t, shared)
	current := harness.Start(t, shared)
	current.Client(t, uuid.New()).Do(harness.Get("/export"))

	var log string
	testkit.Eventually(t, "the previous release finds the end event", func() bool {
		log = harness.Call(t, nil, "", "audit", "--since", "1h", "--json", "--admin", previous.AdminURL).Stdout
		return strings.Contains(log, `"operation":"stream"`)
	})

	for _, source := range [][]string{{"--admin", previous.AdminURL}, {"--admin", current.AdminURL}, {harness.WriteFile(t, "audit.jsonl", log)}} {
		for _, cli := range []*harness.Gateway{previous, current} {
			command := harness.CommandOf(t, cli.Program, nil, append([]string{"traffic", "--json"}, source...)...)
			printed, err := command.CombinedOutput()
			if err != nil || strings.Count(string(printed), `"requests":`) != 1 || !strings.Contains(string(printed), `"requests":1,`) {
				t.Errorf("%s printed %s with the error %v, want one row with one request", command, printed, err)
			}
		}
	}
}

// TestPreviousRelease_SharesEstimatedCosts covers what 0.14.0 added: sums in cost_field and the cost_estimated flag.
func TestPreviousRelease_SharesEstimatedCosts(t *testing.T) {
	t.Parallel()
	const policy = "routes: {/: {auth: required, cost: 30, cost_field: input_tokens + 5*output_tokens}}"
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET":      harness.NewSecret(),
		"GATEWAY_STORE":           harness.StartRedis(t).URL(),
		"GATEWAY_UPSTREAM":        fixture.StartStaticAPI(t, http.StatusOK, "{}"),
		"GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy),
	}
	gateways := []*harness.Gateway{harness.StartPrevious(t, shared), harness.Start(t, shared)}
	for _, g := range gateways {
		g.Client(t, uuid.New()).Do(harness.Get("/chat"))
	}

	for _, g := range gateways {
		untilBothReleasesShown(t, g, g, []string{"audit", "--path", "/chat"}, `"cost_estimated":true`, `"credits":30`)
	}
}

// untilBothReleasesShown runs a command from cli's release against the queried gateway until the JSON output contains
// each text twice, once per release.
func untilBothReleasesShown(t *testing.T, cli, queried *harness.Gateway, args []string, texts ...string) {
	t.Helper()
	testkit.Eventually(t, "gateway "+args[0]+" shows the requests of both releases", func() bool {
		command := harness.CommandOf(t, cli.Program, nil, slices.Concat(args, []string{"--json", "--admin", queried.AdminURL})...)
		printed, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, printed)
		}
		return !slices.ContainsFunc(texts, func(text string) bool { return strings.Count(string(printed), text) != 2 })
	})
}
