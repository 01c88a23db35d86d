package gateway_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/adaptor"
	"github.com/gofiber/fiber/v2/middleware/filesystem"
	"github.com/gofiber/fiber/v2/middleware/proxy"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

const allOpen = "routes: {/: {auth: off}}"

var (
	workersOnly = policy.Requirement{Roles: []auth.Kind{auth.ServiceRole}}
	anyRole     = policy.Requirement{Roles: []auth.Kind{auth.ServiceRole, auth.AuthUser, auth.Anon}}
)

// eachEntry runs a test for both ways to put the gateway at the root of an app. The policy leaves all paths open.
func eachEntry(t *testing.T, config fiber.Config, test func(t *testing.T, s *site, app *fiber.App)) {
	for _, entry := range []string{"Protect", "Handler"} {
		t.Run(entry, func(t *testing.T) {
			t.Parallel()
			s, app := newSite(t, allOpen), newApp(config)
			if entry == "Protect" {
				s.Protect(app)
			} else {
				app.Use(s.Handler())
			}
			test(t, s, app)
		})
	}
}

// membersDir returns a directory with a public file, and a private one whose content is "private".
func membersDir(t *testing.T) string {
	dir := t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, "members"), 0o700))
	must(t, os.WriteFile(filepath.Join(dir, "members", "report.txt"), []byte("private"), 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "a b.txt"), []byte("public"), 0o600))
	return dir
}

// respellings returns paths that a file server under mount might read as mount/members/report.txt.
func respellings(mount string) []string {
	paths := []string{
		mount + "//members/report.txt", mount + "/%6dembers/report.txt", mount + "/x/../members/report.txt", mount + "members/report.txt",
		mount + "/../xx/xx/members/report.txt", mount + "x/.." + mount + "members/report.txt", mount + "/x%2fy/../members/report.txt",
	}

	random := rand.New(rand.NewPCG(1, 2))
	pick := func(options ...string) string { return options[random.IntN(len(options))] }
	slash := func() string {
		return pick("/", "/", "/", "//", "/./", "%2f", "/x/../", "/x/%2e%2e/", "/%2e/", "/../", "")
	}
	for range 1000 {
		paths = append(paths, pick(mount, strings.ToUpper(mount))+slash()+pick("members", "%6dembers", "Members", "member%73")+slash()+"report.txt")
	}
	return paths
}

// wantNoLeak checks that no spelling gets the private file without a credential.
func wantNoLeak(t *testing.T, app *fiber.App, mount string) {
	t.Helper()
	handle := app.Handler()
	for _, path := range respellings(mount) {
		var c fasthttp.RequestCtx
		c.Init(new(fasthttp.Request), nil, silent{})
		c.Request.Header.SetHost("app")
		c.Request.SetRequestURI(path)
		if handle(&c); string(c.Response.Body()) == "private" {
			t.Fatalf("GET %s without a key: got the private file, want a refusal", path)
		}
	}
}

type silent struct{}

func (silent) Printf(string, ...any) {}

func TestPaths_NoSpellingGetsAroundAGuardOrRoute(t *testing.T) {
	t.Parallel()
	dir := membersDir(t)
	for name, config := range map[string]fiber.Config{"default": {}, "strict": {CaseSensitive: true, StrictRouting: true}, "unescaped": {UnescapePath: true}} {
		for _, mount := range []string{"", "/files"} {
			t.Run(name+mount, func(t *testing.T) {
				check := func(t *testing.T, s *site, app *fiber.App) {
					app.Static(mount+"/", dir)
					app.Use(mount+"/", filesystem.New(filesystem.Config{Root: http.Dir(dir)}))
					wantNoLeak(t, app, mount)

					s.url = serveApp(t, app)
					s.want(http.StatusOK, "GET "+mount+"/a%20b.txt", "")
					s.want(http.StatusOK, "GET "+mount+"/members/report.txt", s.Key(auth.Grant{}))
					s.want(http.StatusOK, "HEAD "+mount+"/members/report.txt", s.Key(auth.Grant{}))
					s.want(http.StatusBadRequest, "GET "+mount+"//members/report.txt", "")
				}

				eachEntry(t, config, func(t *testing.T, s *site, app *fiber.App) {
					app.Use(mount+"/members", s.Guard())
					check(t, s, app)
				})

				s, app := newSite(t, "routes: {/: {auth: off}, "+mount+"/members: {auth: required}}"), newApp(config)
				s.Protect(app)
				check(t, s, app)
			})
		}
	}
}

