package gateway_test

import (
	"errors"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/adaptor"
	recovery "github.com/gofiber/fiber/v2/middleware/recover"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestAdaptor_BillsAndAuditsTheStatusThatTheAppSends(t *testing.T) {
	t.Parallel()
	var calls int // the cases run one at a time
	ignoreMissing := func(c *fiber.Ctx, err error) error {
		calls++
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return c.SendStatus(http.StatusNoContent)
	}
	mapErrors := func(c *fiber.Ctx) error { return ignoreMissing(c, c.Next()) }
	custom := fiber.Config{ErrorHandler: ignoreMissing}

	for _, c := range []struct {
		name   string
		config fiber.Config
		add    func(*site, *fiber.App)
	}{
		{name: "Protect", config: custom, add: func(s *site, app *fiber.App) { s.Protect(app) }},
		{name: "guard", config: custom, add: func(s *site, app *fiber.App) { app.Use(s.Handler(), s.Guard(), s.Guard()) }},
		{name: "middleware before Protect", add: func(s *site, app *fiber.App) {
			app.Use(mapErrors)
			s.Protect(app)
		}},
		{name: "middleware before a guard", add: func(s *site, app *fiber.App) { app.Use(s.Handler(), mapErrors, s.Guard()) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, app := newSite(t, "routes: {/: {auth: required, cost: 5}}"), newApp(c.config)
			c.add(s, app)
			app.Get("/", func(*fiber.Ctx) error { return fs.ErrNotExist })
			server := httptest.NewServer(adaptor.FiberApp(app))
			s.url = server.URL

			calls = 0
			id := uuid.NewString()
			s.want(http.StatusNoContent, "GET /", s.Key(auth.Grant{}), "X-Volcano-Request-Id", id)
			server.Close()
			if events := s.events(id); len(events) != 1 || events[0].Status != http.StatusNoContent || calls != 1 {
				t.Errorf("got the events %+v after %d calls of the error handler, want one with status 204 after one call", events, calls)
			}
			want := bill{Requests: 1, Credits: 5}
			if got := testkit.Await(want, func() bill { return s.billOf(s.Project) }); got != want {
				t.Errorf("got the bill %+v, want %+v", got, want)
			}
		})
	}
}

func TestAdaptor_PanicIsAuditedAsAFailure(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{})
	s.Protect(app)
	app.Get("/", func(*fiber.Ctx) error { panic("broken") })

	id := uuid.NewString()
	request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
	request.Header.Set("Authorization", "Bearer "+s.Key(auth.Grant{}))
	request.Header.Set("X-Volcano-Request-Id", id)
	if got := panicOf(func() { adaptor.FiberApp(app)(httptest.NewRecorder(), request) }); got != "broken" {
		t.Errorf("got the panic %q, want the handler's", got)
	}
	if events := s.events(id); len(events) != 1 || events[0].Status != http.StatusInternalServerError {
		t.Errorf("got the events %+v, want one with status 500", events)
	}
}

func TestProtect_ErrorsKeepThePolicysCORSHeaders(t *testing.T) {
	t.Parallel()
	const origin = "https://app.test"
	s, app := newSite(t, "routes: {/: {auth: required, cors: {origins: ['"+origin+"']}}}"), newApp(fiber.Config{})
	app.Use(recovery.New())
	s.Protect(app)
	app.Get("/panic", s.Guard(), func(*fiber.Ctx) error { panic("broken") })
	s.url = serveApp(t, app)

	for line, want := range map[string]int{"GET /panic": http.StatusInternalServerError, "GET /a//b": http.StatusBadRequest} {
		response := s.open(line, s.Key(auth.Grant{}), nil, "Origin", origin)
		if got := response.Header.Get("Access-Control-Allow-Origin"); response.StatusCode != want || got != origin {
			t.Errorf("%s: got status %d for the origin %q, want %d for %q", line, response.StatusCode, got, want, origin)
		}
	}
}
