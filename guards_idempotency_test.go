package gateway_test

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/cache"
	"github.com/gofiber/fiber/v2/middleware/idempotency"
	"github.com/gofiber/fiber/v2/middleware/skip"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

const idempotencyHeader = "X-Idempotency-Key"

// numberedOrders returns a handler that responds with how often it has run, the id parameter and the value of a header.
func numberedOrders(header string) fiber.Handler {
	var count atomic.Int32
	return func(c *fiber.Ctx) error {
		if idempotency.IsFromCache(c) {
			return errors.New("the handler ran for a replay")
		}
		return c.SendString(fmt.Sprint(count.Add(1), " ", c.Params("id"), " ", c.Get(header)))
	}
}

// wantOrders sends one request for each credential, all with the same idempotency key. want has the number of each response.
func (s *site) wantOrders(want, method, header, key string, credentials ...string) {
	s.t.Helper()
	for i, credential := range credentials {
		request, err := http.NewRequestWithContext(s.t.Context(), method, s.url+"/orders/7", nil)
		must(s.t, err)
		request.Header = http.Header{header: {key}} // keeps the name's spelling
		if credential != "" {
			request.Header.Set("Authorization", "Bearer "+credential)
		}

		if got, want := readAll(s.t, s.do(request)), want[i:i+1]+" 7 "+key; got != want {
			s.t.Errorf("%s %d with %s: %s: got %q, want %q", method, i+1, header, key, got, want)
		}
	}
}

// idempotencyWrappers are ways to hide the middleware from the gateway.
var idempotencyWrappers = map[string]func(fiber.Handler) fiber.Handler{
	"plain":      func(h fiber.Handler) fiber.Handler { return h },
	"skip.New":   func(h fiber.Handler) fiber.Handler { return skip.New(h, never) },
	"skip twice": func(h fiber.Handler) fiber.Handler { return skip.New(skip.New(h, never), never) },
}

func TestIdempotency_EachCallerHasItsOwnKeys(t *testing.T) {
	t.Parallel()
	places := map[string]func(app *fiber.App, middleware, handler fiber.Handler){
		"Use":            func(app *fiber.App, m, h fiber.Handler) { app.Use(m).Post("/orders/:id", h) },
		"route":          func(app *fiber.App, m, h fiber.Handler) { app.Post("/orders/:id", m, h) },
		"before a cache": func(app *fiber.App, m, h fiber.Handler) { app.Use(m, cache.New()).Post("/orders/:id", h) },
		"after a cache":  func(app *fiber.App, m, h fiber.Handler) { app.Use(cache.New(), m).Post("/orders/:id", h) },
		"mounted app": func(app *fiber.App, m, h fiber.Handler) {
			sub := fiber.New()
			sub.Use(m).Post("/:id", h)
			app.Mount("/orders", sub)
		},
	}

	eachCheckpoint(t, func(t *testing.T, add func(*site, *fiber.App)) {
		for place, addOrders := range places {
			for name, wrap := range idempotencyWrappers {
				t.Run(place+"/"+name, func(t *testing.T) {
					s, app := newSite(t, "{}"), newApp(fiber.Config{})
					add(s, app)
					addOrders(app, wrap(idempotency.New()), numberedOrders(idempotencyHeader))
					s.url = serveApp(t, app)

					first, second := s.twoCustomers()
					s.wantOrders("11221", "POST", idempotencyHeader, uuid.NewString(), first, first, second, second, first)
					s.wantOrders("3", "POST", idempotencyHeader, uuid.NewString(), first)
				})
			}
		}
	})
}

func TestIdempotency_FollowsTheMiddlewaresSettings(t *testing.T) {
	t.Parallel()
	anyKey := func(string) error { return nil }
	for _, c := range []struct {
		name, method, header, key string
		app                       fiber.Config
		config                    idempotency.Config
	}{
		{name: "standard header", header: "Idempotency-Key"},
		{name: "header in another case", header: "IDEMPOTENCY-key", app: fiber.Config{DisableHeaderNormalizing: true}},
		{name: "short key", key: "1", config: idempotency.Config{KeyHeaderValidate: anyKey}},
		{name: "long key", key: strings.Repeat("k", 255), config: idempotency.Config{KeyHeaderValidate: anyKey}},
		{name: "UUIDs only", config: idempotency.Config{KeyHeaderValidate: uuid.Validate}},
		{name: "stored reads", method: "GET", config: idempotency.Config{Next: never}},
	} {
		for name, wrap := range idempotencyWrappers {
			t.Run(c.name+"/"+name, func(t *testing.T) {
				s, app, config := newSite(t, "routes: {/: {auth: optional}}"), newApp(c.app), c.config
				config.KeyHeader = cmp.Or(c.header, idempotencyHeader)
				s.Protect(app)
				app.All("/orders/:id", wrap(idempotency.New(config)), numberedOrders(config.KeyHeader))
				s.url = serveApp(t, app)

				first, second := s.twoCustomers()
				user := s.Key(auth.Grant{Kind: auth.AuthUser, UserID: "ann"})
				s.wantOrders("123412", cmp.Or(c.method, "POST"), config.KeyHeader, cmp.Or(c.key, uuid.NewString()), first, second, user, "", first, second)
			})
		}
	}
}

