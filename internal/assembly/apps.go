package assembly

import (
	"sync"
	"sync/atomic"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
)

// hostApps tracks the apps that use Protect or ServeApp, so that the gateway stops with the last one.
type hostApps struct {
	mu  sync.Mutex
	all map[*fiber.App]*hostApp

	hasServeApp atomic.Bool // true once ServeApp has been called
	haveStopped atomic.Bool // true once the last one has shut down
}

// hostApp is what the gateway knows about an app's server.
type hostApp struct {
	stage    appStage                        // guarded by hostApps.mu
	stopping atomic.Pointer[<-chan struct{}] // closed when the shutdown begins; nil until the first request
	closeErr atomic.Pointer[error]           // the result of Close; nil unless this app's shutdown called it
}

// appStage is the last of an app's hooks to have run.
type appStage int

const (
	appNew appStage = iota
	appListening
	appStopped
)

// add returns the entry for app, and reports whether it's new.
func (h *hostApps) add(app *fiber.App) (host *hostApp, isNew bool) {
	h.mu.Lock()
	defer h.mu.Unlock()

	if known := h.all[app]; known != nil {
		return known, false
	}
	if h.all == nil {
		h.all = map[*fiber.App]*hostApp{}
	}
	h.all[app] = &hostApp{}
	return h.all[app], true
}

// setStage returns the number of apps that are listening afterward.
func (h *hostApps) setStage(host *hostApp, stage appStage) (listening int) {
	h.mu.Lock()
	defer h.mu.Unlock()

	host.stage = stage
	host.stopping.Store(nil) // fasthttp makes a new channel if the app listens again
	for _, other := range h.all {
		if other.stage == appListening {
			listening++
		}
	}
	return listening
}

// areStopping reports whether an app has begun to shut down and no other is still serving.
func (h *hostApps) areStopping() (hasBegun bool) {
	h.mu.Lock()
	defer h.mu.Unlock()

	for _, host := range h.all {
		if host.stage == appListening && !host.isStopping() {
			return false
		}
		hasBegun = hasBegun || host.stage != appNew
	}
	return hasBegun
}

// noteRequest saves the channel that announces the shutdown. Fiber's hook runs only when the shutdown is over, and
// fasthttp reveals the channel only to requests.
func (h *hostApp) noteRequest(c *fasthttp.RequestCtx) {
	if h.stopping.Load() != nil {
		return
	}
	if done := c.Done(); done != nil { // nil in app.Test
		h.stopping.Store(new(done))
	}
}

func (h *hostApp) isStopping() bool {
	stopping := h.stopping.Load()
	if stopping == nil {
		return false
	}

	select {
	case <-*stopping:
		return true
	default:
		return false
	}
}

// stopWith ties the gateway to app. Readiness fails when app begins to shut down, and the gateway closes when it has
// finished, unless another app or Serve still uses the gateway. Call it before app listens.
func (g *Gateway) stopWith(app *fiber.App) *hostApp {
	host, isNew := g.apps.add(app)
	if !isNew {
		return host
	}

	serve := app.Server().Handler
	app.Server().Handler = func(c *fasthttp.RequestCtx) {
		host.noteRequest(c)
		serve(c)
		if g.shuttingDown.Load() {
			closeAfterResponse(c)
		}
	}

	app.Hooks().OnListen(func(fiber.ListenData) error {
		g.apps.setStage(host, appListening)
		g.beginServing()
		g.warnAboutIgnoredDelay()
		return nil
	})

	app.Hooks().OnShutdown(func() error {
		if g.apps.setStage(host, appStopped) > 0 || g.isServing() {
			return nil
		}

		g.apps.haveStopped.Store(true)
		err := g.Close()
		host.closeErr.CompareAndSwap(nil, &err)
		return err
	})
	return host
}

// closeAfterResponse tells the client not to reuse the connection, so that its next request can't cross with the close.
func closeAfterResponse(c *fasthttp.RequestCtx) {
	if response := c.LastTimeoutErrorResponse(); response != nil { // the handler is still using c.Response
		response.SetConnectionClose()
		return
	}
	if !c.Hijacked() { // fasthttp would close the connection instead of handing it over
		c.SetConnectionClose()
	}
}
