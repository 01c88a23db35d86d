package e2e

import (
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// These policies are well-formed. Their mistakes show up only when the route table is built, which also needs the settings.
func TestPatterns_UnsafePolicyFailsReloadCheckAndStartup(t *testing.T) {
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()

	for name, c := range map[string]struct {
		policy string
		words  []string
	}{
		"POST is weaker than DELETE": {
			"routes:\n  /orders: {auth: required}\n  DELETE /orders/*: {auth: service_role}",
			[]string{"route /orders (line 2)", "route DELETE /orders/* (line 3)", "api_ignores_method_field: true", "Rails and Laravel"},
		},
		"another prefix leads to a pattern's paths": {
			"routes:\n  /: {auth: required}\n  /v1: {auth: required, strip_prefix: true}\n  POST /orders/*: {auth: service_role}",
			[]string{"POST /orders/*", "route /v1 (line 3)", "/v1/orders"},
		},
	} {
		cases.Run(name, func(t *testing.T) {
			path := harness.WriteFile(t, "policy.yaml", "routes: {/: {auth: deny}}")
			given := harness.Settings{"GATEWAY_UPSTREAM": fixture.StartFailingAPI(t).URL, "GATEWAY_POLICY_FILE": path}
			g := harness.Start(t, given)

			harness.Rewrite(t, path, c.policy)
			g.Signal(syscall.SIGHUP)
			testkit.Eventually(t, "the reload's error names both routes", func() bool { return hasLogged(g, "ERROR", c.words...) })
			g.ClientWith(t, "").Do(harness.Get("/orders")).Want(http.StatusForbidden, "forbidden") // the last good policy still applies

			for _, args := range [][]string{{"policy", "check", path}, {"check"}, {"serve"}} {
				r := harness.Call(t, harness.New(t, given).Settings, "", args...)
				if r.Code != 1 || !fixture.ContainsAll(r.Stderr, c.words) {
					t.Errorf("gateway %s: got %+v, want exit code 1 and an error with %q", strings.Join(args, " "), r, c.words)
				}
			}
		})
	}
}
