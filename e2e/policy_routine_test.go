package e2e

import (
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// withPolicy returns a copy of settings that has a policy file with the given text, or none if text is empty.
func withPolicy(t *testing.T, settings harness.Settings, text string) harness.Settings {
	settings = maps.Clone(settings)
	delete(settings, "GATEWAY_POLICY_FILE")
	if text != "" {
		settings["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", text)
	}
	return settings
}

func startReady(t *testing.T, settings harness.Settings) *harness.Gateway {
	g := harness.Start(t, settings)
	g.UntilAdmin(t, "/readyz", "")
	return g
}

func wantForwarded(t *testing.T, c *harness.Client, path string) {
	t.Helper()
	if got := c.Do(harness.Get(path)); got.Status != http.StatusOK {
		t.Errorf("got %v, want the API's response", got)
	}
}

func TestPolicy_ForwardingGatewayNeedsTheFileOnceItsStoreHasSeenOne(t *testing.T) {
	t.Parallel()
	locksOnly := harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.StartRedis(t).URL()}
	forwarding := maps.Clone(locksOnly)
	forwarding["GATEWAY_UPSTREAM"] = fixture.StartStaticAPI(t, http.StatusOK, "a page")
	const policy = "routes: {/admin: {auth: deny}}"
	project, holder := uuid.New(), uuid.New()

	startReady(t, withPolicy(t, locksOnly, "default: {max_leases: 5}")).Stop()
	startReady(t, withPolicy(t, forwarding, "{}")).Stop()
	first := startReady(t, forwarding) // neither of those has recorded a policy
	first.Client(t, project).Acquire("job", holder, 600).Granted(http.StatusCreated)

	startReady(t, withPolicy(t, forwarding, policy)).Kill()
	wantForwarded(t, first.Client(t, project), "/admin") // a rollout stops no running gateway

	lacking := harness.Start(t, forwarding)
	lacking.Client(t, project).Do(harness.Get("/admin")).Want(http.StatusServiceUnavailable, "lock_service_unavailable").Mentions("GATEWAY_POLICY_FILE")
	lacking.WantAdmin("/readyz", http.StatusServiceUnavailable, "contains only {}")
	lacking.Client(t, project).Renew("job", holder, 600).Granted(http.StatusOK)
	lacking.ClientWith(t, "a.token.of-an-issuer").Renew("job", holder, 600).Want(http.StatusServiceUnavailable, "lock_service_unavailable")
	if check := harness.Call(t, forwarding, "", "check"); check.Code == 0 || !strings.Contains(check.Stderr, "GATEWAY_POLICY_FILE: not set") {
		t.Errorf("gateway check without the policy: got %+v, want a failure that names the setting", check)
	}

	wantForwarded(t, startReady(t, withPolicy(t, forwarding, "{}")).Client(t, project), "/admin")
	startReady(t, locksOnly).Client(t, project).Read("other").Free()
}

func TestPolicy_RenamedPlanLiftsNoQuota(t *testing.T) {
	t.Parallel()
	plans := func(names ...string) string {
		return "plans: {" + strings.Join(names, ": {requests_per_day: 1000}, ") + ": {requests_per_day: 1000}}"
	}
	f, shared := fixture.NewEmptyFleet(t, harness.BoltURL(t), harness.BoltURL(t))
	shared["GATEWAY_UPSTREAM"] = fixture.StartStaticAPI(t, http.StatusOK, "a page")
	settings := withPolicy(t, shared, plans("free", "unused"))
	file := settings["GATEWAY_POLICY_FILE"]
	g := startReady(t, settings)
	f.Gateways = [2]*harness.Gateway{g, g}

	project, holder := uuid.New(), uuid.New()
	f.Change(http.MethodPut, fixture.RegistryPath(project), `{"name": "acme", "plan": "free"}`)

	harness.Rewrite(t, file, plans("starter"))
	g.UntilAdmin(t, "/policy", "is missing, but registered projects use it (1)")
	wantForwarded(t, g.Client(t, project), "/orders")

	// A restart can't tell a rename from a plan that this fleet never had.
	g.Stop()
	g = startReady(t, settings)
	f.Gateways = [2]*harness.Gateway{g, g}
	customer := g.Client(t, project)
	customer.Do(harness.Get("/orders")).Want(http.StatusServiceUnavailable, "quota_unavailable").Mentions("plan")
	customer.Acquire("job", holder, 600).Granted(http.StatusCreated)

	// A plan that is already missing doesn't block a reload, and the error's advice works.
	harness.Rewrite(t, file, plans("starter", "pro"))
	testkit.Eventually(t, "the new plan is accepted", func() bool {
		return f.ManagerAt(g).Do(harness.Request{Method: http.MethodPatch, Path: fixture.RegistryPath(project), Body: `{"plan": "pro"}`}).Status == http.StatusOK
	})
	wantForwarded(t, customer, "/orders")
	harness.Rewrite(t, file, plans("pro")+"\nroutes: {/orders: {auth: deny}}")
	testkit.Eventually(t, "a file without the unused plan applies", func() bool { return customer.Do(harness.Get("/orders")).Status == http.StatusForbidden })

	g.Stop()
	wantForwarded(t, startReady(t, withPolicy(t, shared, "default: {requests_per_day: 1000}")).Client(t, project), "/orders")
}
