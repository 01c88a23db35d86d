package proxy_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

// The request was counted for the old project, so it would get past the limits of the new one.
func TestAfterAWait_RequestIsNotSentForAnotherProject(t *testing.T) {
	t.Parallel()
	keys, token := startIssuer(t)
	g := startBusyGateway(t, serveEvents, withCapacityOfOne)

	const issuer = "issuers: {login: {jwks_url: '%s/keys', audience: api, project: %s, role: authenticated}}"
	g.setPolicy(issuer, keys, uuid.New())
	testkit.Eventually(t, "the keys are fetched", func() bool { return g.issuers.Status()["login"].Keys > 0 })
	waiter := g.queue(requestText("GET /", "Authorization: Bearer "+token))

	g.setPolicy(issuer, keys, uuid.New())
	g.free()

	const reason = "while the request waited"
	if r := waiter.read(http.MethodGet); r.StatusCode != http.StatusUnauthorized || !strings.Contains(r.body, reason) {
		t.Errorf("after its issuer got another project, the request got %d %s; want 401 with %q", r.StatusCode, r.body, reason)
	}
	if got := g.forwarded.Load(); got != 0 {
		t.Errorf("the upstream got %d requests, want none", got)
	}
}

func TestAfterAWait_PreflightWithAKeyIsCheckedAgain(t *testing.T) {
	t.Parallel()
	g := startBusyGateway(t, serveEvents, withCapacityOfOne)
	project := uuid.New()
	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "k"})

	g.setPolicy("routes: {/a: {auth: required, preflight: refuse}}")
	waiter := g.queue(requestText("OPTIONS /a", key, "Origin: https://a.example", "Access-Control-Request-Method: GET"))

	g.setPolicy("routes: {/a: {auth: required, preflight: forward}}\nprojects: {%s: {revoked_keys: [k]}}", project)
	g.free()
	waiter.read(http.MethodOptions).want(t, "a preflight whose key was revoked while it waited", "401")
}