func TestPaths_GuardsWithPatternsCoverOnlyTheirPaths(t *testing.T) {
	t.Parallel()
	eachEntry(t, fiber.Config{}, func(t *testing.T, s *site, app *fiber.App) {
		app.Use("/shops/:shop/admin", s.Guard())
		app.Get("/downloads/*", s.Guard())
		app.Get("/items/:id", s.Guard(), sendOK)
		app.Use(sendOK)
		s.url = serveApp(t, app)

		for path, want := range map[string]int{
			"/shops/1/admin/a": 401, "/shops/1/%61dmin/a": 400, "/shops/1//admin": 400, "/shops/1/cart": 200, "/shops/a%20b": 200,
			"/downloads/a": 401, "/%64ownloads/a": 400, "/items/1": 401, "/items/1/reviews": 200, "/other/a;b": 200,
		} {
			s.want(want, "GET "+path, "")
		}
	})
}

func TestPaths_GuardAfterAParameterLeavesOtherOddPathsAlone(t *testing.T) {
	t.Parallel()
	eachEntry(t, fiber.Config{}, func(t *testing.T, s *site, app *fiber.App) {
		app.Use("/:tenant/admin", s.Guard())
		app.Use("/v:version<int>", s.Guard())
		app.Use("/shops/:shop<regex([^/]+)>/staff", s.Guard())
		app.Get("/packages/:name", sendOK)
		app.Use(sendOK)
		s.url = serveApp(t, app)

		for path, want := range map[string]int{
			"/packages/a%2Fb": 200, "/files/a;b": 200, "/packages/https%3A%2F%2Fexample.test": 200, "/tags/c%23": 200,
			"/a/admin": 401, "/a//admin": 400, "/a%2FADMIN": 400, "/a/b/../%61dmin": 400, "/a%5Cadmin": 400,
			"/v1/a": 401, "//v1/a": 400, "/a/../v1": 400, "/a/../shops/1/staff": 400,
		} {
			s.want(want, "GET "+path, "")
		}
	})
}

func TestProtect_ExplainsARefusalCausedByAPartialPrefix(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, "routes: {/api-docs: {auth: off}, /api-status: {auth: off}}"), newApp(fiber.Config{})
	s.Protect(app)
	app.Get("/api-status", sendOK)
	app.Group("/api", (*fiber.Ctx).Next)
	app.Get("/api-docs", sendOK)
	s.url = serveApp(t, app)

	s.want(http.StatusOK, "GET /api-status", "")
	s.want(http.StatusBadRequest, "GET /api-docs", "")
	testkit.Eventually(t, "the log names the prefix", func() bool { return s.log.Count("add its handler before", "prefix=/api ") == 1 })
}

func mountShop(s *site, app *fiber.App) {
	shop := fiber.New()
	shop.Use(s.Guard())
	shop.Get("/orders/:id", sendOK)
	app.Mount("/shops/:shop", shop)
}

