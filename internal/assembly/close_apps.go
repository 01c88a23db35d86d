package assembly

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofiber/fiber/v2"
)

// protectedApps tracks the apps that use Protect, so that the gateway can close with the last one.
type protectedApps struct {
	mu        sync.Mutex
	listening map[*fiber.App]struct{}

	haveStopped atomic.Bool // true once the last one has shut down
}

func (p *protectedApps) add(app *fiber.App) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.listening == nil {
		p.listening = map[*fiber.App]struct{}{}
	}
	p.listening[app] = struct{}{}
}

// remove returns the number of other apps that are still listening.
func (p *protectedApps) remove(app *fiber.App) int {
	p.mu.Lock()
	defer p.mu.Unlock()

	delete(p.listening, app)
	return len(p.listening)
}

// closeWith closes the gateway when app has shut down, unless another protected app or Serve still uses it.
func (g *Gateway) closeWith(app *fiber.App) {
	app.Hooks().OnListen(func(fiber.ListenData) error {
		g.apps.add(app)
		return nil
	})

	app.Hooks().OnShutdown(func() error {
		if g.apps.remove(app) > 0 || g.isServing() {
			return nil
		}
		g.apps.haveStopped.Store(true)
		return g.Close()
	})
}

// closeEmbedded stops the guards and waits for their requests to be billed and audited. The wait matters because Fiber's
// Listen returns as soon as a shutdown begins, so a deferred Close can run while handlers are still at work.
func (g *Gateway) closeEmbedded() error {
	deadline := g.shutdownEnd()
	if g.apps.haveStopped.Load() { // the app has already waited as long as it wanted to
		deadline = time.Now().Add(cutOffTime)
	}

	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	g.requests.CloseHandlers(ctx)
	return nil
}
