package assembly

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/gofiber/fiber/v2"
)

// ServeApp serves app until ctx is done, then shuts it down, which closes the gateway. It may be called only once.
func (g *Gateway) ServeApp(ctx context.Context, app *fiber.App, l net.Listener) error {
	if g.apps.hasServeApp.Swap(true) || g.shuttingDown.Load() {
		return errors.Join(errors.New("this gateway already served an app or was closed: create a new one"), l.Close())
	}
	host := g.stopWith(app)
	drain := newAppDrain(app.Server())

	failure := g.listenApp(ctx, app, l)
	g.finishApp(app, drain)
	if closeErr := host.closeErr.Load(); closeErr != nil {
		return errors.Join(failure, *closeErr)
	}
	return failure
}

// listenApp accepts connections until ctx is done and the shutdown delay is over.
func (g *Gateway) listenApp(ctx context.Context, app *fiber.App, l net.Listener) error {
	if err := g.requests.CheckGuards(app); err != nil {
		return errors.Join(err, l.Close())
	}

	// Unlike Serve, leave the lock queues open, because the app's handlers may be waiting in them.
	unhook := context.AfterFunc(ctx, func() {
		g.shuttingDown.Store(true)
		g.delayShutdown()
		_ = l.Close() // app.Shutdown would do nothing if app hasn't begun to serve yet
	})

	err := app.Listener(l)
	if wasStopped := !unhook(); err != nil && !wasStopped {
		return fmt.Errorf("the listener failed: %w", err)
	}
	return nil
}

// finishApp waits for in-flight requests and runs the app's shutdown hooks. The hook that closes the gateway gives the
// work under the app's locks the rest of the same timeout.
func (g *Gateway) finishApp(app *fiber.App, drain *appDrain) {
	ctx, cancel := g.beginDrain()
	defer cancel()

	drain.run(g.shutdownEnd().Add(-signalTime))

	// The only other error is that the listener is already closed.
	if err := app.ShutdownWithContext(ctx); errors.Is(err, context.DeadlineExceeded) {
		g.log.Warn("some requests did not finish in time", "error", err)
	}
}

// warnAboutIgnoredDelay logs a warning if the program serves an app itself, although only the gateway can delay a shutdown.
func (g *Gateway) warnAboutIgnoredDelay() {
	if g.settings.ShutdownDelay == 0 || g.apps.hasServeApp.Load() || g.isServing() {
		return
	}
	g.warnDelay.Do(func() {
		g.warn([]string{"GATEWAY_SHUTDOWN_DELAY: has no effect on an app that you shut down yourself, " +
			"so a load balancer may send requests to its closed port; serve the app with ServeApp"})
	})
}
