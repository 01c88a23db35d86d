package e2e

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// startRefusingProxy starts an HTTP proxy that counts requests and responds with 502. Tests that use it need a separate
// process, because Go reads HTTP_PROXY only once.
func startRefusingProxy(t *testing.T) (proxy *httptest.Server, proxied *atomic.Int64) {
	t.Helper()
	proxied = new(atomic.Int64)
	proxy = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		proxied.Add(1)
		w.WriteHeader(http.StatusBadGateway)
	}))
	t.Cleanup(proxy.Close)
	return proxy, proxied
}

func TestLocksURL_BypassesProxyForLocalAddresses(t *testing.T) {
	t.Parallel()
	proxy, proxied := startRefusingProxy(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"code":"forbidden","error":"Reached directly."}`, http.StatusForbidden)
	}))
	t.Cleanup(server.Close)

	for host, wantProxied := range map[string]bool{"": false, "0.0.0.0": false, "gateway.test": true} {
		for _, command := range []string{"run job --wait 0 -- /bin/sh", "locks", "project list"} {
			url := strings.Replace(server.URL, "127.0.0.1", host, 1)
			r := harness.Call(t, harness.Settings{"HTTP_PROXY": proxy.URL, "LOCKS_URL": url, "LOCKS_KEY": "sk-key"}, "", strings.Fields(command)...)

			if isProxied := proxied.Swap(0) > 0; isProxied != wantProxied {
				t.Errorf("gateway %s at %s: used the proxy = %v, want %v; stderr: %s", command, url, isProxied, wantProxied, r.Stderr)
			}
			if !wantProxied && !strings.Contains(r.Stderr, "Reached directly") {
				t.Errorf("gateway %s at %s printed %q, want the server's refusal", command, url, r.Stderr)
			}
		}
	}
}

func TestAdminCommands_BypassProxyForLocalAddresses(t *testing.T) {
	t.Parallel()
	proxy, proxied := startRefusingProxy(t)

	password := harness.WriteFile(t, "password", harness.NewSecret())
	g := harness.Start(t, harness.Settings{"GATEWAY_ADMIN_PASSWORD_FILE": password})
	port := g.AdminURL[strings.LastIndex(g.AdminURL, ":"):]
	ask := func(host, command string) harness.Result {
		environ := harness.Settings{"HTTP_PROXY": proxy.URL, "GATEWAY_ADMIN_ADDR": host + port, "GATEWAY_ADMIN_PASSWORD_FILE": password}
		return harness.Call(t, environ, "", strings.Fields(command)...)
	}

	for host, commands := range map[string][]string{
		"":        {"status", "audit --since 1h", "traffic", "usage", "jobs", "key list", "health"},
		"0.0.0.0": {"status"},
		"[::]":    {"status"},
	} {
		for _, command := range commands {
			r := ask(host, command)
			if sent := proxied.Swap(0); r.Code != 0 || sent != 0 {
				t.Errorf("gateway %s at %s: got exit code %d and %d proxied requests, want 0 and 0; stderr: %s", command, host+port, r.Code, sent, r.Stderr)
			}
		}
	}

	ask("gateway.test", "status").WantError(t, "status 502") // the proxy's response
}
