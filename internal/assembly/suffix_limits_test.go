package assembly_test

import (
	"net/http"
	"testing"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestSuffix_CountsTowardThePerIPLimitOfItsRoute(t *testing.T) {
	t.Parallel()
	const private = "/: {auth: required, api_ignores_method_field: true}"
	const login = "POST /login: {auth: off, ip_requests_per_minute: 3}"
	for _, c := range []struct {
		name, routes string
		isAnonymous  bool
		want         int // how many of the five requests with a suffix pass
	}{
		{name: "a key under a private route", routes: private + ", " + login, want: 2},
		{name: "a key under an optional route", routes: "/: {auth: optional}, " + login, want: 2},
		{name: "a route without a method", routes: "/: {auth: required}, /login: {auth: off, ip_requests_per_minute: 3}", want: 2},
		{name: "an inherited limit", routes: "/: {auth: optional, ip_requests_per_minute: 3}, /login: {auth: off}", want: 2},
		{name: "an equal limit above", routes: "/: {auth: off, ip_requests_per_minute: 3}, " + login, isAnonymous: true, want: 2},
		{name: "a lower limit above", routes: "/: {auth: off, ip_requests_per_minute: 2, api_ignores_method_field: true}, " + login, isAnonymous: true, want: 1},

		{name: "a limit that exempts keys", routes: "/: {auth: required}, /login: {auth: optional, ip_requests_per_minute: 3}", want: 5},
		{name: "a limit only above", routes: "/: {auth: off, ip_requests_per_minute: 3}, /login: {auth: required}", want: 5},
		{name: "a separate resource", routes: private + ", /login.json: {auth: required}, " + login, want: 5},
	} {
		t.Run(c.name, func(t *testing.T) {
			testkit.InOneMinute(t, func(t testing.TB) {
				h := newHostWith(t, fiber.Config{}, "routes: {"+c.routes+"}")
				h.Protect(h.app)
				h.app.Use(func(c *fiber.Ctx) error { return c.SendStatus(http.StatusOK) })
				var headers []string
				if c.isAnonymous {
					headers = []string{"authorization", ""}
				}

				h.send(http.StatusOK, "POST /login", "", headers...)
				passed := 0
				for range 5 {
					if response, _ := h.send(0, "POST /login.json", "", headers...); response.StatusCode == http.StatusOK {
						passed++
					}
				}
				if passed != c.want {
					t.Errorf("routes: %s\nafter one POST /login, %d of 5 requests to /login.json passed, want %d", c.routes, passed, c.want)
				}
			})
		})
	}
}
