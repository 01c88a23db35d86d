package e2e

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

// startRefusingProxy starts a proxy that counts its requests. Its tests need whole processes, because Go reads
// HTTP_PROXY only once.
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

func TestLocksURL_ReachesThisMachineWithoutAProxy(t *testing.T) {
	t.Parallel()
	proxy, proxied := startRefusingProxy(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"code":"forbidden","error":"Reached directly."}`, http.StatusForbidden)
	}))
	t.Cleanup(server.Close)

	for host, wantProxied := range map[string]bool{"": false, "0.0.0.0": false, "gateway.test": true} {
		for _, command := range []string{"run job --wait 0 -- /bin/sh", "locks", "project list"} {
			url := strings.Replace(server.URL, "127.0.0.1", host, 1)
			r := call(t, settings{"HTTP_PROXY": proxy.URL, "LOCKS_URL": url, "LOCKS_KEY": "sk-key"}, "", strings.Fields(command)...)

			if isProxied := proxied.Swap(0) > 0; isProxied != wantProxied {
				t.Errorf("gateway %s at %s has used the proxy: %v; want %v: %s", command, url, isProxied, wantProxied, r.stderr)
			}
			if !wantProxied && !strings.Contains(r.stderr, "Reached directly") {
				t.Errorf("gateway %s at %s has printed %q, want the server's refusal", command, url, r.stderr)
			}
		}
	}
}

func TestAdminCommands_ReachThisMachineWithoutAProxy(t *testing.T) {
	t.Parallel()
	proxy, proxied := startRefusingProxy(t)

	password := writeFile(t, "password", newSecret())
	g := start(t, settings{"GATEWAY_ADMIN_PASSWORD_FILE": password})
	port := g.admin[strings.LastIndex(g.admin, ":"):]
	ask := func(host, command string) result {
		environ := settings{"HTTP_PROXY": proxy.URL, "GATEWAY_ADMIN_ADDR": host + port, "GATEWAY_ADMIN_PASSWORD_FILE": password}
		return call(t, environ, "", strings.Fields(command)...)
	}

	for host, commands := range map[string][]string{
		"":        {"status", "audit --since 1h", "traffic", "usage", "jobs", "key list", "health"},
		"0.0.0.0": {"status"},
		"[::]":    {"status"},
	} {
		for _, command := range commands {
			r := ask(host, command)
			if sent := proxied.Swap(0); r.code != 0 || sent != 0 {
				t.Errorf("gateway %s at %s: exit code %d, and %d requests at the proxy; want 0 and 0: %s", command, host+port, r.code, sent, r.stderr)
			}
		}
	}

	ask("gateway.test", "status").wantError(t, "status 502") // the proxy's response
}
