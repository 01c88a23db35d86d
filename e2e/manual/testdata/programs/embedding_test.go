package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/adaptor"
	"github.com/gofiber/fiber/v2/middleware/cache"
	"github.com/gofiber/fiber/v2/middleware/cors"
	"github.com/gofiber/fiber/v2/middleware/idempotency"
	"github.com/gofiber/fiber/v2/middleware/limiter"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/gatewaytest"
	"github.com/project-locks/gateway/stores"
)

type database struct{ saved chan int64 }

func (db database) Save(_ uuid.UUID, _ []byte, fencingToken int64) error {
	db.saved <- fencingToken
	return nil
}

func requireOperator(c *fiber.Ctx) error {
	if c.Get("X-Operator") == "" {
		return fiber.ErrForbidden
	}
	return c.Next()
}

func hello(c *fiber.Ctx) error { return c.SendString("Hello") }

func addReport(app *fiber.App, g *gateway.Gateway, db database) {
	g.Protect(app)
	// fragment: embedding.md db.Save
}

func newApp(g *gateway.Gateway) *fiber.App {
	app := fiber.New()
	addReport(app, g, database{})
	return app
}

func addRoutes(app *fiber.App, g *gateway.Gateway, _ database) {
	// fragment: embedding.md idempotency.New

	api.Get("/orders", func(c *fiber.Ctx) error { return c.SendString("an order") })

	// fragment: embedding.md g.GuardFor

	// fragment: embedding.md requireOperator
}

// serveAdmin is only compiled, because its port may be taken.
func serveAdmin(g *gateway.Gateway) {
	// fragment: embedding.md admin.ListenAndServe
}

// embeddingApp is a running app with some of the page's routes.
type embeddingApp struct {
	t       *testing.T
	url     string
	secret  string
	project uuid.UUID
	db      database
}

// writePolicy puts the page's routes in policy.yaml, in a new working directory.
func writePolicy(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("policy.yaml", []byte("routes: {/login: {auth: off}, /report: {lock: report}, /console: {auth: off}}"), 0o600))
}

func startApp(t *testing.T, add func(*fiber.App, *gateway.Gateway, database)) embeddingApp {
	writePolicy(t)
	t.Setenv("GATEWAY_POLICY_FILE", "policy.yaml")
	a := embeddingApp{t: t, secret: rand.Text() + rand.Text(), project: uuid.New(), db: database{saved: make(chan int64, 1)}}
	t.Setenv("GATEWAY_JWT_SECRET", a.secret)
	t.Setenv("GATEWAY_STORE", "bolt://"+filepath.Join(t.TempDir(), "locks.db"))
	t.Setenv("GATEWAY_STORE_TIMEOUT", "20s") // a busy machine may need more than the default

	g, err := gateway.New(gateway.Config{Env: os.Environ(), Stores: stores.FromSettings})
	must(t, err)
	t.Cleanup(func() { must(t, g.Close()) })

	app := fiber.New(fiber.Config{DisableStartupMessage: true})
	add(app, g, a.db)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	go app.Listener(listener)
	t.Cleanup(func() { must(t, app.Shutdown()) })

	a.url = "http://" + listener.Addr().String()
	return a
}

func (a embeddingApp) key(permissions ...string) string {
	if permissions == nil {
		permissions = []string{"*"}
	}
	key, err := auth.Mint([]byte(a.secret), auth.Grant{Kind: auth.ServiceRole, Project: a.project, Permissions: permissions})
	must(a.t, err)
	return key
}

func (a embeddingApp) wantStatus(want int, method, path string, header http.Header) {
	a.t.Helper()
	request, err := http.NewRequestWithContext(a.t.Context(), method, a.url+path, nil)
	must(a.t, err)
	request.Header = header
	request.Host = header.Get("Host")
	request.Close = true

	response, err := http.DefaultClient.Do(request)
	must(a.t, err)
	defer response.Body.Close()
	if response.StatusCode != want {
		a.t.Fatalf("%s %s: got status %d, want %d", method, path, response.StatusCode, want)
	}
}

func bearer(key string) http.Header { return http.Header{"Authorization": {"Bearer " + key}} }

func TestEmbedding_RoutesRequireACredential(t *testing.T) {
	a := startApp(t, addRoutes)
	a.wantStatus(http.StatusOK, http.MethodGet, "/api/orders", bearer(a.key("reports")))
	a.wantStatus(http.StatusUnauthorized, http.MethodGet, "/api/orders", nil)
}

func TestEmbedding_GuardRequiresThePermission(t *testing.T) {
	a := startApp(t, addRoutes)
	a.wantStatus(http.StatusOK, http.MethodGet, "/admin/hello", bearer(a.key("admin")))
	a.wantStatus(http.StatusForbidden, http.MethodGet, "/admin/hello", bearer(a.key("reports")))
}