func TestGuard_HandlerIsNotReachedIfFiberSkipsTheGuard(t *testing.T) {
	t.Parallel()
	eachEntry(t, fiber.Config{}, func(t *testing.T, s *site, app *fiber.App) {
		mountShop(s, app)
		app.Use("/members", s.Guard())
		app.Use(func(c *fiber.Ctx) error {
			c.Path(strings.Replace(c.Path(), "/memo", "/members", 1))
			return c.Next()
		})
		app.Get("/members/a", sendOK)
		s.url = serveApp(t, app)

		for path, why := range map[string]string{"/shops/1/orders/2": "mounted at a path with a parameter", "/memo/a": "path or method has changed"} {
			s.want(http.StatusInternalServerError, "GET "+path, "")
			s.want(http.StatusInternalServerError, "GET "+path, "")
			if got := s.log.Count("didn't pass the guard", why); got != 1 {
				t.Errorf("GET %s twice: got %d log lines with %q, want 1:\n%s", path, got, why, s.log)
			}
		}
	})
}

func TestGuard_OnlyTightensItsRoute(t *testing.T) {
	t.Parallel()
	s := newSite(t, `routes:
  /off: {auth: off}
  /optional: {auth: optional}
  /unset: {max_body: 1KiB}
  /required: {auth: required}
  /required/inherited: {max_body: 1KiB}
  /anon: {auth: {roles: [anon, service_role]}}
  /closed: {auth: deny}
  /report: {lock: report}
  /free: {billable: false}`)
	guards := map[string]fiber.Handler{"Guard": s.Guard(), "any role": s.GuardFor(anyRole), "workers": s.GuardFor(workersOnly)}

	for _, c := range []struct {
		guard, path string
		role        auth.Kind
		want        int
	}{
		{guard: "Guard", path: "/off", want: 401},
		{guard: "Guard", path: "/optional", want: 401},
		{guard: "Guard", path: "/anon", role: auth.Anon, want: 403},
		{guard: "Guard", path: "/closed", role: auth.ServiceRole, want: 403},
		{guard: "Guard", path: "/report", role: auth.ServiceRole, want: 428},
		{guard: "Guard", path: "/free", role: auth.ServiceRole, want: 200},
		{guard: "any role", path: "/off", role: auth.Anon, want: 200},
		{guard: "any role", path: "/unset", role: auth.Anon, want: 200},
		{guard: "any role", path: "/required", role: auth.Anon, want: 403},
		{guard: "any role", path: "/required/inherited", role: auth.Anon, want: 403},
		{guard: "workers", path: "/required", role: auth.AuthUser, want: 403},
		{guard: "workers", path: "/anon", role: auth.ServiceRole, want: 200},
	} {
		t.Run(fmt.Sprint(c.guard, c.path), func(t *testing.T) {
			app := fiber.New()
			app.Use(s.Handler()).Get("/*", guards[c.guard], sendOK)
			project := uuid.New()
			request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, c.path, nil)
			if c.role != "" {
				request.Header.Set("Authorization", "Bearer "+s.Key(auth.Grant{Kind: c.role, Project: project, UserID: "ann"}))
			}

			response, err := app.Test(request, -1)
			must(t, err)
			isBilled := s.billOf(project).Requests == 1
			if response.StatusCode != c.want || isBilled != (c.want == http.StatusOK) {
				t.Errorf("as %q: got status %d (billed: %t), want %d and a bill only for 200", c.role, response.StatusCode, isBilled, c.want)
			}
		})
	}

	if got := s.log.Count("billable: has no effect on Guard"); got != 1 {
		t.Errorf("got %d warnings about billable, want 1:\n%s", got, s.log)
	}
}

func TestGuard_RequestThatALaterGuardRefusesIsNotBilled(t *testing.T) {
	t.Parallel()
	eachEntry(t, fiber.Config{}, func(t *testing.T, s *site, app *fiber.App) {
		s.setPolicy("default: {requests_per_month: 2}\nroutes: {/: {auth: optional, cost: 3}}")
		app.Group("/api", s.GuardFor(anyRole)).Get("/admin", s.GuardFor(workersOnly), sendOK)
		s.url = serveApp(t, app)

		for range 3 {
			s.want(http.StatusForbidden, "GET /api/admin", s.Key(auth.Grant{Kind: auth.Anon}))
		}
		s.want(http.StatusOK, "GET /api/admin", s.Key(auth.Grant{}))

		want := bill{Requests: 1, Credits: 3}
		if got := testkit.Await(want, func() bill { return s.billOf(s.Project) }); got != want {
			t.Errorf("after three refused requests and an admitted one: got the bill %+v, want %+v", got, want)
		}
	})
}

