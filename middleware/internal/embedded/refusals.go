package embedded

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Refusal is what the host learns about a refused request. See gateway.Refusal for the fields.
type Refusal struct {
	Status     int
	Code       string
	Message    string
	RequestID  string
	RetryAfter time.Duration
}

// RenderFunc writes the response to a refused request.
type RenderFunc func(*fiber.Ctx, Refusal) error

// ErrDeclined is what a RenderFunc returns to have the gateway's own response sent.
var ErrDeclined = errors.New("the refusal was returned unchanged")

var errRestarted = errors.New("ErrorHandler can't restart the routing")

// errUnrecognized is the fix for a handler that was written for Fiber's own errors, and takes a refusal for a crash.
var errUnrecognized = errors.New("find the status with errors.As, because a type assertion like err.(*fiber.Error) doesn't match a *gateway.Refusal")

// renderer runs a RenderFunc on a copy of the request, in an app without the host's handlers. On the host's own context, a
// call to Next would run the handler that the gateway has just refused.
type renderer struct {
	render  RenderFunc
	routers sync.Map      // a fasthttp.RequestHandler for each *fiber.App
	warning wait.LastTime // throttles the log, because any client can cause a refusal
	advice  sync.Once     // logs errUnrecognized, which every refusal would repeat
}

// RenderRefusals lets render write the refusals of all checkpoints. Call it before the first request.
func (e Handlers) RenderRefusals(render RenderFunc) { e.shared.renderer = &renderer{render: render} }

// rendering is one call of the RenderFunc.
type rendering struct {
	refusal   Refusal
	host      *fiber.Ctx
	isStarted bool
	err       error
}

type renderingKey struct{}

// renderRefusal sends the host's own response for an error that has been written to g.request. It returns false if the
// gateway's response must be sent instead.
func (g *guardedRequest) renderRefusal(host *fiber.Ctx, errorResponse *request.ErrorResponse) bool {
	r := g.first.shared.renderer
	if r == nil {
		return false
	}

	response, err := r.run(host, Refusal{
		Status: errorResponse.Status, Code: errorResponse.Code, Message: errorResponse.Text, RequestID: g.record.RequestID,
		RetryAfter: time.Duration(errorResponse.RetryAfter) * time.Second,
	})
	if err != nil {
		r.logFailure(g.first.log(), g.record.RequestID, err)
		return false
	}

	g.refusedWith = errorResponse.Status
	setRendered(host, response)
	g.request.Response.Header.SetContentTypeBytes(response.Header.ContentType())
	copyHeaders(g.request, host) // last, so that the request id, Retry-After and the quota headers are the gateway's
	return true
}

func (r *renderer) logFailure(log *slog.Logger, requestID string, err error) {
	write := func() {
		log.Error("Config.ErrorHandler failed, so the gateway sent its own response", "request_id", requestID, "error", err)
	}

	switch {
	case errors.Is(err, ErrDeclined):
	case errors.Is(err, errUnrecognized):
		r.advice.Do(write)
	case r.warning.OncePer(time.Minute):
		write()
	}
}

// run calls the RenderFunc and returns its response, with the body in memory.
func (r *renderer) run(host *fiber.Ctx, refusal Refusal) (response *fasthttp.Response, err error) {
	defer func() {
		if value := recover(); value != nil {
			err = panicError(value)
		}
	}()

	c := withoutBody(host.Context())
	defer c.ResetUserValues()
	call := &rendering{refusal: refusal, host: host}
	c.SetUserValue(renderingKey{}, call)
	r.routerFor(host.App())(c)

	if call.err == nil {
		call.err = checkStatus(c.Response.StatusCode(), refusal.Status)
	}
	if call.err != nil {
		c.Response.ResetBody() // closes a file or a stream
		return nil, call.err
	}

	c.Response.Body() // reads and closes a file or a stream
	return &c.Response, nil
}

