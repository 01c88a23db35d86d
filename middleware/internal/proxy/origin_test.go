package proxy_test

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/lockcore/store"
)

func TestErrors_SetAllowOriginAfterPanicOrParseError(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy("default: {requests_per_minute: 1}")
	g.store.decide = func() (store.Decision, error) { panic("a bug") }
	const page = "https://app.test"
	cookies := "Cookie: " + strings.Repeat("x", protocol.MaxHeader)
	for name, c := range map[string]struct{ first, second, status, allowed string }{
		"panic": {
			first: "Origin: " + page, second: "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.Anon}),
			status: "500", allowed: page,
		},
		"too large":               {first: "origin: " + page, second: cookies, status: "431", allowed: page},
		"origin beyond the limit": {first: cookies, second: "Origin: " + page, status: "431", allowed: "*"},
		"invalid origin":          {first: "Origin: a\rb", second: cookies, status: "400", allowed: "*"},
		"invalid length":          {first: "Accept: */*", second: "Content-Length: x", status: "400", allowed: "*"},
	} {
		r := g.get("/", c.first, c.second)
		r.want(t, name, c.status)
		if r.Header.Get("Access-Control-Allow-Origin") != c.allowed || r.Header.Get("Vary") != "Origin" {
			t.Errorf("%s: got headers %v, want Access-Control-Allow-Origin: %s and Vary: Origin", name, r.Header, c.allowed)
		}
	}
}
