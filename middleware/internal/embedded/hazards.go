package embedded

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Some app setups leak data in ways that the gateway can't prevent. It refuses to work in such an app, so that the
// developer finds out on the first request.

var errUnsafeApp = &request.ErrorResponse{
	Status: fiber.StatusInternalServerError, Code: protocol.CodeInternal,
	Text: "The request wasn't handled, because the app's middleware is set up unsafely; see the app's log.",
}

// hazard is a fault in the host's setup.
type hazard struct {
	text   string // what is wrong and how to fix it
	logged sync.Once
}

// report logs the hazard once, and returns the error for the client.
func (h *hazard) report(log *slog.Logger) *request.ErrorResponse {
	h.logged.Do(func() { log.Error("requests get a 500 because " + h.text) })
	return errUnsafeApp
}

func (h *hazard) asError() error { return errors.New("gateway: " + h.text) }

const unsafeCookiesText = "Fiber's encryptcookie middleware sends JSON cookies in plain text and panics on a repeated cookie " +
	"with the fasthttp version that the gateway requires; remove it, and call its EncryptCookie and DecryptCookie in your handlers"

const missingRootText = "a guard has neither Protect nor a root Handler of its own gateway before it, " +
	"so a path like /x/../admin could get around it; in the outermost app, and in any app that it calls without Mount, " +
	"call g.Protect(app) or app.Use(g.Handler()) before you add guards and routes (either also serves /locks)"

// responseStore is Fiber's cache or idempotency middleware. It replays responses without calling later handlers.
type responseStore struct {
	hazard *hazard // applies to the checks that follow it
	kind   builtin
	in     *hostRoute
	index  int // position in the route's handlers

	// isUnconfirmed is true if the handler at index is Fiber's skip middleware, which hides the handler that it wraps.
	// Only a request's call stack shows whether a store of this kind is running.
	isUnconfirmed bool
}

func newResponseStore(kind builtin, in *hostRoute, index int, isUnconfirmed bool) *responseStore {
	text := fmt.Sprintf("Fiber's %s middleware on %s runs before an access check, so it would give one caller's response to others; "+
		"add it after Protect, Handler and any guard, with the caller in its key, or only on public paths", kind, in.route.Path)
	return &responseStore{hazard: &hazard{text: text}, kind: kind, in: in, index: index, isUnconfirmed: isUnconfirmed}
}

// findHazards inspects the routes of one method.
func (l *layout) findHazards(routes []*hostRoute) {
	var stores []*responseStore
	for _, r := range routes {
		for i, handler := range r.route.Handlers {
			switch kind := builtinOf(handler); {
			case kind == builtinEncryptCookie:
				l.unsafeCookies = &hazard{text: unsafeCookiesText}
			case kind.storesResponses():
				stores = append(stores, newResponseStore(kind, r, i, false))
			case kind == builtinSkip:
				stores = append(stores, newResponseStore(builtinCache, r, i, true), newResponseStore(builtinIdempotency, r, i, true))
			}
		}
		r.stores = slices.Clip(stores)
	}
}

// hazardForGuard returns what makes it unsafe for the running guard to admit the request, or nil.
func (l *layout) hazardForGuard(host *fiber.Ctx) *hazard {
	if l.unsafeCookies != nil {
		return l.unsafeCookies
	}
	if r := l.byRoute[host.Route()]; r == nil || (r.beforeRoot > 0 && handlerIndex(host) < r.beforeRoot) {
		return &l.missingRoot
	}
	if store := l.storeBefore(host); store != nil {
		return store.hazard
	}
	return nil
}

// hazardForProtect returns what makes it unsafe for Protect to admit the request, or nil.
func (p *protector) hazardForProtect(l *layout, host *fiber.Ctx) *hazard {
	if l.unsafeCookies != nil {
		return l.unsafeCookies
	}

	store := l.storeBefore(host)
	if store == nil {
		return nil
	}
	route, err := match(p.check.routes().table, &routing.Request{Method: host.Method(), Path: host.Path()})
	if err != nil || isPublic(route) { // admission refuses a request without a route
		return nil
	}
	return store.hazard
}

