package checkcmd

import (
	"net/http/httptest"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
)

func TestCheck_WarnsIfAnUpstreamIsTheGateway(t *testing.T) {
	running := httptest.NewServer(nil) // stands in for the gateway, because check connects to the upstream
	defer running.Close()

	s := clitest.CheckTerminal(t, app, map[string]string{"GATEWAY_UPSTREAM": running.URL, "GATEWAY_PROXY_AUTH": "required"})
	s.Succeeds("check --strict")
	s.With("GATEWAY_ADDR", running.Listener.Addr().String()).Fails("check --strict", "is the gateway's own address (GATEWAY_ADDR)")
}

// The gateway may listen elsewhere, and policy check doesn't read its addresses.
func TestPolicyCheck_AllowsAnUpstreamAtTheDefaultAddresses(t *testing.T) {
	file := clitest.WritePolicy(t, "routes: {/: {upstream: 'http://localhost:8080'}, /b: {upstream: 'http://localhost:9090'}}")
	clitest.CheckTerminal(t, app, map[string]string{"GATEWAY_POLICY_FILE": file}).Succeeds("policy check --strict")
}
