package upgrade

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// Each release must find the other's forwarded requests with every filter, and understand their fields.
func TestAudit_SharesForwardedRequests(t *testing.T) {
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		const policy = `
plans: {pro: {requests_per_minute: 600}}
projects: {%s: {plan: pro}}
unlisted_projects: deny
routes: {/orders: {auth: required}}`
		project, api := uuid.New(), fixture.StartStaticAPI(t, http.StatusOK, "a page")
		previous, current := startBoth(t, fmt.Sprintf(policy, project), harness.Settings{
			"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": api, "GATEWAY_AUDIT_FORWARDED": "all",
		})
		previous.Client(t, project).Do(harness.Get("/orders/7").With("User-Agent", "client-of-previous"))
		current.Client(t, project).Do(harness.Get("/orders/7").With("User-Agent", "client-of-current"))

		filters := []string{"--plan", "pro", "--route", "/orders", "--endpoint", "GET /orders/{id}", "--upstream", strings.TrimPrefix(api, "http://")}
		for _, g := range []*harness.Gateway{previous, current} {
			untilBothReleasesShown(t, g, append([]string{"audit"}, filters...), `"upstream_ms":`, `"user_agent":"client-of-`)
			untilBothReleasesShown(t, g, append([]string{"traffic", "--by", "agent"}, filters...), `"name":"client-of-`, `"requests":1,`)
		}
	})
}

func TestAudit_SharesCostsAndUpstreamFailures(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/crash":
			panic(http.ErrAbortHandler)
		case "/slow":
			<-r.Context().Done()
		default:
			fmt.Fprint(w, "{}")
		}
	}))
	t.Cleanup(api.Close)

	const policy = `
routes:
  /: {auth: required}
  /chat: {auth: required, cost: 30, cost_field: input_tokens + 5*output_tokens}
  /slow: {auth: required, timeout: 1s}
  /tls: {auth: required, upstream: "https://%s"}`
	previous, current := startBoth(t, fmt.Sprintf(policy, api.Listener.Addr()), harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_UPSTREAM": api.URL, "GATEWAY_AUDIT_FORWARDED": "all",
	})
	gateways := []*harness.Gateway{previous, current}

	for _, c := range []struct {
		path string
		want []string
	}{
		{path: "/chat", want: []string{`"cost_estimated":true`, `"credits":30`}},
		{path: "/crash", want: []string{`"code":"upstream_unavailable"`, "may have processed the request"}},
		{path: "/slow", want: []string{`"code":"upstream_timeout"`, "may have processed the request"}},
		{path: "/tls", want: []string{"(the port doesn't use TLS)", "the request was not sent"}},
	} {
		t.Run(c.path, func(t *testing.T) {
			for _, g := range gateways {
				g.Client(t, uuid.New()).Do(harness.Get(c.path))
			}
			for _, g := range gateways {
				untilBothReleasesShown(t, g, []string{"audit", "--path", c.path}, c.want...)
			}
		})
	}
}

// Neither release may count an end event as a second request, in either the history or a log file.
func TestAudit_CountsAStreamOnce(t *testing.T) {
	t.Parallel()
	api := fixture.StartStaticAPI(t, http.StatusOK, strings.Repeat("x", 1<<20)) // its size makes the response a stream
	previous, current := startBoth(t, "", harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_UPSTREAM": api, "GATEWAY_AUDIT_FORWARDED": "all",
	})
	current.Client(t, uuid.New()).Do(harness.Get("/export"))

	var log string
	testkit.Eventually(t, "the previous release finds the end event", func() bool {
		log = harness.Call(t, nil, "", "audit", "--since", "1h", "--json", "--admin", previous.AdminURL).Stdout
		return strings.Contains(log, `"operation":"stream"`)
	})

	file := harness.WriteFile(t, "audit.jsonl", log)
	for _, g := range []*harness.Gateway{previous, current} {
		for _, source := range [][]string{{"--admin", g.AdminURL}, {file}} {
			command := harness.CommandOf(t, g.Program, nil, append([]string{"traffic", "--json"}, source...)...)
			printed, err := command.CombinedOutput()
			if err != nil || strings.Count(string(printed), `"requests":`) != 1 || !strings.Contains(string(printed), `"requests":1,`) {
				t.Errorf("%s printed %s with the error %v, want one row with one request", command, printed, err)
			}
		}
	}
}

// untilBothReleasesShown runs a command of the gateway's own release against it until the JSON output contains each text
// twice, once per release.
func untilBothReleasesShown(t *testing.T, g *harness.Gateway, args []string, texts ...string) {
	t.Helper()
	testkit.Eventually(t, "gateway "+args[0]+" shows the requests of both releases", func() bool {
		command := harness.CommandOf(t, g.Program, nil, slices.Concat(args, []string{"--json", "--admin", g.AdminURL})...)
		printed, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, printed)
		}
		return !slices.ContainsFunc(texts, func(text string) bool { return strings.Count(string(printed), text) != 2 })
	})
}
