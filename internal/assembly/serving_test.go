package assembly_test

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/adaptor"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

// requestFromOutside sends g a request as a net/http server would, so that g has begun to serve.
func requestFromOutside(t *testing.T, g *gateway.Gateway) {
	t.Helper()
	app := fiber.New()
	app.Use(g.Handler())
	adaptor.FiberApp(app)(httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/locks", nil))
}

// listenBriefly lets an app listen, and shuts it down before any request.
func listenBriefly(t *testing.T, app *fiber.App) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	app.Hooks().OnListen(func(fiber.ListenData) error { return listener.Close() })
	_ = app.Listener(listener) // may report the closed listener
}

func TestServing_RecordsPlansOnlyOnceItHasBegun(t *testing.T) {
	t.Parallel()
	withPlan := func(plan string) string {
		return "unlisted_projects: allow\nplans: {current: {}, started: {}, reloaded: {}}\n" +
			"projects: {00000000-0000-4000-8000-00000000000a: {plan: " + plan + "}}"
	}
	type process struct {
		*gateway.Gateway
		app    *fiber.App
		reload func()
	}

	for _, c := range []struct {
		name string
		run  func(*testing.T, process)
		want string
	}{
		{name: "fails before it listens", run: func(*testing.T, process) {}, want: "current"},
		{name: "reloads before it listens", run: func(_ *testing.T, p process) { p.reload() }, want: "current"},
		{name: "answers health checks", want: "current", run: func(_ *testing.T, p process) {
			adminPage(p.Gateway, "/readyz")
			adminPage(p.Gateway, "/metrics")
		}},
		{name: "migrates under a lock", want: "current", run: func(t *testing.T, p process) {
			must(t, p.Locks(uuid.New()).WithLock(t.Context(), "migration", migrate))
		}},

		{name: "listens", run: func(t *testing.T, p process) { listenBriefly(t, p.app) }, want: "started"},
		{name: "gets a request", run: func(t *testing.T, p process) { requestFromOutside(t, p.Gateway) }, want: "started"},
		{name: "reloads, then listens", want: "reloaded", run: func(t *testing.T, p process) {
			p.reload()
			listenBriefly(t, p.app)
		}},
		{name: "gets a request, then reloads", want: "reloaded", run: func(t *testing.T, p process) {
			requestFromOutside(t, p.Gateway)
			p.reload()
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			store := boltstore.At(filepath.Join(t.TempDir(), "locks.db"))
			start := func(policyFile string) *gateway.Gateway {
				settings := loadSettings(t, map[string]string{"GATEWAY_POLICY_FILE": policyFile, "GATEWAY_STORE_TIMEOUT": "30s"})
				return open(t, gateway.Config{Settings: settings, Store: store, AuditLog: io.Discard, Logger: slog.New(slog.DiscardHandler)})
			}
			earlier := start(writePolicy(t, withPlan("current")))
			requestFromOutside(t, earlier)
			must(t, earlier.Close())

			path := writePolicy(t, withPlan("started"))
			p := process{Gateway: start(path), app: fiber.New(fiber.Config{DisableStartupMessage: true})}
			p.reload = func() {
				must(t, os.WriteFile(path, []byte(withPlan("reloaded")), 0o600))
				p.Reload()
			}
			p.Protect(p.app)
			c.run(t, p)
			must(t, p.Close())

			if bill := adminPage(start(""), "/usage?month=this"); !strings.Contains(bill, `"plan":"`+c.want+`"`) {
				t.Errorf("got the bill %s, want the plan %q", bill, c.want)
			}
		})
	}
}

func migrate(context.Context, *locks.Lease) error { return nil }