// checkStatus returns an error if a rendered status misrepresents the refusal's. A 5xx in place of a 4xx would make
// clients retry a request that they must change.
func checkStatus(rendered, refused int) error {
	switch {
	case rendered < fiber.StatusMultipleChoices:
		return fmt.Errorf("it responded with status %d, but a refusal needs 300 or higher", rendered)
	case rendered >= fiber.StatusInternalServerError && refused < fiber.StatusInternalServerError:
		return fmt.Errorf("it responded with status %d, but a %d refusal needs a status below 500; %w", rendered, refused, errUnrecognized)
	}
	return nil
}

// panicError describes a RenderFunc's panic. Call it from the deferred function, so that the stack shows the cause.
func panicError(value any) error {
	if failed, ok := value.(*runtime.TypeAssertionError); ok && strings.Contains(failed.Error(), "not *fiber.Error") {
		return fmt.Errorf("panic: %w; %w\n%s", failed, errUnrecognized, debug.Stack())
	}
	return fmt.Errorf("panic: %v\n%s", value, debug.Stack())
}

// withoutBody returns a copy of a request that has neither its body nor its user values.
func withoutBody(original *fasthttp.RequestCtx) *fasthttp.RequestCtx {
	c := new(fasthttp.RequestCtx)
	c.Init2(original.Conn(), nil, false)
	c.SetRemoteAddr(original.RemoteAddr())
	original.Request.Header.CopyTo(&c.Request.Header)
	c.Request.SetURI(original.URI())
	return c
}

// routerFor returns a handler that calls the RenderFunc with the host's settings, such as its views and trusted proxies.
func (r *renderer) routerFor(host *fiber.App) fasthttp.RequestHandler {
	router, ok := r.routers.Load(host)
	if !ok {
		config := host.Config()
		if config.Views != nil {
			config.Views = loadedViews{config.Views}
		}

		app := fiber.New(config)
		app.Use(r.handle)
		copyRouteNames(host, app)
		router, _ = r.routers.LoadOrStore(host, app.Handler())
	}
	return router.(fasthttp.RequestHandler) //nolint:errcheck // the map has nothing else
}

// copyRouteNames lets RedirectToRoute and GetRouteURL find the host's named routes in another app, without their handlers.
func copyRouteNames(host, to *fiber.App) {
	stackMu.Lock()
	defer stackMu.Unlock()

	for _, route := range host.GetRoutes() {
		if route.Name != "" {
			to.Add(route.Method, route.Path, (*fiber.Ctx).Next).Name(route.Name)
		}
	}
}

func (r *renderer) handle(c *fiber.Ctx) error {
	call := c.Locals(renderingKey{}).(*rendering) //nolint:errcheck // run has set it, and recovers if it was removed
	if call.isStarted {
		return errRestarted
	}

	call.isStarted = true
	c.SetUserContext(call.host.UserContext())
	call.err = r.render(c, call.refusal)
	return nil
}

// loadedViews keeps fiber.New from loading the host's templates again while requests are using them.
type loadedViews struct{ fiber.Views }

func (loadedViews) Load() error { return nil }

// setRendered copies a rendered response to the host's, in which earlier middleware may have set headers.
func setRendered(host *fiber.Ctx, from *fasthttp.Response) {
	to := &host.Response().Header
	to.Set(fiber.HeaderCacheControl, "no-store") // otherwise a cache could store a 301 or a 404 and serve it to everyone

	isReplaced := map[string]bool{}
	for name, value := range from.Header.All() {
		switch {
		case request.IsHeader(name, fiber.HeaderConnection), request.IsHeader(name, fiber.HeaderContentLength):
			// These describe the connection, which the gateway may have to close.
		case request.IsHeader(name, fiber.HeaderVary):
			host.Vary(string(value))
		case request.IsHeader(name, fiber.HeaderSetCookie), isReplaced[string(name)]:
			to.AddBytesKV(name, value)
		default:
			to.SetBytesKV(name, value)
			isReplaced[string(name)] = true
		}
	}
	host.Status(from.StatusCode()).Response().SetBody(from.Body())
}
