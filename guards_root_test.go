package gateway_test

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/adaptor"
	"github.com/gofiber/fiber/v2/middleware/cache"
	"github.com/gofiber/fiber/v2/middleware/skip"

	"github.com/project-locks/gateway/auth"
	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/internal/testkit"
)

const fixForRoot = "call g.Protect(app) or app.Use(g.Handler())"

// mountGuarded mounts an app with the given middleware.
func mountGuarded(app *fiber.App, prefix string, middleware ...any) {
	sub := fiber.New()
	sub.Use(middleware...)
	app.Mount(prefix, sub)
}

// callInner passes all requests to an app with the given middleware, as a dispatcher for virtual hosts does.
func callInner(outer fiber.Router, middleware ...any) {
	inner := fiber.New()
	inner.Use(middleware...).Use(sendOK)
	serve := inner.Handler()
	outer.Use(func(c *fiber.Ctx) error {
		serve(c.Context())
		return nil
	})
}

// rootCases put a guard in front of /members/report.txt. wantFix is empty for the healthy ones.
var rootCases = []setupCase{
	{name: "guard alone", wantFix: fixForRoot, build: func(s *site, app *fiber.App) { app.Use("/members", s.Guard()) }},
	{name: "guard at the root", wantFix: fixForRoot, build: func(s *site, app *fiber.App) { app.Use(s.Guard()) }},
	{name: "guard on a route", wantFix: fixForRoot, build: func(s *site, app *fiber.App) { app.Get("/members/:file", s.Guard(), sendOK) }},
	{name: "Handler next in the same call", wantFix: fixForRoot, build: func(s *site, app *fiber.App) { app.Use(s.Guard(), s.Handler()) }},
	{name: "Handler after a cache", wantFix: fixForRoot, build: func(s *site, app *fiber.App) {
		app.Use("/members", s.Guard(), cache.New()).Use(s.Handler())
	}},
	{name: "Handler under a prefix", wantFix: fixForRoot, build: func(s *site, app *fiber.App) { app.Use("/members", s.Handler(), s.Guard()) }},
	{name: "Handler on the home page", wantFix: fixForRoot, build: func(s *site, app *fiber.App) { app.Get("/", s.Handler()).Use(s.Guard()) }},
	{name: "Handler inside skip", wantFix: fixForRoot, build: func(s *site, app *fiber.App) { app.Use(skip.New(s.Handler(), never), s.Guard()) }},
	{name: "Handler in the mounted app", wantFix: fixForRoot, build: func(s *site, app *fiber.App) { mountGuarded(app, "/members", s.Handler(), s.Guard()) }},
	{name: "another gateway's Handler", wantFix: "of its own gateway", build: func(s *site, app *fiber.App) {
		app.Use(newSite(s.t, "{}").Handler(), s.Guard())
	}},

	{name: "Handler in the same call", build: func(s *site, app *fiber.App) { app.Use(s.Handler(), s.Guard()) }},
	{name: "Handler on a wildcard", build: func(s *site, app *fiber.App) { app.Use("*", s.Handler()).Use("/members", s.Guard()) }},
	{name: "Handler after a public route", build: func(s *site, app *fiber.App) { app.Get("/health", sendOK).Use(s.Handler(), s.Guard()) }},
	{name: "Handler in a root group", build: func(s *site, app *fiber.App) { app.Group("", s.Handler()).Group("/members", s.Guard()) }},
	{name: "Handler twice", build: func(s *site, app *fiber.App) { app.Use(s.Handler()).Use("/members", s.Guard()).Use(s.Handler()) }},
	{name: "Handler under a prefix too", build: func(s *site, app *fiber.App) { app.Use("/v1", s.Handler()).Use(s.Handler(), s.Guard()) }},
	{name: "two gateways", build: func(s *site, app *fiber.App) { app.Use(s.Handler(), newSite(s.t, "{}").Handler(), s.Guard()) }},
	{name: "mounted guard", build: func(s *site, app *fiber.App) {
		app.Use(s.Handler())
		mountGuarded(app, "/members", s.Guard())
	}},
	{name: "whole app mounted at the root", build: func(s *site, app *fiber.App) { mountGuarded(app, "/", s.Handler(), s.Guard()) }},
	{name: "Protect and a group", build: func(s *site, app *fiber.App) {
		s.Protect(app)
		app.Group("/members", s.Guard())
	}},
	{name: "Protect after Handler and a guard", build: func(s *site, app *fiber.App) {
		app.Use(s.Handler(), s.Guard())
		s.Protect(app)
	}},
	{name: "guard only in another app", build: func(s *site, _ *fiber.App) { fiber.New().Use(s.Handler(), s.Guard()) }},
}