func TestGuard_ReplacesForgedIdentityForFibersProxy(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Values("X-Volcano-Project-Id"), r.Header.Values("X-Volcano-User-Id"), r.Trailer) //nolint:gosec // no browser reads it
	}))
	t.Cleanup(api.Close)

	for _, config := range []fiber.Config{{}, {DisableHeaderNormalizing: true}} {
		eachEntry(t, config, func(t *testing.T, s *site, app *fiber.App) {
			app.Use(s.Guard(), proxy.Balancer(proxy.Config{Servers: []string{api.URL}}))
			s.url = serveApp(t, app)

			request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.url, nil)
			must(t, err)
			request.Header = http.Header{"authorization": {"Bearer " + s.Key(auth.Grant{})}, "x-volcano-project-id": {"a", "b"}, "X-VOLCANO-USER-ID": {"c"}}
			if got, want := readAll(t, s.do(request)), fmt.Sprintf("[%s] [] map[]", s.Project); got != want {
				t.Errorf("the API got the project, user and trailers %s, want %s", got, want)
			}
		})
	}
}

func TestProtect_RefusesRewritesToStricterRoutes(t *testing.T) {
	t.Parallel()
	s := newSite(t, `routes:
  /: {auth: off, api_ignores_method_field: true}
  /admin: {auth: required}
  DELETE /items/*: {auth: required}
  /jobs/{id}/*: {lock: "job-{id}"}`)
	app := newApp(fiber.Config{})
	s.Protect(app)
	app.Use(func(c *fiber.Ctx) error {
		c.Path(c.Query("path", c.Path()))
		c.Method(c.Query("method", c.Method()))
		return c.Next()
	})
	app.Use(sendOK)
	s.url = serveApp(t, app)
	key := s.Key(auth.Grant{})

	s.want(http.StatusBadRequest, "GET /old?path=/admin", key)
	s.want(http.StatusBadRequest, "POST /items/1?method=DELETE", "")
	s.want(http.StatusBadRequest, "PUT /jobs/a/run?path=/jobs/b/run", key, "X-Volcano-Fence", s.fence("job-a", key))
	s.want(http.StatusOK, "GET /admin?path=/new", key)
	if got := s.log.Count(`route="route / (line 2)"`, `stricter_route="route /admin (line 3)"`); got != 1 {
		t.Errorf("got %d log lines that name both routes, want 1:\n%s", got, s.log)
	}
}

