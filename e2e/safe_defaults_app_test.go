package e2e

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/proxy"
	"github.com/redis/go-redis/v9/logging"

	library "github.com/project-locks/gateway"
	"github.com/project-locks/gateway/stores"
)

// protectedCommand is the argument that turns the test binary into the app from docs/embedding.md.
const protectedCommand = "protect-app"

// asProtectedApp changes cmd to start that app.
func asProtectedApp(cmd *exec.Cmd) {
	cmd.Path, cmd.Err = os.Executable()
	cmd.Args = []string{cmd.Path, protectedCommand}
}

// runProtectedApp runs an app that leaves everything at its default. Its handler calls GATEWAY_UPSTREAM, so that one API
// can stand behind both the app and the proxy. It logs its addresses as gateway serve does.
func runProtectedApp() error {
	logging.Disable() // go-redis has one logger for the whole process
	log := slog.New(slog.NewJSONHandler(os.Stderr, nil))
	g, err := library.New(library.Config{Env: os.Environ(), Stores: stores.FromSettings, Registry: stores.Registry, Logger: log})
	if err != nil {
		return err
	}
	defer g.Close() //nolint:errcheck // only matters after a failed start

	app := fiber.New(fiber.Config{DisableStartupMessage: true}) // stdout is the audit log
	g.Protect(app)
	app.All("/*", func(c *fiber.Ctx) error { return proxy.Do(c, os.Getenv("GATEWAY_UPSTREAM")+c.OriginalURL()) })

	public, err := net.Listen("tcp", os.Getenv("GATEWAY_ADDR"))
	if err != nil {
		return err
	}
	private, err := net.Listen("tcp", os.Getenv("GATEWAY_ADMIN_ADDR"))
	if err != nil {
		return err
	}
	admin := &http.Server{Handler: g.Admin(), ReadTimeout: 10 * time.Second}
	go func() { _ = admin.Serve(private) }()

	stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	app.Hooks().OnListen(func(fiber.ListenData) error {
		log.Info("serving", "public", public.Addr().String(), "admin", private.Addr().String())
		return nil
	})
	return g.ServeApp(stopping, app, public)
}
