package gateway_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/cache"
	"github.com/gofiber/fiber/v2/middleware/cors"
	"github.com/gofiber/fiber/v2/middleware/encryptcookie"
	"github.com/gofiber/fiber/v2/middleware/healthcheck"
	"github.com/gofiber/fiber/v2/middleware/idempotency"
	recovery "github.com/gofiber/fiber/v2/middleware/recover"
	"github.com/gofiber/fiber/v2/middleware/skip"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

// The fixes that the log and the panics name.
const (
	fixForStoring = "with the caller in its key"
	fixForCookies = "EncryptCookie and DecryptCookie"
)

const publicPages = "routes: {/public: {auth: off}, /docs: {auth: off}, /docs/internal: {auth: required}}"

func encryptCookies() fiber.Handler {
	return encryptcookie.New(encryptcookie.Config{Key: encryptcookie.GenerateKey()})
}

func isUnder(prefix string) func(*fiber.Ctx) bool {
	return func(c *fiber.Ctx) bool { return strings.HasPrefix(c.Path(), prefix) }
}

// setupCase is an app, and a request to it with a valid key.
type setupCase struct {
	name    string
	build   func(s *site, app *fiber.App)
	line    string // the request; "GET /members/report.txt" if empty
	wantFix string // what the log must say once, as the request gets a 500; empty if the request must succeed
}

func runSetupCases(t *testing.T, policy string, cases []setupCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s, app := newSite(t, policy), newApp(fiber.Config{})
			c.build(s, app)
			app.Use(sendOK)
			s.url = serveApp(t, app)

			line, wantStatus, wantLines := c.line, http.StatusOK, 0
			if line == "" {
				line = "GET /members/report.txt"
			}
			if c.wantFix != "" {
				wantStatus, wantLines = http.StatusInternalServerError, 1
			}

			for range 2 {
				s.want(wantStatus, line, s.Key(auth.Grant{}), "X-Idempotency-Key", uuid.NewString())
			}
			if got := s.log.Count("get a 500", c.wantFix); got != wantLines {
				t.Errorf("%s twice: got %d log lines with %q, want %d:\n%s", line, got, c.wantFix, wantLines, s.log)
			}
		})
	}
}

func TestGuard_RefusesBehindMiddlewareThatStoresResponses(t *testing.T) {
	t.Parallel()
	const post = "POST /members/a"
	runSetupCases(t, allOpen, []setupCase{
		{name: "cache first", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(cache.New()).Use(s.Handler()).Use("/members", s.Guard())
		}},
		{name: "cache after Handler", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler()).Use(cache.New()).Use(skip.New(s.Guard(), never))
		}},
		{name: "cache after Protect", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			s.Protect(app)
			app.Use("/members", cache.New()).Get("/members/:file", s.Guard(), sendOK)
		}},
		{name: "cache between guards", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler()).Get("/members/:file", s.Guard(), cache.New(), s.GuardFor(workersOnly), sendOK)
		}},
		{name: "cache on part of a segment", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler()).Use("/mem", cache.New()).Use("/members", s.Guard())
		}},
		{name: "cache on a pattern", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler()).Use("/:section", cache.New()).Use("/members", s.Guard())
		}},
		{name: "cache in a sub-app", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			sub := fiber.New()
			sub.Use(cache.New(), s.Guard())
			app.Use(s.Handler()).Mount("/members", sub)
		}},
		{name: "cache for POST", line: post, wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler(), cache.New(cache.Config{Methods: []string{http.MethodPost}}), s.Guard())
		}},
		{name: "idempotency", line: post, wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler(), idempotency.New(), s.Guard())
		}},
		{name: "cache before the lock endpoints", line: "GET /v1/locks/a", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(cache.New()).Use("/v1", s.Handler())
		}},
		{name: "idempotency before the lock endpoints", line: "DELETE /locks/a", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(idempotency.New(), s.Handler())
		}},
		{name: "cache inside skip", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler(), skip.New(skip.New(cache.New(), never), never)).Use("/members", s.Guard())
		}},
		{name: "cache inside skip, after Protect", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			s.Protect(app)
			app.Use(skip.New(cache.New(), never)).Get("/members/:file", s.Guard(), sendOK)
		}},
		{name: "cache inside skip, before many handlers", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler(), skip.New(cache.New(), never))
			for range 200 {
				app.Use((*fiber.Ctx).Next)
			}
			app.Use(s.Guard())
		}},
		{name: "idempotency inside skip", line: post, wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler(), skip.New(idempotency.New(), never), s.Guard())
		}},
		{name: "cache inside skip, before the lock endpoints", line: "GET /locks/a", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			app.Use(skip.New(cache.New(), never), s.Handler())
		}},

		{name: "cache that is skipped", build: func(s *site, app *fiber.App) {
			app.Use(s.Handler(), skip.New(cache.New(), isUnder("/members")), s.Guard())
		}},
		{name: "cache inside skip, after the guard", build: func(s *site, app *fiber.App) { app.Use(s.Handler(), s.Guard(), skip.New(cache.New(), never)) }},
		{name: "cache inside skip, with a guarded POST", line: post, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler(), skip.New(cache.New(), never), s.Guard())
		}},
		{name: "harmless middleware inside skip", build: func(s *site, app *fiber.App) { app.Use(s.Handler(), skip.New(cors.New(), never), s.Guard()) }},
		{name: "disabled cache", build: func(s *site, app *fiber.App) {
			disabled := cache.New(cache.Config{Expiration: -time.Second})
			app.Use(disabled, skip.New(disabled, never), s.Handler(), s.Guard())
		}},
		{name: "cache on other paths", build: func(s *site, app *fiber.App) {
			app.Use("/public", cache.New()).Get("/members", cache.New(), sendOK).Use(s.Handler()).Use("/members", s.Guard())
		}},
		{name: "cache after the guard", build: func(s *site, app *fiber.App) { app.Use(s.Handler(), skip.New(s.Guard(), never), cache.New()) }},
		{name: "cache after a group's guard", build: func(s *site, app *fiber.App) {
			app.Use(s.Handler()).Group("/members", s.Guard()).Get("/*", cache.New())
		}},
		{name: "public reads and guarded writes", line: post, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler(), cache.New()).Post("/members/a", s.Guard())
		}},
		{name: "idempotency and a guarded read", build: func(s *site, app *fiber.App) { app.Use(s.Handler(), idempotency.New(), s.Guard()) }},
		{name: "harmless middleware", build: func(s *site, app *fiber.App) {
			app.Use(recovery.New(), cors.New(), healthcheck.New(), s.Handler(), s.Guard())
		}},
	})
}

