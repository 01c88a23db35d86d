package gateway_test

import (
	"bufio"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/cache"
	"github.com/gofiber/fiber/v2/middleware/cors"
	"github.com/gofiber/fiber/v2/middleware/requestid"
	"github.com/gofiber/fiber/v2/middleware/skip"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/protocol"
)

// sendUnique sends a response that differs every time. The cache-control parameter sets Cache-Control.
func sendUnique(c *fiber.Ctx) error {
	if value := c.Query("cache-control"); value != "" {
		c.Set(fiber.HeaderCacheControl, value)
	}
	return c.JSON(uuid.NewString())
}

// cacheSite returns a served site with a cache between Protect and handler.
func cacheSite(t *testing.T, policy string, config cache.Config, handler fiber.Handler) *site {
	s, app := newSite(t, policy), newApp(fiber.Config{})
	s.Protect(app)
	app.Use(cache.New(config), handler)
	s.url = serveApp(t, app)
	return s
}

// wantPattern sends one request for each key. In want, equal letters stand for equal bodies.
func (s *site) wantPattern(want, line string, keys ...string) {
	s.t.Helper()
	var got []byte
	letters := map[string]byte{}
	for _, key := range keys {
		response := s.open(line, key, nil)
		body := readAll(s.t, response) + response.Header.Get("X-Head")
		if contentType := response.Header.Get("Content-Type"); response.StatusCode != http.StatusOK || contentType != fiber.MIMEApplicationJSON {
			s.t.Fatalf("%s: got status %d and type %q, want 200 and JSON: %s", line, response.StatusCode, contentType, body)
		}

		if letters[body] == 0 {
			letters[body] = "abcdefgh"[len(letters)]
		}
		got = append(got, letters[body])
	}

	if string(got) != want {
		s.t.Errorf("%s: got bodies in the pattern %s, want %s", line, got, want)
	}
}

func (s *site) twoCustomers() (first, second string) {
	return s.Key(auth.Grant{}), s.Key(auth.Grant{Project: uuid.New()})
}

// mapStorage is a fiber.Storage whose entries never expire.
type mapStorage struct {
	fiber.Storage
	entries sync.Map
}

func (m *mapStorage) Get(key string) ([]byte, error) {
	value, _ := m.entries.Load(key)
	stored, _ := value.([]byte)
	return stored, nil
}

func (m *mapStorage) Set(key string, value []byte, _ time.Duration) error {
	m.entries.Store(key, value)
	return nil
}

func TestCache_ServesAResponseOnlyToItsCaller(t *testing.T) {
	t.Parallel()
	checks := map[string]func(*site, *fiber.App){
		"Protect":             func(s *site, app *fiber.App) { s.Protect(app) },
		"Handler and a guard": func(s *site, app *fiber.App) { app.Use(s.Handler()).Use("/api", s.Guard()) },
		"a wrapped guard":     func(s *site, app *fiber.App) { app.Use(s.Handler()).Use("/api", skip.New(s.Guard(), never)) },
		"a later Handler too": func(s *site, app *fiber.App) {
			app.Use(s.Handler()).Use("/api", s.Guard(), cache.New()).Use(s.Handler())
		},
	}
	caches := map[string]func(app *fiber.App, handler fiber.Handler){
		"Use":      func(app *fiber.App, h fiber.Handler) { app.Use(cache.New()).Get("/api/me", h) },
		"route":    func(app *fiber.App, h fiber.Handler) { app.Get("/api/me", cache.New(), h) },
		"group":    func(app *fiber.App, h fiber.Handler) { app.Group("/api", cache.New()).Get("/me", h) },
		"skip.New": func(app *fiber.App, h fiber.Handler) { app.Use(skip.New(cache.New(), never), h) },
		"Storage":  func(app *fiber.App, h fiber.Handler) { app.Use(cache.New(cache.Config{Storage: &mapStorage{}}), h) },
		"two caches": func(app *fiber.App, h fiber.Handler) {
			app.Use(cache.New(), cache.New(cache.Config{CacheControl: true}), h)
		},
		"mounted app": func(app *fiber.App, h fiber.Handler) {
			sub := fiber.New()
			sub.Use(cache.New()).Get("/me", h)
			app.Mount("/api", sub)
		},
	}

	for checkName, addCheck := range checks {
		for cacheName, addCache := range caches {
			t.Run(checkName+"/"+cacheName, func(t *testing.T) {
				s, app := newSite(t, "{}"), newApp(fiber.Config{})
				addCheck(s, app)
				addCache(app, sendUnique)
				s.url = serveApp(t, app)

				first, second := s.twoCustomers()
				s.wantPattern("aabbc", "GET /api/me", first, first, second, second, first)
			})
		}
	}
}