func TestEmbedding_AppIsTestedWithoutAListener(t *testing.T) {
	writePolicy(t)

	// fragment: embedding.md gatewaytest.New

	must(t, err)
	if response.StatusCode != http.StatusForbidden {
		t.Errorf("POST /report with an anon key: got status %d, want 403", response.StatusCode)
	}
}

func TestEmbedding_ReportRequiresTheLock(t *testing.T) {
	a := startApp(t, addReport)
	key := a.key("locks.manage")
	a.wantStatus(http.StatusPreconditionRequired, http.MethodPost, "/report", bearer(key))

	must(t, locks.New(a.url, key).WithLock(t.Context(), "report", func(_ context.Context, lease *locks.Lease) error {
		fenced := bearer(key)
		fenced.Set("X-Volcano-Fence", fmt.Sprint("report=", lease.FencingToken))
		a.wantStatus(http.StatusOK, http.MethodPost, "/report", fenced)

		if got := <-a.db.saved; got != lease.FencingToken {
			t.Errorf("saving the report: got fencing token %d, want %d", got, lease.FencingToken)
		}
		return nil
	}))
}

func TestEmbedding_ConsoleIsBehindTheAppsLogin(t *testing.T) {
	t.Setenv("GATEWAY_ADMIN_HOSTS", "app.example.com")
	t.Setenv("GATEWAY_ADMIN_PASSWORD", rand.Text())
	a := startApp(t, addRoutes)
	a.wantStatus(http.StatusOK, http.MethodGet, "/console/", http.Header{"Host": {"app.example.com"}, "X-Operator": {"ada"}, "X-Forwarded-For": {"203.0.113.9"}})
	a.wantStatus(http.StatusForbidden, http.MethodGet, "/console/", http.Header{"Host": {"app.example.com"}})
}

type user struct {
	Project uuid.UUID
	ID      string
}

// newShop returns an app with the page's login, checkout and error handler.
func newShop(t *testing.T, checkout func(context.Context, *locks.Lease) error) *fiber.App {
	writePolicy(t)
	project := uuid.New()
	findUser := func(name, password string) (user, bool) { return user{project, name}, password == "engine" }

	config := gateway.Config{PolicyFile: "policy.yaml"}
	// fragment: embedding.md config.ErrorHandler
	g, app := gatewaytest.New(t, config), fiber.New()
	g.Protect(app)

	// fragment: embedding.md g.Sign

	// fragment: embedding.md own.WithLock

	return app
}

func TestEmbedding_UserLogsInAndChecksOut(t *testing.T) {
	var held []string
	work := func(_ context.Context, lease *locks.Lease) error {
		held = append(held, lease.Key())
		return nil
	}
	app := newShop(t, work)

	post := func(want int, path, form string, header http.Header) []byte {
		t.Helper()
		request := httptest.NewRequest(http.MethodPost, path, strings.NewReader(form))
		request.Header = header
		request.Header.Set("Content-Type", fiber.MIMEApplicationForm)
		response, err := app.Test(request, -1)
		must(t, err)
		body, err := io.ReadAll(response.Body)
		if err != nil || response.StatusCode != want {
			t.Fatalf("POST %s: got %d %s and %v, want status %d", path, response.StatusCode, body, err, want)
		}
		return body
	}

	post(http.StatusFound, "/checkout", "", http.Header{"Accept": {"text/html,*/*;q=0.8"}})
	if body := post(http.StatusUnauthorized, "/checkout", "", http.Header{"Accept": {"*/*"}}); !strings.Contains(string(body), `"detail"`) {
		t.Errorf("POST /checkout without a token: got %s, want the app's format", body)
	}
	post(http.StatusUnauthorized, "/login", "name=ada&password=wrong", http.Header{})

	var session struct{ Token string }
	must(t, json.Unmarshal(post(http.StatusOK, "/login", "name=ada&password=engine", http.Header{}), &session))
	post(http.StatusOK, "/checkout", "", bearer(session.Token))
	if len(held) != 1 || !strings.HasPrefix(held[0], "cart:") {
		t.Errorf("got work under the locks %q, want a cart", held)
	}
}

// fragment: embedding.md func schedule

func TestEmbedding_TwoSchedulesRunTheJobOnce(t *testing.T) {
	own := gatewaytest.New(t, gateway.Config{}).Locks(uuid.New())
	stopping, stop := context.WithCancel(t.Context())

	var runs atomic.Int64
	var instances sync.WaitGroup
	for range 2 {
		instances.Go(func() {
			schedule(stopping, own, 10*time.Second, func(ctx context.Context, _ *locks.Lease) error {
				time.Sleep(100 * time.Millisecond) // lets the other instance's timer fire too
				runs.Add(1)
				stop()
				return ctx.Err()
			})
		})
	}
	instances.Wait()

	if got := runs.Load(); got != 1 {
		t.Errorf("a job during which both instances stopped ran %d times, want 1", got)
	}
}
