package servecmd_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/testkit"
)

// startWithIssuer starts a gateway that requires the given audience in an issuer's tokens. It also returns a token from that
// issuer, whose audience is always "locks".
func startWithIssuer(t *testing.T, server *keyServer, audience string) (g *clitest.Gateway, token string) {
	t.Helper()
	token = server.publish(t, "first")
	g = clitest.StartGateway(t, map[string]string{
		"GATEWAY_UPSTREAM": server.URL,
		"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "issuers: {ci: {jwks_url: '"+server.URL+"', rules: [{audience: "+audience+
			", subjects: job, role: service_role, permissions: ['*'], project: "+uuid.NewString()+"}]}}"),
	})
	testkit.Eventually(t, "the keys are fetched", func() bool { return g.StatusFor(token) != http.StatusServiceUnavailable })
	return g, token
}

func TestIssuer_TokenIdentityAppearsInHolderAndAuditLog(t *testing.T) {
	g, token := startWithIssuer(t, newKeyServer(t), "locks")
	g.Send("POST /locks/a/lease HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer %s\r\nX-Volcano-Lock-Token: %s\r\nContent-Length: 18\r\n\r\n"+
		`{"ttl_seconds":60}`, token, uuid.New())
	g.ShutDown()
	clitest.WantTexts(t, g.Audit.String(), `"user_id":"job","issuer":"ci","operation":"acquire"`, `"holder":"job at 127.0.0.1"`)

	g, _ = startWithIssuer(t, newKeyServer(t), "api")
	g.ShutDown()
	clitest.WantTexts(t, g.Audit.String(), `"issuer":"ci"`, `"code":"unauthorized","reason":"Not accepted: the credential was issued for a different audience (aud); request one for this API."`)
}

func TestKeyInspect_ShowsASubjectThatNoRuleMatches(t *testing.T) {
	server := newKeyServer(t)
	file := clitest.WritePolicy(t, "issuers: {ci: {jwks_url: '"+server.URL+"', audience: locks, subjects: other, project: "+cli.ExampleProject+"}}")

	s := clitest.Terminal{T: t, App: app, Environ: map[string]string{"GATEWAY_POLICY_FILE": file}, Stdin: server.publish(t, "first")}
	s.Fails("key inspect", `"valid": false`, "list of allowed subjects", `"claimed_subject": "job"`)
}

func TestIssuer_UnknownKeyGetsRetryable503(t *testing.T) {
	server := newKeyServer(t)
	g, _ := startWithIssuer(t, server, "locks")
	token := server.publish(t, "second")
	server.keys.Store(nil)
	const requests = 200
	for range requests {
		response, body := g.Send("GET /orders HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer %s\r\n\r\n", token)
		if response.StatusCode != http.StatusServiceUnavailable || response.Header.Get("Retry-After") == "" {
			t.Fatalf("request with an unknown signing key: got %+v, want 503 with Retry-After: %s", response, body)
		}
	}
	metrics := httptest.NewRecorder()
	g.Admin().ServeHTTP(metrics, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/metrics", nil))
	clitest.WantTexts(t, metrics.Body.String(), `{code="key_unknown",operation="forward",status="503"}`,
		`gateway_issuer_keys{issuer="ci"} 1`, `gateway_issuer_last_fetch_successful{issuer="ci"} 0`)
	g.ShutDown()
	if lines := strings.Count(g.Audit.String(), "may be a new key"); lines == 0 || lines == requests {
		t.Errorf("got %d audit lines for %d requests, want some but not one per request", lines, requests)
	}
}

// With optional authentication, a stream admitted as anonymous would stay anonymous for as long as it's open.
func TestIssuer_QueryTokenWithUnknownKeyIsNotTreatedAsAnonymous(t *testing.T) {
	server := newKeyServer(t)
	g, _ := startWithIssuer(t, server, "locks")
	token := server.publish(t, "second")
	server.keys.Store(nil)
	_, body := g.Send("GET /events?access_token=%s HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\n\r\n", token)
	clitest.WantTexts(t, body, "may be a new key")
}

// The platform's SDKs give up their lock after one failed renewal.
func TestIssuer_RenewalWaitsForANewKey(t *testing.T) {
	server := newKeyServer(t)
	g, token := startWithIssuer(t, server, "locks")
	owner := uuid.New()
	lease := func(method, token string) int {
		response, _ := g.Send("%s /locks/a/lease HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer %s\r\nX-Volcano-Lock-Token: %s\r\n"+
			"Content-Length: 18\r\n\r\n"+`{"ttl_seconds":60}`, method, token, owner)
		return response.StatusCode
	}
	lease(http.MethodPost, token)
	token = server.publish(t, "second")
	keys := server.keys.Swap(nil)
	if status := lease(http.MethodPost, token); status != http.StatusServiceUnavailable {
		t.Fatalf("acquire with an unknown signing key: got status %d, want 503", status)
	}
	server.keys.Store(keys) // the gateway retries the failed fetch after a second
	if status := lease(http.MethodPatch, token); status != http.StatusOK {
		t.Errorf("renewal with the new signing key: got status %d, want 200", status)
	}
}