func TestIdempotency_StillRefusesAnInvalidKey(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{})
	s.Protect(app)
	app.Use(idempotency.New(), sendOK)
	s.url = serveApp(t, app)

	for _, length := range []int{1, 35, 37} {
		body := s.want(http.StatusInternalServerError, "POST /", s.Key(auth.Grant{}), idempotencyHeader, strings.Repeat("k", length))
		if !strings.Contains(body, idempotency.ErrInvalidIdempotencyKey.Error()) {
			t.Errorf("a key of %d bytes: got %q, want the middleware's error", length, body)
		}
	}
}

func TestIdempotency_DoesNotReplayAnEntryOfUnknownOrigin(t *testing.T) {
	t.Parallel()
	for name, wrap := range idempotencyWrappers {
		t.Run(name, func(t *testing.T) {
			config, key := idempotency.Config{Storage: &mapStorage{}}, uuid.NewString()
			old, oldApp := &site{t: t}, newApp(fiber.Config{})
			oldApp.Use(idempotency.New(config), func(c *fiber.Ctx) error {
				c.Set("X-Secret", "theirs")
				return c.Status(http.StatusCreated).SendString("theirs")
			})
			old.url = serveApp(t, oldApp)
			old.want(http.StatusCreated, "POST /orders/7", "", idempotencyHeader, key)

			s, app := newSite(t, "{}"), newApp(fiber.Config{})
			s.Protect(app)
			app.Post("/orders/:id", wrap(idempotency.New(config)), numberedOrders(idempotencyHeader))
			s.url = serveApp(t, app)

			response := s.open("POST /orders/7", s.Key(auth.Grant{}), nil, idempotencyHeader, key)
			if body := readAll(t, response); response.StatusCode != http.StatusOK || body != "1 7 "+key || response.Header.Get("X-Secret") != "" {
				t.Errorf("got %d %q with the headers %v, want 200 from the handler and nothing of the entry", response.StatusCode, body, response.Header)
			}
		})
	}
}

func TestIdempotency_OtherHandlersSeeTheKeyThatWasSent(t *testing.T) {
	t.Parallel()
	s, app, key := newSite(t, "{}"), newApp(fiber.Config{}), uuid.NewString()
	inspect := func(c *fiber.Ctx) error {
		before := strings.Clone(c.Get(idempotencyHeader))
		err := c.Next()
		if after := c.Get(idempotencyHeader); before != key || after != key {
			t.Errorf("%s: a handler saw %s and then %s, want %s", c.Path(), before, after, key)
		}
		return err
	}

	s.Protect(app)
	app.Use(inspect, skip.New(inspect, never), skip.New(idempotency.New(), isUnder("/orders")), skip.New(inspect, never))
	app.Post("/orders/:id", skip.New(numberedOrders(idempotencyHeader), never))
	app.Post("/other", sendOK)
	s.url = serveApp(t, app)

	credential := s.Key(auth.Grant{})
	s.wantOrders("1", "POST", idempotencyHeader, key, credential)
	for range 2 {
		s.want(http.StatusOK, "POST /other", credential, idempotencyHeader, key)
		s.want(http.StatusNotFound, "POST /missing", s.Key(auth.Grant{Project: uuid.New()}), idempotencyHeader, key)
	}
	s.wantOrders("2", "POST", idempotencyHeader, key, credential)
}

func TestIdempotency_InsideSkipCountsAReadBeforeAGuardOnce(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{})
	app.Use(s.Handler(), skip.New(idempotency.New(), never), s.Guard()).Get("/orders/:id", numberedOrders(idempotencyHeader))
	s.url = serveApp(t, app)

	s.wantOrders("1", "GET", idempotencyHeader, uuid.NewString(), s.Key(auth.Grant{}))
	want := bill{Requests: 1}
	if got := testkit.Await(want, func() bill { return s.billOf(s.Project) }); got != want {
		t.Errorf("got the bill %+v, want %+v", got, want)
	}
}
