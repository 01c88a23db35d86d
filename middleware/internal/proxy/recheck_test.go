package proxy_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store"
)

// The request was counted against the old project, so forwarding it would bypass the new project's limits.
func TestAfterAWait_RequestIsRefusedIfItsProjectChanged(t *testing.T) {
	t.Parallel()
	keys, token := startIssuer(t)
	g := startBusyGateway(t, serveEvents, withCapacityOfOne)

	const issuer = "issuers: {login: {jwks_url: '%s/keys', audience: api, project: %s, role: authenticated}}"
	g.setPolicy(issuer, keys, uuid.New())
	testkit.Eventually(t, "the keys are fetched", func() bool { return g.issuers.Status()["login"].Keys > 0 })
	waiter := g.queue(requestText("GET /", "Authorization: Bearer "+token))

	g.setPolicy(issuer, keys, uuid.New())
	g.free()

	const reason = "while the request was waiting"
	if r := waiter.read(http.MethodGet); r.StatusCode != http.StatusUnauthorized || !strings.Contains(r.body, reason) {
		t.Errorf("after its issuer's project changed, the request got %d %s; want 401 with %q", r.StatusCode, r.body, reason)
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

func TestAfterAWait_GatewayHandlesPreflightIfCORSWasAdded(t *testing.T) {
	t.Parallel()
	g := startBusyGateway(t, serveEvents, withCapacityOfOne)
	const listed = "https://a.example"
	cases := []struct{ path, origin, status, allowed string }{
		{path: "/a", origin: listed, status: "204", allowed: listed},
		{path: "/a", origin: "https://b.example", status: "403"},
		{path: "/open", origin: listed, status: "204", allowed: listed},
		{path: "/closed", origin: listed, status: "204", allowed: listed},
		{path: "/Closed", origin: listed, status: "204", allowed: listed},
	}

	var waiters []*client
	for _, c := range cases {
		waiters = append(waiters, g.queue(requestText("OPTIONS "+c.path, "Origin: "+c.origin, "Access-Control-Request-Method: PUT")))
	}
	g.setPolicy("routes: {/: {auth: required, cors: {origins: %q}}, /open: {auth: off}, /closed: {auth: deny}}", listed)
	g.free()

	for i, c := range cases {
		what := "a preflight for " + c.path + " from " + c.origin
		r := waiters[i].read(http.MethodOptions)
		r.want(t, what, c.status)
		if got := r.Header.Get("Access-Control-Allow-Origin"); got != c.allowed {
			t.Errorf("%s allows the origin %q, want %q", what, got, c.allowed)
		}
	}
	if got := g.forwarded.Load(); got != 0 {
		t.Errorf("the upstream got %d requests, want none", got)
	}
}

func TestAfterAWait_RouteClosedDuringAdmissionForwardsNothing(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, serveEvents))
	g.setPolicy("default: {requests_per_minute: 10}")
	g.store.decide = func() (store.Decision, error) {
		g.setPolicy("routes: {/closed: {auth: deny}}")
		return store.Decision{}, store.ErrDown
	}

	key := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole})
	g.get("/closed", key).want(t, "a request whose route was closed while it was counted", "403")
}
