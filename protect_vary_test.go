package gateway_test

import (
	"net/http"
	"testing"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/auth"
)

func TestVary_IncludesAuthorizationUnlessTheResponseIsPublic(t *testing.T) {
	addCached := func(app *fiber.App) {
		app.Get("/*", func(c *fiber.Ctx) error {
			if directives := c.Get("Send"); directives != "" {
				c.Set(fiber.HeaderCacheControl, directives)
			}
			return c.SendString("a customer's data")
		})
	}

	const routes = "routes: {/open: {auth: off}, /maybe: {auth: optional}, /keyed: {auth: optional, key_header: X-Key}, /keyed/open: {auth: off}}"
	for role, s := range startBoth(t, routes, addCached) {
		key := s.Key(auth.Grant{Kind: auth.ServiceRole})
		for _, c := range []struct {
			path, cacheControl, want string
			isAnonymous              bool
		}{
			{path: "/orders", want: "Authorization"},
			{path: "/orders", cacheControl: "max-age=60", want: "Authorization"},
			{path: "/orders", cacheControl: `max-age=60, no-cache="Public"`, want: "Authorization"},
			{path: "/orders", cacheControl: "max-age=60, Public"},
			{path: "/orders", cacheControl: "s-maxage=60"},
			{path: "/open", cacheControl: "max-age=60"},
			{path: "/maybe", cacheControl: "max-age=60", want: "Authorization"},
			{path: "/maybe", cacheControl: "max-age=60", isAnonymous: true, want: "Authorization"},
			{path: "/maybe", cacheControl: "public", isAnonymous: true},
			{path: "/keyed", cacheControl: "max-age=60", isAnonymous: true, want: "Authorization, X-Key"},
			{path: "/keyed/open", cacheControl: "max-age=60"},
		} {
			sent := key
			if c.isAnonymous {
				sent = ""
			}
			response := s.open("GET "+c.path, sent, nil, "Send", c.cacheControl)
			if got := response.Header.Get("Vary"); response.StatusCode != http.StatusOK || got != c.want {
				t.Errorf("%s, %+v: got status %d and Vary %q, want 200 and %q", role, c, response.StatusCode, got, c.want)
			}
		}
	}
}
