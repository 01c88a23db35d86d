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

// TestPreviousRelease_SharesTraffic uses what 0.10.0 added: the fields and filters of forwarded requests, the reports on
// them, and rate_limit_reset.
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
				"projects: {" + project.String() + ": {plan: pro}}\n"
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
			for _, asked := range gateways {
				for _, asking := range gateways {
					untilBothAreShown(t, asking, asked, append([]string{"audit"}, filters...), `"upstream_ms":`, `"user_agent":"client-of-`)
					untilBothAreShown(t, asking, asked, append([]string{"traffic", "--by", "agent"}, filters...), `"name":"client-of-`, `"requests":1,`)
				}
			}
		})
	}
}

// TestPreviousRelease_CountsAStreamOnce lets both releases report on a history and a log with an end event.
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
		for _, asking := range []*harness.Gateway{previous, current} {
			command := harness.CommandOf(t, asking.Program, nil, append([]string{"traffic", "--json"}, source...)...)
			printed, err := command.CombinedOutput()
			if err != nil || strings.Count(string(printed), `"requests":`) != 1 || !strings.Contains(string(printed), `"requests":1,`) {
				t.Errorf("%s printed %s with the error %v, want one row with one request", command, printed, err)
			}
		}
	}
}

// TestPreviousRelease_SharesEstimatedCosts uses what 0.14.0 added: a sum in cost_field, and the mark on an estimate.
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
		untilBothAreShown(t, g, g, []string{"audit", "--path", "/chat"}, `"cost_estimated":true`, `"credits":30`)
	}
}

// untilBothAreShown runs a command of one gateway's release against a gateway, until its JSON has each text twice: once for each release.
func untilBothAreShown(t *testing.T, asking, asked *harness.Gateway, args []string, texts ...string) {
	t.Helper()
	testkit.Eventually(t, "gateway "+args[0]+" shows the requests of both releases", func() bool {
		command := harness.CommandOf(t, asking.Program, nil, slices.Concat(args, []string{"--json", "--admin", asked.AdminURL})...)
		printed, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, printed)
		}
		return !slices.ContainsFunc(texts, func(text string) bool { return strings.Count(string(printed), text) != 2 })
	})
}
