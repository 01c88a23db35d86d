package servecmd

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/otlp"
	"github.com/project-locks/gateway/cmd/gateway/internal/serverenv"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/setup/build"
	"github.com/project-locks/gateway/internal/setup/open"
	"github.com/project-locks/gateway/stores"
)

func serve(ctx context.Context, env cli.Env, _ []string) error {
	settings, err := serverenv.ServingSettings(env, env.Environ)
	if err == nil {
		fitMemory(settings)
		err = Run(ctx, env, settings, func(Server) { notifyReady() })
	}
	if err != nil {
		notifyFailure(err)
	}
	return err
}

// Server is a gateway with its listeners.
type Server struct {
	*gateway.Gateway
	Settings                      configs.Settings
	PublicListener, AdminListener net.Listener
}

// Run serves until ctx is done and then drains in-flight requests. It calls ready once all listeners are open.
func Run(ctx context.Context, env cli.Env, settings configs.Settings, ready func(Server)) (err error) {
	if err := env.Hooks.Check(); err != nil {
		return err
	}

	hangup := make(chan os.Signal, 1)
	defer close(hangup)                   // stops the reload goroutine
	signal.Notify(hangup, syscall.SIGHUP) // without a handler, SIGHUP would end the process
	defer signal.Stop(hangup)
	open.SurviveBrokenPipes() // hooks can write to stdout before the gateway exists

	stop, err := startHooks(ctx, env.Hooks, settings)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stopWithin(settings.ShutdownTimeout, stop)) }()

	traces, err := otlp.Open(build.Version, build.Instance())
	if err != nil {
		return err
	}
	flushTraces := sync.OnceFunc(func() { closeTraces(traces) })
	defer flushTraces()

	settings.Policy = nil // the gateway reads and reloads the policy file itself, so this copy would only waste memory
	config := gateway.Config{
		Settings: &settings, Stores: stores.FromSettings, Registry: stores.Registry, Traces: traces.Provider, Propagator: traces.Propagator,
		FindCredential: env.Hooks.FindCredential, Filters: env.Hooks.Filters, FilterHeaders: env.Hooks.FilterHeaders,
	}
	if settings.AuditLog == "stdout" {
		config.AuditLog = env.Stdout
	}

	g, err := gateway.New(config)
	if err != nil {
		return err
	}
	logStore(settings.Store)

	go func() {
		for range hangup {
			g.Reload()
		}
	}()

	err = Server{Gateway: g, Settings: settings}.listenAndServe(ctx, ready)
	go flushTraces() // runs concurrently with Close, so that waits for the trace collector and the store overlap
	return errors.Join(err, g.Close())
}

// logStore logs where locks are kept. The "serving" log line omits settings that have their default value, so it
// doesn't always name the store.
func logStore(store configs.StoreURL) {
	if store.Scheme != configs.SchemeBolt {
		slog.Info("locks are stored on a server", "store", store.String())
		return
	}

	file, _ := filepath.Abs(store.Path) // empty if the working directory is unknown
	slog.Info("locks are stored in a local file that other gateways can't share", "store", store.String(), "file", file)
}

func (s Server) listenAndServe(ctx context.Context, ready func(Server)) (err error) {
	if s.PublicListener, err = open.Listen("GATEWAY_ADDR", s.Settings.Addr); err != nil {
		return err
	}
	if s.AdminListener, err = open.Listen("GATEWAY_ADMIN_ADDR", s.Settings.AdminAddr); err != nil {
		return errors.Join(err, s.PublicListener.Close())
	}

	// Serve opens the redirect listener itself, and that can fail, so it's too early to report readiness. Wait until
	// Serve first calls Accept on the admin listener. All listeners are open by then.
	if s.Settings.RedirectAddr != "" {
		return s.Serve(ctx, s.PublicListener, announcingListener{s.AdminListener, sync.OnceFunc(func() { ready(s) })})
	}
	ready(s)
	return s.Serve(ctx, s.PublicListener, s.AdminListener)
}

// announcingListener calls announce before each Accept.
type announcingListener struct {
	net.Listener
	announce func()
}

func (l announcingListener) Accept() (net.Conn, error) {
	l.announce()
	return l.Listener.Accept()
}

func closeTraces(traces otlp.Exporter) {
	if err := traces.Close(context.Background()); err != nil {
		slog.Warn("some traces could not be sent in time", "error", err)
	}
}
