package checkcmd

import (
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
)

func TestCheckOffline_ContactsNoServer(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.Config.ConnState = func(net.Conn, http.ConnState) { t.Error("check --offline connected to a server") }
	server.Start()
	defer server.Close()

	address := server.Listener.Addr().String()
	clitest.CheckTerminal(t, app, map[string]string{
		"GATEWAY_STORE": "redis://" + address, "GATEWAY_REGISTRY": "postgres://" + address + "/locks",
		"GATEWAY_UPSTREAM": server.URL, "GATEWAY_JWKS_URL": server.URL,
	}).Succeeds("check --offline")
}

func TestCheckOffline_FailsIfTheGatewayWouldNotStart(t *testing.T) {
	s := clitest.CheckTerminal(t, app, map[string]string{"GATEWAY_UPSTREAM": "http://127.0.0.1:3000"})
	withPolicy := func(text string) clitest.Terminal { return s.With("GATEWAY_POLICY_FILE", clitest.WritePolicy(t, text)) }

	s.With("GATEWAY_PROXY_AUTH", "maybe").Fails("check --offline", "GATEWAY_PROXY_AUTH")
	withPolicy("unknown: 1").Fails("check --offline", "policy.yaml:1")
	withPolicy("routes: {/: {auth: required, send_secret: true}}").Fails("check --offline", "GATEWAY_UPSTREAM_SECRET isn't set")
}
