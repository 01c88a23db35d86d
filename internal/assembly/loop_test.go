package assembly_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

// serveOn serves a gateway on listeners whose addresses are known in advance. It returns the service log.
func (h *host) serveOn(t *testing.T, public, admin net.Listener, environ map[string]string) *testkit.Log {
	log := &testkit.Log{}
	environ["GATEWAY_STORE_TIMEOUT"] = "30s"
	g := open(t, gateway.Config{
		Store: newStore(t), Settings: loadSettings(t, environ), AuditLog: h.audit, Logger: log.Logger(),
	})
	h.Gateway = g

	ctx, stop := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- g.Serve(ctx, public, admin) }()
	t.Cleanup(func() {
		stop()
		must(t, testkit.Receive(t, served, "the gateway to shut down"))
	})

	testkit.Eventually(t, "the gateway is serving", func() bool { return log.Count("msg=serving") > 0 })
	return log
}

func TestLoop_IsReportedAndCostsNoCredits(t *testing.T) {
	t.Parallel()
	h := &host{t: t, project: uuid.New(), audit: &testkit.Log{}}
	var err error
	h.key, err = auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: h.project, KeyID: "k", IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(t, err)

	// The two gateways have the same signing secret, so they share the ten passes.
	policy := writePolicy(t, pricedRoutes+"default: {credits_per_month: 1000}")
	forwardTo := func(next net.Listener) map[string]string {
		return map[string]string{"GATEWAY_UPSTREAM": "http://" + next.Addr().String(), "GATEWAY_POLICY_FILE": policy, "GATEWAY_AUDIT_FORWARDED": "all"}
	}
	first, second := listenTCP(t), listenTCP(t)
	h.serveOn(t, second, listenTCP(t), forwardTo(first))
	log := h.serveOn(t, first, listenTCP(t), forwardTo(second))

	response, body := proxyFixture{h, "http://" + first.Addr().String()}.get("/scrape")
	if response.StatusCode != http.StatusBadGateway {
		t.Fatalf("GET /scrape: got status %d and body %s, want 502", response.StatusCode, body)
	}

	testkit.Eventually(t, "ten passes and the refusal are audited", func() bool { return h.audit.Count(`"operation":"forward"`) >= 11 })
	if h.audit.Count(`"status":400`) != 10 || h.audit.Count(`"status":502`) != 1 || h.audit.Count(`"credits":`) > 0 {
		t.Errorf("after one loop, want ten events with 400, one with 502 and no credits, got:\n%s", h.audit)
	}
	for event := range strings.Lines(h.audit.String()) {
		if strings.Contains(event, `"operation":"forward"`) && !strings.Contains(event, "forwarding loop") {
			t.Errorf("got the audit event %s, want it to name the forwarding loop", event)
		}
	}
	testkit.Eventually(t, "the service log names the loop", func() bool { return log.Count("forwarding loop") > 0 })
}

func TestOwnListeners_AreReportedAtStartupAndOnReload(t *testing.T) {
	t.Parallel()
	public, admin := listenTCP(t), listenTCP(t)
	policy := writePolicy(t, "{}")
	h := &host{t: t, audit: &testkit.Log{}}
	log := h.serveOn(t, public, admin, map[string]string{"GATEWAY_UPSTREAM": "http://" + public.Addr().String(), "GATEWAY_POLICY_FILE": policy})

	if want := public.Addr().String() + " is the gateway's own address (GATEWAY_ADDR)"; log.Count(want) != 1 {
		t.Errorf("at startup, want one warning with %q, got:\n%s", want, log)
	}

	must(t, os.WriteFile(policy, fmt.Appendf(nil, "routes: {/ops: {upstream: 'http://%s', auth: service_role}}", public.Addr()), 0o600))
	h.Reload()
	want := "upstream of route /ops: " + public.Addr().String() + " is the gateway's own address (GATEWAY_ADDR)"
	testkit.Eventually(t, "the reload logs: "+want, func() bool { return log.Count(want) > 0 })
}
