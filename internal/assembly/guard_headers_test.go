package assembly_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/limiter"
	"github.com/gofiber/fiber/v2/middleware/proxy"
)

func TestGuard_CorrectsItsHeadersAfterTheHandler(t *testing.T) {
	t.Parallel()
	forwardTo := func(api http.HandlerFunc) fiber.Handler { return proxy.Forward("http://" + startInstance(t, api)) }
	accept := forwardTo(func(http.ResponseWriter, *http.Request) {})
	refuse := forwardTo(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(429) })
	abort := forwardTo(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	withQuota := forwardTo(func(w http.ResponseWriter, _ *http.Request) { w.Header()["x-ratelimit-remaining"] = []string{"7"} })

	send := func(path string) fiber.Handler { return func(c *fiber.Ctx) error { return c.SendFile(path) } }
	file, directory := send(writePolicy(t, "{}")), send(t.TempDir()+"/")
	tomorrow := time.Now().AddDate(0, 0, 1).UTC().Format(http.TimeFormat)

	respond := func(status int) fiber.Handler { return func(c *fiber.Ctx) error { return c.SendStatus(status) } }
	fail := func(*fiber.Ctx) error { return fiber.ErrTooManyRequests }
	exhaust := func(c *fiber.Ctx) error {
		c.Set("X-RateLimit-Remaining", "0")
		return c.Next()
	}
	hide := func(c *fiber.Ctx) error {
		for _, name := range []string{"X-Volcano-Request-Id", "X-RateLimit-Limit", "X-RateLimit-Remaining", "X-RateLimit-Reset", "RateLimit", "RateLimit-Policy"} {
			c.Response().Header.Del(name)
		}
		return c.Next()
	}

	type chain = []fiber.Handler
	type summary struct {
		limit, remaining string
		ids, lists       int // number of request ids and RateLimit headers
	}
	guards := summary{limit: "99", remaining: "98", ids: 1, lists: 1}
	for name, row := range map[string]struct {
		handlers chain
		headers  []string
		status   int
		want     summary
	}{
		"proxy":              {handlers: chain{accept}, status: 200, want: guards},
		"failed proxy":       {handlers: chain{abort}, status: 500, want: guards},
		"proxied quota":      {handlers: chain{withQuota}, status: 200, want: summary{remaining: "7", ids: 1, lists: 1}},
		"limiter and proxy":  {handlers: chain{limiter.New(), accept}, status: 200, want: summary{limit: "5", remaining: "4", ids: 1, lists: 1}},
		"unmodified file":    {handlers: chain{file}, headers: []string{"if-modified-since", tomorrow}, status: 304, want: guards},
		"invalid range":      {handlers: chain{file}, headers: []string{"range", "bytes=99-"}, status: 416, want: guards},
		"directory":          {handlers: chain{directory}, status: 403, want: guards},
		"deleted":            {handlers: chain{hide, respond(200)}, status: 200},
		"deleted from a 304": {handlers: chain{hide, respond(304)}, status: 304},
		"429 as a status":    {handlers: chain{respond(429)}, status: 429, want: summary{ids: 1}},
		"429 as an error":    {handlers: chain{fail}, status: 429, want: summary{ids: 1}},
		"429 with a change":  {handlers: chain{exhaust, fail}, status: 429, want: summary{limit: "99", remaining: "0", ids: 1}},
		"proxied 429":        {handlers: chain{refuse}, status: 429, want: summary{ids: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHostWith(t, fiber.Config{}, distantResetPolicy())
			h.app.Use(h.Handler())
			h.app.Use(h.Guard()).Get("/", row.handlers...)
			response, _ := h.send(row.status, "GET /", "", row.headers...)

			values := response.Header.Values
			got := summary{
				limit:     strings.Join(values("X-RateLimit-Limit"), ", "),
				remaining: strings.Join(values("X-RateLimit-Remaining"), ", "),
				ids:       len(values("X-Volcano-Request-Id")),
				lists:     len(values("RateLimit")),
			}
			if got != row.want {
				t.Errorf("got headers %+v, want %+v", got, row.want)
			}
		})
	}
}