func TestGuard_RefusesWithoutProtectOrARootHandlerBeforeIt(t *testing.T) {
	t.Parallel()
	runSetupCases(t, "{}", append([]setupCase{
		{name: "wrapped guard", wantFix: fixForRoot, build: func(s *site, app *fiber.App) { app.Use(skip.New(s.Guard(), never)) }},
		{name: "virtual host", wantFix: "without Mount", build: func(s *site, app *fiber.App) { callInner(app.Use(s.Handler()), s.Guard()) }},
		{name: "virtual host with Handler", build: func(s *site, app *fiber.App) { callInner(app.Use(s.Handler()), s.Handler(), s.Guard()) }},
	}, rootCases...))
}

func TestServeApp_DoesNotStartIfAGuardWouldRefuse(t *testing.T) {
	t.Parallel()
	for _, c := range rootCases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s, app, listener := newSite(t, "{}"), newApp(fiber.Config{}), listen(t)
			c.build(s, app)
			app.Use(sendOK)
			stop, ended := s.startServeApp(app, listener)

			if c.wantFix == "" {
				s.want(http.StatusOK, "GET /members/report.txt", s.Key(auth.Grant{}))
				stop()
				must(t, testkit.Receive(t, ended, "ServeApp to return"))
				return
			}

			if err := testkit.Receive(t, ended, "ServeApp to fail"); err == nil || !strings.Contains(err.Error(), c.wantFix) {
				t.Errorf("ServeApp: got %v, want an error with %q", err, c.wantFix)
			}
			_, lockErr := s.Locks(s.Project).Get(t.Context(), "a")
			if closeErr := listener.Close(); !errors.Is(closeErr, net.ErrClosed) || !errors.Is(lockErr, locks.ErrClosed) {
				t.Errorf("afterward: got %v from the listener and %v from a lock, want both closed", closeErr, lockErr)
			}
		})
	}
}

func TestProtect_PanicsAfterAGuardWithoutARootHandler(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), fiber.New()
	app.Use("/members", s.Guard())
	if got := panicOf(func() { s.Protect(app) }); !strings.Contains(got, "on /members") || !strings.Contains(got, fixForRoot) {
		t.Errorf("got the panic %q, want the guard's path and %q", got, fixForRoot)
	}
}

func TestGuard_NeedsARootHandlerWithoutAListenerToo(t *testing.T) {
	t.Parallel()
	for hasRoot, want := range map[bool]int{true: http.StatusOK, false: http.StatusInternalServerError} {
		s, app := newSite(t, "{}"), fiber.New()
		if hasRoot {
			app.Use(s.Handler())
		}
		app.Get("/", s.Guard(), sendOK)
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
		request.Header.Set("Authorization", "Bearer "+s.Key(auth.Grant{}))

		adapted := httptest.NewRecorder()
		adaptor.FiberApp(app)(adapted, request)
		tested, err := app.Test(request, -1)
		must(t, err)
		if adapted.Code != want || tested.StatusCode != want {
			t.Errorf("with Handler %t: got %d from the adaptor and %d from app.Test, want %d", hasRoot, adapted.Code, tested.StatusCode, want)
		}
	}
}