func TestCache_TellsCallersApart(t *testing.T) {
	t.Parallel()
	s := cacheSite(t, "routes: {/: {auth: optional}, /public: {auth: off}}", cache.Config{}, sendUnique)
	user := func(id, keyID string) string {
		return s.Key(auth.Grant{Kind: auth.AuthUser, UserID: id, KeyID: keyID, ExpiresAt: time.Now().Add(time.Hour)})
	}
	permitted := func(permission string) string { return s.Key(auth.Grant{Permissions: []string{permission}}) }
	first, second := s.twoCustomers()

	s.wantPattern("ab", "GET /users", user("ann", "1"), user("bob", "1"))
	s.wantPattern("aa", "GET /renewed-token", user("ann", "1"), user("ann", "2"))
	s.wantPattern("ab", "GET /permissions", permitted("admin"), permitted("read"))
	s.wantPattern("abbc", "GET /anonymous", first, "", "", first)
	s.wantPattern("aaa", "GET /public", first, second, "")
	s.wantPattern("aaa", "GET /shared?cache-control=public", first, second, "")
	s.wantPattern("ab", "GET /not-shared?cache-control=public,private", first, second)
}

func TestCache_KeyedByCallerKeepsEachEntry(t *testing.T) {
	t.Parallel()
	s := cacheSite(t, "{}", cache.Config{KeyGenerator: func(c *fiber.Ctx) string {
		caller, _ := gateway.CallerOf(c)
		return caller.Project.String() + c.Path()
	}}, sendUnique)

	first, second := s.twoCustomers()
	s.wantPattern("abab", "GET /me", first, second, first, second)
}

func TestCache_KeepsStoredHeadersFromOtherCallers(t *testing.T) {
	t.Parallel()
	s := cacheSite(t, "{}", cache.Config{StoreResponseHeaders: true}, func(c *fiber.Ctx) error {
		if c.Get("X-First") != "" {
			c.Cookie(&fiber.Cookie{Name: "session", Value: "secret"})
		}
		c.Set("X-Head", uuid.NewString())
		return sendUnique(c)
	})
	first, second := s.twoCustomers()
	s.wantPattern("aab", "HEAD /head", first, first, second)

	s.want(http.StatusOK, "GET /me", first, "X-First", "yes")
	if got := s.open("GET /me", second, nil).Header.Get("Set-Cookie"); got != "" {
		t.Errorf("another customer's request: got the cookie %q, want none", got)
	}

	s.want(http.StatusOK, "GET /shared?cache-control=public", first)
	id := uuid.NewString()
	hit := s.open("GET /shared", second, nil, protocol.HeaderRequestID, id).Header
	if got := hit.Get(protocol.HeaderRequestID); got != id || hit.Get("X-Cache") != "hit" {
		t.Errorf("a public response: got X-Cache %q and the request id %s, want a hit with %s", hit.Get("X-Cache"), got, id)
	}
}

func TestCache_CallsAHitPublicOnlyIfItIs(t *testing.T) {
	t.Parallel()
	s := cacheSite(t, "routes: {/public: {auth: off}, /optional: {auth: optional}}", cache.Config{CacheControl: true}, sendUnique)
	key := s.Key(auth.Grant{})

	for _, c := range []struct{ line, key, want string }{
		{line: "GET /me", key: key, want: "private"},
		{line: "GET /optional", want: "private"},
		{line: "GET /shared?cache-control=public", key: key, want: "public"},
		{line: "GET /public", want: "public"},
	} {
		s.want(http.StatusOK, c.line, c.key)
		if got := s.open(c.line, c.key, nil).Header.Get("Cache-Control"); !strings.HasPrefix(got, c.want+", max-age=") {
			t.Errorf("%s again: got Cache-Control %q, want %s with a max-age", c.line, got, c.want)
		}
	}
}