func TestHandler_GrantsLocksBehindMiddlewareThatDoesNotStoreTheResponse(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{})
	app.Use(cache.New(), idempotency.New(), encryptCookies(), s.Handler())
	s.url = serveApp(t, app)

	if fence := s.fence("a", s.Key(auth.Grant{})); fence == "a=" {
		t.Errorf("acquiring a lock: got no fencing token, want one:\n%s", s.log)
	}
	if got := s.log.Count(fixForCookies); got != 1 {
		t.Errorf("got %d log lines about encryptcookie, want 1:\n%s", got, s.log)
	}
}

func TestGuard_RefusesInAnAppWithEncryptCookie(t *testing.T) {
	t.Parallel()
	runSetupCases(t, "{}", []setupCase{
		{name: "before", wantFix: fixForCookies, build: func(s *site, app *fiber.App) { app.Use(encryptCookies(), s.Handler(), s.Guard()) }},
		{name: "on other paths", wantFix: fixForCookies, build: func(s *site, app *fiber.App) {
			app.Use(s.Handler()).Use("/members", s.Guard()).Post("/login", encryptCookies(), sendOK)
		}},
	})
}

func TestProtect_AllowsAnEarlierCacheOnlyOnOpenPaths(t *testing.T) {
	t.Parallel()
	build := func(s *site, app *fiber.App) {
		app.Use(recovery.New(), cors.New(), healthcheck.New()).Use("/public", cache.New())
		s.Protect(app)
	}
	runSetupCases(t, publicPages, []setupCase{
		{name: "open path", line: "GET /public/a", build: build},
		{name: "other path", build: build},
		{name: "path that only begins alike", line: "GET /publications", wantFix: fixForStoring, build: build},
		{name: "path that a reload closed", line: "GET /public/a", wantFix: fixForStoring, build: func(s *site, app *fiber.App) {
			build(s, app)
			s.setPolicy("{}")
		}},
	})
}

func TestProtect_AllowsAnEarlierCacheThatSkipsProtectedPaths(t *testing.T) {
	t.Parallel()
	build := func(s *site, app *fiber.App) {
		app.Use(skip.New(cache.New(), isUnder("/members")))
		s.Protect(app)
	}
	runSetupCases(t, publicPages, []setupCase{
		{name: "open path", line: "GET /public/a", build: build},
		{name: "skipped path", build: build},
		{name: "protected path that isn't skipped", line: "GET /orders", wantFix: fixForStoring, build: build},
		{name: "RestartRouting behind a later cache", build: func(s *site, app *fiber.App) {
			build(s, app)
			app.Get("/members/report.txt", cache.New(), func(c *fiber.Ctx) error {
				c.Path("/members/latest.txt")
				return c.RestartRouting()
			})
		}},
	})
}

// panicOf returns the text of f's panic, or "<nil>".
func panicOf(f func()) (text string) {
	defer func() { text = fmt.Sprint(recover()) }()
	f()
	return ""
}

func TestProtect_PanicsAfterUnsafeMiddleware(t *testing.T) {
	t.Parallel()
	s := newSite(t, publicPages)
	for _, c := range []struct {
		name, prefix string
		middleware   fiber.Handler
		want         string
	}{
		{name: "cache", prefix: "/", middleware: cache.New(), want: fixForStoring},
		{name: "cache", prefix: "/api", middleware: cache.New(), want: fixForStoring},
		{name: "cache", prefix: "/docs", middleware: cache.New(), want: fixForStoring},
		{name: "idempotency", prefix: "/", middleware: idempotency.New(), want: fixForStoring},
		{name: "encryptcookie", prefix: "/public", middleware: encryptCookies(), want: fixForCookies},
	} {
		app := fiber.New()
		app.Use(c.prefix, c.middleware)
		if got := panicOf(func() { s.Protect(app) }); !strings.Contains(got, c.name) || !strings.Contains(got, c.want) {
			t.Errorf("%s on %s: got the panic %q, want its name and %q", c.name, c.prefix, got, c.want)
		}
	}
}

func TestProtect_RefusesEncryptCookieThatIsAddedLater(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, allOpen), newApp(fiber.Config{})
	s.Protect(app)
	app.Use(encryptCookies(), sendOK)

	if status, body := fetch(app, "/", ""); status != http.StatusInternalServerError || s.log.Count(fixForCookies) != 1 {
		t.Fatalf("without a listener: got %d %s, want 500 and the fix in the log:\n%s", status, body, s.log)
	}

	listener := listen(t)
	must(t, listener.Close()) // so that Listener returns if it doesn't panic
	if got := panicOf(func() { _ = app.Listener(listener) }); !strings.Contains(got, fixForCookies) {
		t.Errorf("listening: got the panic %q, want %q", got, fixForCookies)
	}
}
