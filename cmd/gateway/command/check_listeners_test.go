package command

import (
	"net/http/httptest"
	"testing"
)

func TestCheck_WarnsIfAnUpstreamIsTheGateway(t *testing.T) {
	running := httptest.NewServer(nil) // stands in for the gateway, because check connects to the upstream
	defer running.Close()

	s := checkTerminal(t, map[string]string{"GATEWAY_UPSTREAM": running.URL, "GATEWAY_PROXY_AUTH": "required"})
	s.succeeds("check --strict")
	for _, variable := range []string{"GATEWAY_ADDR", "GATEWAY_ADMIN_ADDR"} {
		s.with(variable, running.Listener.Addr().String()).fails("check --strict", "is the gateway's own address ("+variable+")")
	}
}

// The gateway may listen elsewhere, and policy check doesn't read its addresses.
func TestPolicyCheck_AllowsAnUpstreamAtTheDefaultAddresses(t *testing.T) {
	file := writePolicy(t, "routes: {/: {upstream: 'http://localhost:8080'}, /b: {upstream: 'http://localhost:9090'}}")
	checkTerminal(t, map[string]string{"GATEWAY_POLICY_FILE": file}).succeeds("policy check --strict")
}
