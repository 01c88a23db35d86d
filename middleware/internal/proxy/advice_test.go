package proxy_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/setup/ineffective"
)

// wantAdvice checks that the policy in text produces an error or warning that contains want.
func wantAdvice(t *testing.T, settings configs.Settings, text, want string) {
	t.Helper()
	var got string
	if p, err := policy.Parse("test", []byte(text)); err != nil {
		got = err.Error()
	} else {
		got = strings.Join(ineffective.Settings(settings, p), "\n")
	}

	if !strings.Contains(got, want) {
		t.Errorf("checking %s: got %q, want %q", text, got, want)
	}
}

func TestAdvice_FollowingItKeepsTheRouteProtected(t *testing.T) {
	t.Parallel()
	api := startNamed(t, "api")
	g := startGateway(t, api)

	for _, c := range []struct{ mistake, advice, followed, want string }{
		{"OPTIONS /a/*: {auth: off}, /: {auth: required}", "CORS preflights need no route", "/: {auth: required}", "401"},
		{"/a: {auth: deny, cost: 5, upstream: API}", "if the route should stay closed, remove its cost", "/a: {auth: deny, upstream: API}", "403"},
		{ // The route is only missing an upstream, so it doesn't stay closed and keeps its IP list.
			"/a: {auth: off, allowed_ips: 192.0.2.1}", "if the route should stay closed, remove the list",
			"/a: {auth: off, allowed_ips: 192.0.2.1, upstream: API}", "403",
		},
		{
			"/: {auth: required}, GET /a/*: {auth: required, upstream: API}", "or add a plain route for this path",
			"/: {auth: required}, /a: {upstream: API}", "401",
		},
	} {
		routes := func(text string) string { return "routes: {" + strings.ReplaceAll(text, "API", `"`+api+`"`) + "}" }
		wantAdvice(t, configs.Settings{ProxyAuth: configs.ProxyAuthOptional}, routes(c.mistake), c.advice)

		g.setPolicy("%s", routes(c.followed))
		g.get("/a/b").want(t, "an anonymous request after following "+c.advice, c.want)
	}
}

func TestAdvice_PreflightIsForwardedWithoutItsOwnRoute(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy("routes: {/: {auth: required}}")

	response := g.do("OPTIONS /a HTTP/1.1\r\nHost: api.example\r\nOrigin: https://app.example\r\nAccess-Control-Request-Method: GET\r\n\r\n")
	if response.StatusCode != http.StatusOK {
		t.Errorf("a preflight without a route of its own: got status %d, want the API's 200", response.StatusCode)
	}
}

func TestAdvice_EmptyTokenMessageAsksForAnyProjectCredential(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy("routes: {/: {auth: required}}")

	if got := g.get("/a", "Authorization: Bearer").errorResponse().Text; !strings.Contains(got, "your API key or access token") {
		t.Errorf("an empty token: got %q, want advice to send a credential of the project", got)
	}
	g.get("/a", "Authorization: Bearer "+newCredential(t, auth.Grant{Kind: auth.AuthUser, UserID: "u"})).want(t, "an access token", "api /a")
}
