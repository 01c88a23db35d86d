package hooks_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway"
)

func TestRequestHeaders_FilterReplacesAllClientValues(t *testing.T) {
	t.Parallel()
	all := filters{
		"set": doing(func(c *fiber.Ctx) {
			for _, name := range []string{"X-Team", "X-Region", "Authorization"} {
				c.Request().Header.Set(name, "own")
			}
			c.Request().Header.DelCookie("session")
		}),
		"del": doing(func(c *fiber.Ctx) {
			c.Set("X-Seen", c.Get("X-Debug"))
			c.Request().Header.Del("X-Debug")
			c.Request().Header.Del("Cookie")
		}),
	}
	p := start(t, setup{
		Config: gateway.Config{Filters: all, FilterHeaders: []string{"X-Team", "+X-Region"}},
		policy: "routes: {/set: {auth: off, filters: set}, /del: {auth: off, filters: del}}",
	})

	for _, c := range []struct {
		path, sent string
		want       map[string]string
	}{
		{"/", "X-Team: a|x_team: a|X.Team: a|X-Region: a|X_Region: b", map[string]string{
			"X-Team": "", "X_Team": "", "X.Team": "", "X-Region": "a", "X_Region": "",
		}},
		{"/set", "X-Team: own|X-Region: a|Authorization: a|Cookie: session=1; b=2|Cookie: session=3|X-Other: a|X-Other: b", map[string]string{
			"X-Team": "own", "X-Region": "own", "Authorization": "own", "Cookie": "b=2", "X-Other": "a|b",
		}},
		{"/set", "X-Region: own|X-Region: a|X_Region: a|Authorization:|Authorization: a", map[string]string{
			"X-Region": "own", "X_Region": "", "Authorization": "own",
		}},
		{"/set", "Connection: X-Team, X-Region|X-Region: own", map[string]string{"X-Team": "own", "X-Region": "own"}},
		{"/del", "X-Debug: a|x-debug: b|X_Debug: c|Cookie: a=1|X_Other: a", map[string]string{
			"X-Debug": "", "X_Debug": "", "Cookie": "", "X_Other": "a",
		}},
		{"/del", "X-Debug: a|X-Debug: b|X-Other: a|X-Other: b|X-Other: c", map[string]string{"X-Debug": "", "X-Other": "a|b|c"}},
		{"/del", "X_Debug: a|X.Debug: b", map[string]string{"X-Debug": "", "X_Debug": "", "X.Debug": ""}},
	} {
		wantHeaders(t, p.apiGets("GET "+c.path, strings.Split(c.sent, "|")...), c.want)
	}

	wantHeaders(t, p.send("GET /del", "X_Debug: a").Header, map[string]string{"X-Seen": ""})
	if got := p.apiGets("GET /del", "X_Other: a"); got["X-Other"] != nil {
		t.Errorf("sending X_Other: the API got %v, want no X-Other, a spelling meant only for the filter", got)
	}

	p.send("TRACE /set").want(403, "refused")
	p.wantNothingForwarded()
	p.send("TRACE /del").want(200, "")
}

func TestResponseHeaders_FilterOverridesAPIButNotGateway(t *testing.T) {
	t.Parallel()
	set := func(c *fiber.Ctx) error {
		for _, name := range []string{"Cache-Control", "X-RateLimit-Limit", "X-Volcano-Request-Id", "Access-Control-Allow-Origin"} {
			c.Set(name, "filter")
		}
		c.Append("Vary", "X-A", "X-B")
		c.Response().Header.Add("Set-Cookie", "filter=1")
		c.Response().Header.Add("Link", "a")

		defer c.Response().Header.Add("Link", "b")
		return c.Next()
	}
	p := start(t, setup{
		Config: gateway.Config{Filters: filters{"set": set}},
		policy: `default: {requests_per_minute: 50}
routes:
  /: {auth: required, filters: set}
  /cors: {auth: required, cors: {origins: [https://app.example]}}`,
		api: func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/broken" {
				panic(http.ErrAbortHandler)
			}
			for _, name := range []string{"Cache-Control", "Link", "Vary", "Access-Control-Allow-Origin", "Content-Type"} {
				w.Header().Set(name, "api")
			}
			w.Header().Set("Set-Cookie", "api=1")
		},
	})

	r := p.send("GET /", p.bearer).want(200, "")
	wantHeaders(t, r.Header, map[string]string{
		"Cache-Control": "filter", "Link": "a|b", "Access-Control-Allow-Origin": "filter", "Content-Type": "api",
		"Set-Cookie": "filter=1|api=1", "Vary": "api, Authorization, X-A, X-B",
		"X-RateLimit-Limit": "50", "X-Volcano-Request-Id": p.forwarded()[0].Header.Get("X-Volcano-Request-Id"),
	})

	for origin, want := range map[string]string{"https://app.example": "https://app.example", "https://other.example": ""} {
		wantHeaders(t, p.send("GET /cors", p.bearer, "Origin: "+origin).Header, map[string]string{"Access-Control-Allow-Origin": want})
	}

	wantHeaders(t, p.send("GET /broken", p.bearer).want(502, "upstream_unavailable").Header, map[string]string{
		"Set-Cookie": "filter=1", "Cache-Control": "",
	})
}