// hazardForEndpoints returns what makes it unsafe to serve one of the gateway's own endpoints, or nil. A refusal could
// cost a worker its lock, so requests that the idempotency middleware ignores by default are served.
func (l *layout) hazardForEndpoints(host *fiber.Ctx) *hazard {
	store := l.storeBefore(host)
	if store == nil || (store.kind == builtinIdempotency && host.Get("X-Idempotency-Key") == "") {
		return nil
	}
	return store.hazard
}

// storeBefore returns middleware that has passed the request on to the running handler and may store the response.
func (l *layout) storeBefore(host *fiber.Ctx) *responseStore {
	r := l.byRoute[host.Route()]
	if r == nil || len(r.stores) == 0 {
		return nil
	}

	calledBySkip := sync.OnceValue(storesCalledBySkip)
	for _, store := range r.stores {
		if !store.hasRun(host, r) || !store.handlesMethod(host) {
			continue
		}
		if !store.isUnconfirmed || slices.Contains(calledBySkip(), store.kind) {
			return store
		}
	}
	return nil
}

// hasRun reports whether the request went through the middleware on its way to the running handler, which is in current.
func (s *responseStore) hasRun(host *fiber.Ctx, current *hostRoute) bool {
	if s.in == current {
		return s.index < handlerIndex(host)
	}
	if sent := sentPath(host); string(sent) != host.Path() && s.in.pattern.matches(string(sent)) {
		return true
	}
	return s.in.pattern.matches(host.Path())
}

// handlesMethod reports whether the middleware may store the responses to requests with this method.
func (s *responseStore) handlesMethod(host *fiber.Ctx) bool {
	method := host.Method()
	if s.kind == builtinIdempotency {
		return !fiber.IsMethodSafe(method)
	}
	if method == fiber.MethodGet || method == fiber.MethodHead {
		return true
	}

	// The cache can be configured for other methods. If it isn't, it says so in a header.
	if hasHeaderValue(&host.Response().Header, "unreachable") {
		return false
	}
	return !strings.Contains(host.Get(fiber.HeaderCacheControl), "no-store") // the cache ignores such requests
}

// isPublic reports whether a route admits everyone as the same anonymous caller.
func isPublic(route *routing.Route) bool {
	return route.Auth == configs.ProxyAuthOff && route.AllowedIPs.Value == nil
}

// CheckGuards returns an error if one of the gateway's guards in app would refuse all requests, because it has neither
// Protect nor a root Handler before it. It can't see a guard that the host has wrapped.
func (e Handlers) CheckGuards(app *fiber.App) error {
	app.Handler() // adds the routes of mounted apps
	return e.watcherOf(app).layout().earlyGuard
}

// checkBeforeProtect returns an error if the middleware that app already has is unsafe in front of Protect.
func (e Handlers) checkBeforeProtect(app *fiber.App) error {
	table := e.routes().table
	stackMu.Lock()
	defer stackMu.Unlock()

	l := newLayout(app, e.shared)
	if l.unsafeCookies != nil {
		return l.unsafeCookies.asError()
	}
	for _, r := range l.byRoute {
		for _, store := range r.stores {
			if !store.isUnconfirmed && coversChecks(store.in.pattern, table) {
				return store.hazard.asError()
			}
		}
	}
	return l.earlyGuard
}

// coversChecks reports whether middleware certainly runs for the lock endpoints or a route that isn't public. Other
// overlaps are found when a request arrives.
func coversChecks(middleware pathPattern, table *routing.Table) bool {
	if middleware.matches("/locks/a") {
		return true
	}
	if middleware.isLiteral && !isPublic(table.Covering(middleware.start)) {
		return true
	}
	return slices.ContainsFunc(table.Routes(), func(route *routing.Route) bool {
		return !route.IsPattern() && !isPublic(route) && middleware.matches(route.Prefix)
	})
}
