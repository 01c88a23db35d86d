package command

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestAdmin_AcceptsOnlyKnownHosts(t *testing.T) {
	g := startGateway(t, map[string]string{"GATEWAY_ADMIN_HOSTS": "gateway.internal, 203.0.113.5"})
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

func TestAdmin_RefusesCrossOriginWrites(t *testing.T) {
	g := startGateway(t, nil)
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
