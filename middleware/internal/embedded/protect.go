package embedded

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

var errMounted = errors.New("gateway: an app that is mounted can't use Protect, because Fiber may skip its middleware; " +
	"call Protect on the app that listens")

// Protect serves the lock endpoints in app, and applies the policy to all other requests, as the proxy does for an
// upstream. For each request that passes, it calls the admitted callback and then the next handler. The Record is valid
// only during the callback.
//
// Protect panics if app already has a route, which would stay open, if it has a guard without a root Handler or
// middleware that would leak data, or if it's ever mounted.
func (e Handlers) Protect(app *fiber.App, admitted func(*fiber.Ctx, *request.Record)) {
	if app.MountPath() != "" {
		panic(errMounted)
	}
	app.Hooks().OnMount(func(*fiber.App) error { return errMounted })

	if route := firstEndpoint(app); route != nil {
		panic(fmt.Errorf("gateway: %s was added before Protect, so the policy wouldn't apply to it; call Protect first, "+
			"and give public paths 'auth: off' in the policy", route.Path))
	}

	if err := e.checkBeforeProtect(app); err != nil {
		panic(err)
	}

	p := &protector{check: &checkpoint{Handlers: e, admitted: admitted}, own: e.newEndpoints(), watcher: e.watcherOf(app)}
	app.Hooks().OnListen(func(fiber.ListenData) error {
		if cookies := p.watcher.layout().unsafeCookies; cookies != nil {
			return cookies.asError() // Fiber panics with it
		}
		return nil
	})

	e.watchBodyLimit(app)
	p.watchEarlier(app)
	app.Use(p.handle)
}

// protector is the middleware that Protect adds.
type protector struct {
	check *checkpoint
	own   *endpoints

	// watcher wraps the later handlers. It's also called on each request, because app.Test and the net/http adaptor don't
	// run OnListen hooks.
	watcher *appWatcher
}

func (p *protector) handle(host *fiber.Ctx) error {
	if host == nil {
		return &identityError{check: p.check}
	}

	l := p.watcher.layout()
	if path := belowMount(host); p.own.Observer.IsOwn(path) {
		return p.own.serve(host, path)
	}

	if hazard := p.hazardForProtect(l, host); hazard != nil {
		return p.check.reject(host, hazard.report(p.check.log()))
	}
	if p.check.shared.hasGuard.Load() && l.isAmbiguous(host) {
		return p.check.reject(host, apicall.ErrAmbiguousPath)
	}
	return reportAfter(host, true, p.check.passOn)
}

// watchEarlier wraps the middleware already added to app. Any of it, like a cache or a file server, might respond
// to a request itself, which can be detected only at run time.
func (p *protector) watchEarlier(app *fiber.App) {
	stackMu.Lock()
	defer stackMu.Unlock()

	for _, routes := range app.Stack() {
		for _, route := range routes {
			route.Handlers = slices.Clone(route.Handlers) // the routes of different methods share them
			for i, handler := range route.Handlers {
				if kindOf(handler) == kindOther {
					route.Handlers[i] = (&replacement{original: handler, wrapped: p.warnIfAnswered(handler)}).handle
				}
			}
		}
	}
}

// warnIfAnswered returns a handler that logs the first request that next serves without passing it on to the gateway.
func (p *protector) warnIfAnswered(next fiber.Handler) fiber.Handler {
	var warn sync.Once
	return func(host *fiber.Ctx) error {
		p.watcher.layout() // next may make Fiber skip Protect, so the later handlers must be wrapped first
		host.Locals(unansweredKey{}, true)
		err := reportAfter(host, true, next)

		isSuccess := err == nil && host.Response().StatusCode() < fiber.StatusMultipleChoices
		wasBypassed := host.Locals(unansweredKey{}) != nil && host.Locals(guardKey{p.check.Locks.Admission}) == nil
		if !isSuccess || !wasBypassed || host.Method() == fiber.MethodOptions {
			return err
		}

		markAnswered(host) // so that the middleware in front of next doesn't get the blame too
		warn.Do(func() {
			p.check.log().Warn("middleware that was added before Protect responded to a request, so the policy didn't apply to it; "+
				"unless its responses are public, add it after Protect", "path", request.PathOf(sentPath(host)))
		})
		return nil
	}
}

// unansweredKey is a Locals key that stays set until it's known which handler responded to a request that reached no
// checkpoint.
type unansweredKey struct{}

func markAnswered(host *fiber.Ctx) { host.Context().RemoveUserValue(unansweredKey{}) }