func TestCache_ReplacesAStoredEntryOfUnknownOrigin(t *testing.T) {
	t.Parallel()
	storage := &mapStorage{}
	newCache := func() fiber.Handler { return cache.New(cache.Config{Storage: storage, Expiration: time.Hour}) }
	old := fiber.New()
	old.Use(newCache(), sendUnique)

	s, app := newSite(t, "{}"), newApp(fiber.Config{})
	s.Protect(app)
	app.Get("/direct", newCache(), sendUnique).Get("/skip", skip.New(newCache(), never), sendUnique)
	s.url = serveApp(t, app)
	key := s.Key(auth.Grant{})

	for _, path := range []string{"/direct", "/skip"} {
		_, unmarked := fetch(old, path, "")
		fresh := s.want(http.StatusOK, "GET "+path, key)
		if again := s.want(http.StatusOK, "GET "+path, key); fresh == unmarked || again != fresh {
			t.Errorf("%s, stored as %s: got %s and then %s, want a new body twice", path, unmarked, fresh, again)
		}

		// The cache writes an entry's body first, so a concurrent request can find this state.
		storage.entries.Store(path+"_GET_body", []byte(unmarked))
		if got := s.want(http.StatusOK, "GET "+path, key); got == unmarked {
			t.Errorf("%s while another caller's response is being stored: got that response, want a new one", path)
		}
	}
}

func TestCache_HidesItsChangesFromOtherHandlers(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{})
	inspect := func(c *fiber.Ctx) error {
		before := strings.Clone(c.Get(fiber.HeaderCacheControl))
		err := c.Next()
		seen := fmt.Sprintln(before, c.Get(fiber.HeaderCacheControl), c.GetRespHeader(fiber.HeaderContentType))
		if sent := c.Get("X-Sent"); before != sent || c.Get(fiber.HeaderCacheControl) != sent || strings.Contains(seen, "made-for") {
			t.Errorf("%s with Cache-Control %q: a handler saw %q, want that value and no mark", c.Path(), sent, seen)
		}
		return err
	}

	s.Protect(app)
	isExcluded := isUnder("/excluded")
	app.Use(inspect, cache.New(cache.Config{Next: isExcluded}), inspect, skip.New(inspect, never), skip.New(cors.New(), never))
	app.Get("/error", func(*fiber.Ctx) error { return fiber.ErrTeapot })
	app.Use(sendUnique)
	s.url = serveApp(t, app)

	first, second := s.twoCustomers()
	for _, sent := range []string{"", "max-age=5", "no-cache", "no-store"} {
		for _, key := range []string{first, first, second} {
			headers := []string{"Cache-Control", sent, "X-Sent", sent}
			s.want(http.StatusOK, "GET /me", key, headers...)
			s.want(http.StatusOK, "POST /me", key, headers...)
			s.want(http.StatusTeapot, "GET /error", key, headers...)
		}
	}
	s.wantPattern("abc", "GET /excluded", first, first, second)
}

func TestCache_ReadsAStreamOnlyIfItIsStored(t *testing.T) {
	t.Parallel()
	s := cacheSite(t, "{}", cache.Config{Next: isUnder("/events")}, func(c *fiber.Ctx) error {
		if c.Path() != "/events" {
			return c.Type("json").SendStream(strings.NewReader(uuid.NewString()))
		}

		c.Context().SetBodyStreamWriter(func(w *bufio.Writer) {
			for range 600 {
				if _, _ = w.WriteString("event\n"); w.Flush() != nil {
					return
				}
				time.Sleep(50 * time.Millisecond)
			}
		})
		return nil
	})
	first, second := s.twoCustomers()
	s.wantPattern("abbcc", "GET /file", first, first, first, second, second)

	events := s.open("GET /events", first, nil)
	must(t, events.Body.Close())
	if events.ContentLength >= 0 {
		t.Errorf("a stream that the cache excludes: got a buffered body of %d bytes, want a stream", events.ContentLength)
	}
}

