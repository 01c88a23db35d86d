package proxy_test

import (
	"strings"
	"testing"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware"
)

func TestErrors_AllowOriginAfterPanicAndParseError(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startNamed(t, "api"))
	g.setPolicy("default: {requests_per_minute: 1}")
	g.store.decide = func() (store.Decision, error) { panic("a bug") }
	const page = "https://app.test"
	cookies := "Cookie: " + strings.Repeat("x", middleware.MaxHeader)
	for name, c := range map[string]struct{ first, second, status, allowed string }{
		"panic":                   {"Origin: " + page, "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.Anon}), "500", page},
		"too large":               {"origin: " + page, cookies, "431", page},
		"origin beyond the limit": {cookies, "Origin: " + page, "431", "*"},
		"invalid origin":          {"Origin: a\rb", cookies, "400", "*"},
		"invalid length":          {"Accept: */*", "Content-Length: x", "400", "*"},
	} {
		r := g.get("/", c.first, c.second)
		r.want(t, name, c.status)
		if r.Header.Get("Access-Control-Allow-Origin") != c.allowed || r.Header.Get("Vary") != "Origin" {
			t.Errorf("%s: %v", name, r.Header)
		}
	}
}