// The adaptor runs no OnListen hooks, so the handlers are wrapped while requests arrive. This test needs the race detector.
func TestProtect_WrapsHandlersUnderConcurrentFirstRequests(t *testing.T) {
	t.Parallel()
	s := newSite(t, "routes: {/: {auth: off}, /admin: {auth: required}}")
	for round := range 40 {
		app := fiber.New()
		app.Use("/skip", func(c *fiber.Ctx) error { // Fiber continues at the same index in another list, past Protect
			c.Path("/admin")
			return c.Next()
		})
		want := map[string]int{"/open": 200, "/members/a": 401, "/%6dembers/a": 400, "/shops/1/orders/2": 500, "/locks/a": 401}
		if round%2 == 0 {
			s.Protect(app)
			want["/skip"] = 400
		} else {
			app.Use(s.Handler())
		}
		app.Use(func(c *fiber.Ctx) error { return c.Next() })
		app.Use("/members", s.Guard())
		mountShop(s, app)
		app.Use(sendOK)

		app.Handler() // builds Fiber's routing tree
		handler := adaptor.FiberApp(app)
		var requests sync.WaitGroup
		for path, status := range want {
			requests.Go(func() {
				recorder := httptest.NewRecorder()
				handler.ServeHTTP(recorder, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
				if recorder.Code != status {
					t.Errorf("round %d, GET %s: got status %d, want %d", round, path, recorder.Code, status)
				}
			})
		}
		requests.Wait()
	}
}

func TestProtect_PanicsIfARouteWouldStayOpen(t *testing.T) {
	t.Parallel()
	s := newSite(t, "{}")
	for _, c := range []struct {
		name          string
		before, after func(*fiber.App)
		want          string
	}{
		{name: "route", before: func(app *fiber.App) { app.Post("/early", sendOK) }, want: "/early was added before Protect"},
		{name: "all methods", before: func(app *fiber.App) { app.All("/early", sendOK) }, want: "/early was added before Protect"},
		{name: "files", before: func(app *fiber.App) { app.Use(sendOK).Static("/", t.TempDir()) }, want: "/ was added before Protect"},
		{name: "sub-app", before: func(app *fiber.App) { app.Mount("/early", fiber.New()) }, want: "/early was added before Protect"},
		{name: "mounted before", before: func(app *fiber.App) { fiber.New().Mount("/a", app) }, want: "call Protect on the app that listens"},
		{name: "mounted after", after: func(app *fiber.App) { fiber.New().Mount("/a", app) }, want: "call Protect on the app that listens"},
	} {
		t.Run(c.name, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, c.want) {
					t.Errorf("got the panic %q, want %q", got, c.want)
				}
			}()

			app := fiber.New()
			if c.before != nil {
				c.before(app)
			}
			if s.Protect(app); c.after != nil {
				c.after(app)
			}
		})
	}
}

func TestProtect_WarnsAboutEarlierMiddlewareThatAnswers(t *testing.T) {
	t.Parallel()
	s, app := newSite(t, allOpen), newApp(fiber.Config{})
	app.Use(func(c *fiber.Ctx) error { return c.Next() })
	app.Use("/debug", sendOK)
	app.Use("/v1", s.Handler())
	s.Protect(app)
	app.Get("/a", sendOK)
	s.url = serveApp(t, app)

	for _, path := range []string{"/a", "/locks/a", "/v1/locks/a", "/debug/vars", "/debug/vars"} {
		s.want(http.StatusOK, "GET "+path, s.Key(auth.Grant{}))
	}
	if s.log.Count("added before Protect") != 1 || s.log.Count("path=/debug/vars") != 1 {
		t.Errorf("got this log, want one warning about /debug/vars:\n%s", s.log)
	}
}

func TestConfig_EnvHoldsSettingsAndFieldsOverrideThem(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		config  gateway.Config
		wantErr string
	}{
		{name: "secret in Env", config: gateway.Config{Env: []string{"HOME=/", "GATEWAY_JWT_SECRET=" + testSecret}}},
		{name: "field wins", config: gateway.Config{Secret: testSecret, Env: []string{"GATEWAY_JWT_SECRET=short", "GATEWAY_JWT_SECRET_FILE=/missing"}}},
		{name: "bad field", config: gateway.Config{Secret: "short", Env: []string{}}, wantErr: "gateway.Config.Secret"},
		{name: "bad variable", config: gateway.Config{Secret: testSecret, Env: []string{"GATEWAY_PROXY_AUTH=x"}}, wantErr: "GATEWAY_PROXY_AUTH"},
	} {
		c.config.Store = boltstore.At(filepath.Join(t.TempDir(), "locks.db"))
		c.config.Logger = new(testkit.Log).Logger()
		g, err := gateway.New(c.config)
		if err == nil {
			must(t, g.Close())
		}
		if (err == nil) != (c.wantErr == "") || !strings.Contains(fmt.Sprint(err), c.wantErr) {
			t.Errorf("%s: got the error %v, want %q", c.name, err, c.wantErr)
		}
	}
}
