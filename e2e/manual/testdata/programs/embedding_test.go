package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/caarlos0/env/v10"
	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/adaptor"
	"github.com/gofiber/fiber/v2/middleware/cache"
	"github.com/gofiber/fiber/v2/middleware/cors"
	"github.com/gofiber/fiber/v2/middleware/idempotency"
	"github.com/gofiber/fiber/v2/middleware/limiter"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/stores"
)

func openFromEnvironment(opened **gateway.Gateway) error {
	// fragment: embedding.md configs.Load

	*opened = g
	return err
}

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

func addRoutes(app *fiber.App, g *gateway.Gateway, db database) {
	// fragment: embedding.md idempotency.New

	api.Get("/orders", func(c *fiber.Ctx) error { return c.SendString("an order") })

	// fragment: embedding.md g.GuardFor

	// fragment: embedding.md g.Admin()
}

// embeddingApp is a running app with all of the page's routes.
type embeddingApp struct {
	t       *testing.T
	url     string
	secret  string
	project uuid.UUID
	db      database
}

func startApp(t *testing.T) embeddingApp {
	a := embeddingApp{t: t, secret: rand.Text() + rand.Text(), project: uuid.New(), db: database{saved: make(chan int64, 1)}}
	t.Setenv("GATEWAY_JWT_SECRET", a.secret)
	t.Setenv("GATEWAY_STORE", "bolt://"+filepath.Join(t.TempDir(), "locks.db"))
	t.Setenv("GATEWAY_STORE_TIMEOUT", "20s") // a busy machine may need more than the default

	var g *gateway.Gateway
	must(t, openFromEnvironment(&g))
	t.Cleanup(func() { must(t, g.Close()) })

	app := fiber.New(fiber.Config{DisableStartupMessage: true})
	addRoutes(app, g, a.db)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	go app.Listener(listener)
	t.Cleanup(func() { must(t, app.Shutdown()) })

	a.url = "http://" + listener.Addr().String()
	return a
}

func (a embeddingApp) key(permissions ...string) string {
	key, err := auth.Mint([]byte(a.secret), auth.Grant{Kind: auth.ServiceRole, Project: a.project, Permissions: permissions})
	must(a.t, err)
	return key
}

func (a embeddingApp) wantStatus(want int, method, path string, header http.Header) {
	a.t.Helper()
	request, err := http.NewRequestWithContext(a.t.Context(), method, a.url+path, nil)
	must(a.t, err)
	request.Header = header
	request.Close = true

	response, err := http.DefaultClient.Do(request)
	must(a.t, err)
	defer response.Body.Close()
	if response.StatusCode != want {
		a.t.Fatalf("%s %s: got status %d, want %d", method, path, response.StatusCode, want)
	}
}

func bearer(key string) http.Header { return http.Header{"Authorization": {"Bearer " + key}} }

func TestEmbedding_GuardRequiresACredential(t *testing.T) {
	a := startApp(t)
	a.wantStatus(http.StatusOK, http.MethodGet, "/api/orders", bearer(a.key("reports")))
	a.wantStatus(http.StatusUnauthorized, http.MethodGet, "/api/orders", nil)
}

func TestEmbedding_OwnRouteRequiresThePermissionAndTheLock(t *testing.T) {
	a := startApp(t)
	lockKey := a.key("locks.manage")
	a.wantStatus(http.StatusForbidden, http.MethodPost, "/report", bearer(a.key("reports")))

	must(t, locks.New(a.url, lockKey).WithLock(t.Context(), "report", func(_ context.Context, lease *locks.Lease) error {
		fenced := func(key string) http.Header {
			header := bearer(key)
			header.Set("X-Volcano-Fence", fmt.Sprint("report=", lease.FencingToken))
			return header
		}
		a.wantStatus(http.StatusForbidden, http.MethodPost, "/report", fenced(lockKey))
		a.wantStatus(http.StatusOK, http.MethodPost, "/report", fenced(a.key("locks.manage", "reports")))

		if got := <-a.db.saved; got != lease.FencingToken {
			t.Errorf("saving the report: got fencing token %d, want %d", got, lease.FencingToken)
		}
		return nil
	}))
}

func TestEmbedding_ConsoleIsBehindTheAppsLogin(t *testing.T) {
	a := startApp(t)
	a.wantStatus(http.StatusOK, http.MethodGet, "/console/", http.Header{"X-Operator": {"ada"}})
	a.wantStatus(http.StatusForbidden, http.MethodGet, "/console/", nil)
}