func TestCache_LeavesTheTypeOfAStreamForNext(t *testing.T) {
	t.Parallel()
	const eventStream = "text/event-stream"
	isEventStream := func(c *fiber.Ctx) bool { return c.GetRespHeader(fiber.HeaderContentType) == eventStream }
	s := cacheSite(t, "{}", cache.Config{Next: isEventStream}, func(c *fiber.Ctx) error {
		c.Set(fiber.HeaderContentType, eventStream)
		return c.SendStream(strings.NewReader("data: 1\n\n"))
	})

	for _, line := range []string{"GET /events", "HEAD /events"} {
		if got := s.open(line, s.Key(auth.Grant{}), nil).Header.Get("X-Cache"); got != "unreachable" {
			t.Errorf("%s: got X-Cache %q, want unreachable, because reading an endless stream would hang", line, got)
		}
	}
}

func TestCache_InsideSkipKeepsAStreamFromAnotherInstance(t *testing.T) {
	t.Parallel()
	for _, method := range []string{fiber.MethodGet, fiber.MethodPost} {
		storage := &mapStorage{}
		for _, body := range []string{"for the first customer", "for the second customer"} {
			s, app := newSite(t, "{}"), newApp(fiber.Config{})
			s.Protect(app)
			app.Use(skip.New(cache.New(cache.Config{Storage: storage, Methods: []string{method}}), never))
			app.All("/search", func(c *fiber.Ctx) error { return c.SendStream(strings.NewReader(body)) })
			s.url = serveApp(t, app)

			if got := readAll(t, s.open(method+" /search", s.Key(auth.Grant{Project: uuid.New()}), nil)); got != body {
				t.Errorf("%s /search: got %q, want %q", method, got, body)
			}
		}
	}
}

func TestCache_DoesNotMistakeAnEchoedHeaderForAHit(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{})
	var calls atomic.Int32
	s.Protect(app)
	app.Use(requestid.New())
	app.Post("/orders", skip.New(func(c *fiber.Ctx) error {
		calls.Add(1)
		return c.SendString("ordered")
	}, never))
	s.url = serveApp(t, app)

	s.want(http.StatusOK, "POST /orders", s.Key(auth.Grant{}), fiber.HeaderXRequestID, "hit")
	if got := calls.Load(); got != 1 {
		t.Errorf("a request with the id \"hit\": got %d calls of the handler, want 1", got)
	}
}

func TestCache_IsNotAssumedBehindAProxiedPost(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "{}"), newApp(fiber.Config{})
	var calls atomic.Int32
	s.Protect(app)
	app.Post("/orders", skip.New(func(c *fiber.Ctx) error {
		calls.Add(1)
		c.Set("X-Cache", "hit") // as a proxy copies it from its upstream
		return c.SendString("ordered")
	}, never))
	s.url = serveApp(t, app)

	s.want(http.StatusOK, "POST /orders", s.Key(auth.Grant{}))
	if got := calls.Load(); got != 1 {
		t.Errorf("a POST whose response has X-Cache: hit: got %d calls of the handler, want 1", got)
	}
}

func TestCache_KeepsThePlainTextTypeOfAHitWithoutABody(t *testing.T) {
	t.Parallel()
	s := cacheSite(t, "{}", cache.Config{}, func(c *fiber.Ctx) error {
		c.Set(fiber.HeaderContentType, fiber.MIMETextPlainCharsetUTF8) // as SendFile does for HEAD
		return nil
	})
	key := s.Key(auth.Grant{})

	s.want(http.StatusOK, "HEAD /notes.txt", key)
	if got := s.open("HEAD /notes.txt", key, nil).Header.Get("Content-Type"); got != fiber.MIMETextPlainCharsetUTF8 {
		t.Errorf("HEAD again: got Content-Type %q, want %q", got, fiber.MIMETextPlainCharsetUTF8)
	}
}
