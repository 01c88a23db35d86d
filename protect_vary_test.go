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

	for role, s := range startBoth(t, "routes: {/open: {auth: off}}", addCached) {
		key := s.Key(auth.Grant{Kind: auth.ServiceRole})
		for _, c := range []struct{ path, cacheControl, want string }{
			{path: "/orders", want: "Authorization"},
			{path: "/orders", cacheControl: "max-age=60", want: "Authorization"},
			{path: "/orders", cacheControl: `max-age=60, no-cache="Public"`, want: "Authorization"},
			{path: "/orders", cacheControl: "max-age=60, Public"},
			{path: "/orders", cacheControl: "s-maxage=60"},
			{path: "/open", cacheControl: "max-age=60"},
		} {
			response := s.open("GET "+c.path, key, nil, "Send", c.cacheControl)
			if got := response.Header.Get("Vary"); response.StatusCode != http.StatusOK || got != c.want {
				t.Errorf("%s, %s with Cache-Control %q: got status %d and Vary %q, want 200 and %q",
					role, c.path, c.cacheControl, response.StatusCode, got, c.want)
			}
		}
	}
}
