package servecmd_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
)

func TestAdmin_AcceptsOnlyKnownHosts(t *testing.T) {
	g := clitest.StartGateway(t, map[string]string{"GATEWAY_ADMIN_HOSTS": "gateway.internal, 203.0.113.5"})
	for host, want := range map[string]bool{
		"localhost:9090":        true,
		"127.0.0.1:9090":        true,
		"[::1]:9090":            true,
		"10.0.0.7:9090":         true, // as sent by a Kubernetes probe
		"[::ffff:10.0.0.7]":     true,
		"Gateway.Internal:9090": true,
		"203.0.113.5":           true,
		"":                      true, // browsers never omit the host
		"10.1.2.3:32768":        true,
		"attacker.example:9090": false,
		"localhost.example":     false,
		"127.0.0.1.example":     false,
	} {
		for _, path := range []string{"/", "/healthz", "/readyz", "/readyz/forwarding", "/policy", "/jwks", "/audit?request_id=x", "/metrics", "/openapi.yaml"} {
			request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil)
			request.Host = host
			response := httptest.NewRecorder()
			g.Admin().ServeHTTP(response, request)
			if refused := response.Code == http.StatusForbidden; refused == want {
				t.Errorf("GET %s with host %q: got status %d, want the host accepted: %t", path, host, response.Code, want)
			} else if refused && !strings.Contains(response.Body.String(), "GATEWAY_ADMIN_HOSTS") {
				t.Errorf("the error doesn't name the setting: %s", response.Body)
			}
		}
	}
}

func TestAdmin_GivesProxiedRequestsOnlyHealthAndMetricsUntilAPasswordIsSet(t *testing.T) {
	get := func(g *clitest.Gateway, path, password string) int {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+g.AdminListener.Addr().String()+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("X-Forwarded-For", "203.0.113.9")
		request.SetBasicAuth("admin", password)

		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		return response.StatusCode
	}

	withoutPassword := clitest.StartGateway(t, nil)
	withPassword := clitest.StartGateway(t, map[string]string{"GATEWAY_ADMIN_PASSWORD": "sesame"})
	public, private := [3]int{200, 200, 200}, [3]int{403, 401, 200}
	for path, want := range map[string][3]int{
		"/healthz": public, "/readyz": public, "/readyz/forwarding": public, "/metrics": public,
		"/audit?project=6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11": private,
		"/": private, "/usage": private, "/keys": private, "/policy": private,
	} {
		got := [3]int{get(withoutPassword, path, "sesame"), get(withPassword, path, "guess"), get(withPassword, path, "sesame")}
		if got != want {
			t.Errorf("GET %s with no password set, a wrong one and the right one: got %v, want %v", path, got, want)
		}
	}
}

func TestAdmin_RefusesCrossOriginWrites(t *testing.T) {
	g := clitest.StartGateway(t, nil)
	for origin, want := range map[string]int{"http://attacker.example": http.StatusForbidden, "http://127.0.0.1:9090": http.StatusNotFound} {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "http://127.0.0.1:9090/no-such-page", nil)
		request.Header.Set("Origin", origin)
		response := httptest.NewRecorder()
		g.Admin().ServeHTTP(response, request)
		if response.Code != want {
			t.Errorf("POST from origin %s: got status %d, want %d", origin, response.Code, want)
		}
	}
}

func TestAdmin_ShowsWarningsAndRefusedPolicy(t *testing.T) {
	path := clitest.WritePolicy(t, "default: {requests_per_minute: 5, caller_requests_per_minute: 5}")
	g := clitest.StartGateway(t, map[string]string{"GATEWAY_POLICY_FILE": path})
	var status struct{ Warnings []string }
	g.GetAdmin("/policy", &status)
	clitest.WantTexts(t, strings.Join(status.Warnings, "\n"), "policy.yaml:1: default: caller", "nothing is forwarded")

	for _, text := range []string{"unknown: 1", "{}"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		g.Reload()
		var health struct{ Warning string }
		if code := g.GetAdmin("/readyz", &health); code != http.StatusOK || strings.Contains(health.Warning, "was refused") != (text != "{}") {
			t.Errorf("/readyz with policy %s: got status %d and warning %q, want 200 and a refusal only for an invalid policy", text, code, health.Warning)
		}
	}
}
