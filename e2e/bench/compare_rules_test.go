package bench

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareRules prints the cost of forwarding with 100 routes that require a role, a project and a permission. The
// baseline is 100 routes that only require a credential, served by the -against binary if one is given.
func TestCompareRules(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	upstream := fixture.StartNginx(t, `location / { return 200 "`+strings.Repeat("x", 1024)+`"; }`, "")
	project, secret := uuid.New(), harness.NewSecret()
	withRoutes := func(auth string) harness.Settings {
		routes := []byte("routes:\n")
		for i := range 100 {
			routes = fmt.Appendf(routes, "  /api/service-%d: {auth: %s}\n", i, auth)
		}
		return harness.Settings{
			"GATEWAY_UPSTREAM": "http://" + upstream.Address, "GATEWAY_JWT_SECRET": secret,
			"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", string(routes)),
		}
	}
	rules := withRoutes(fmt.Sprintf("{roles: [authenticated, service_role], projects: [%s, %s], permissions: [orders]}", uuid.New(), project))
	names := []any{"rules", "required"}
	servers := []server{startMeasured(t, harness.Binary(), rules), startMeasured(t, harness.Binary(), withRoutes("required"))}
	if *against != "" {
		names = append(names, "other gateway")
		servers = append(servers, startMeasured(t, *against, withRoutes("required")))
	}
	t.Setenv("CREDENTIAL", harness.New(t, rules).Client(t, project).Credential)
	printRow("", names...)
	printRow("CPU time per request, 100 routes", cpuPerRequest(t, servers, `wrk.path = "/api/service-57/orders/4711";`+setCredential)...)
}
