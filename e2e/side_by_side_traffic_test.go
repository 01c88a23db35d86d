package e2e

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// TestPreviousRelease_SharesTraffic uses what 0.10.0 added: the fields and filters of forwarded requests, the reports on
// them, and rate_limit_reset.
func TestPreviousRelease_SharesTraffic(t *testing.T) {
	t.Parallel()
	for kind, store := range map[string]func(*testing.T) string{
		"redis":    func(t *testing.T) string { return startRedis(t).URL() },
		"postgres": func(t *testing.T) string { return pgtest.Start(t).URL() },
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			project, api := uuid.New(), publish(t, http.StatusOK, "a page")
			policy := "rate_limit_reset: seconds\nplans: {pro: {requests_per_minute: 600}}\nroutes: {/orders: {auth: required}}\n" +
				"projects: {" + project.String() + ": {plan: pro}}\n"
			shared := settings{
				"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": store(t), "GATEWAY_UPSTREAM": api,
				"GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", policy),
			}
			gateways := map[string]*gateway{"previous": startPrevious(t, shared)}
			gateways["current"] = start(t, shared)

			for name, g := range gateways {
				r := g.client(t, project).do(get("/orders/7").with("User-Agent", "client-of-"+name))
				if reset := r.quota().reset; r.status != http.StatusOK || reset > 60 {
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
	api := publish(t, http.StatusOK, strings.Repeat("x", 1<<20)) // its size makes the response a stream
	shared := settings{"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": startRedis(t).URL(), "GATEWAY_UPSTREAM": api, "GATEWAY_AUDIT_FORWARDED": "all"}
	previous := startPrevious(t, shared)
	current := start(t, shared)
	current.client(t, uuid.New()).do(get("/export"))

	var log string
	testkit.Eventually(t, "the previous release finds the end event", func() bool {
		log = call(t, nil, "", "audit", "--since", "1h", "--json", "--admin", previous.admin).stdout
		return strings.Contains(log, `"operation":"stream"`)
	})

	for _, source := range [][]string{{"--admin", previous.admin}, {"--admin", current.admin}, {writeFile(t, "audit.jsonl", log)}} {
		for _, asking := range []*gateway{previous, current} {
			command := process(t, nil, append([]string{"traffic", "--json"}, source...)...)
			command.Path = cmp.Or(asking.program, command.Path)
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
	shared := settings{
		"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": startRedis(t).URL(), "GATEWAY_UPSTREAM": publish(t, http.StatusOK, "{}"),
		"GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", policy),
	}
	gateways := []*gateway{startPrevious(t, shared), start(t, shared)}
	for _, g := range gateways {
		g.client(t, uuid.New()).do(get("/chat"))
	}

	for _, g := range gateways {
		untilBothAreShown(t, g, g, []string{"audit", "--path", "/chat"}, `"cost_estimated":true`, `"credits":30`)
	}
}

// untilBothAreShown runs a command of one gateway's release against a gateway, until its JSON has each text twice: once for each release.
func untilBothAreShown(t *testing.T, asking, asked *gateway, args []string, texts ...string) {
	t.Helper()
	testkit.Eventually(t, "gateway "+args[0]+" shows the requests of both releases", func() bool {
		command := process(t, nil, slices.Concat(args, []string{"--json", "--admin", asked.admin})...)
		command.Path = cmp.Or(asking.program, command.Path)
		printed, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, printed)
		}
		return !slices.ContainsFunc(texts, func(text string) bool { return strings.Count(string(printed), text) != 2 })
	})
}
