package embedded

import (
	"slices"
	"sync/atomic"
	"unsafe"

	"github.com/gofiber/fiber/v2"
)

// This file installs the wrappers of cache.go.

// isolate returns a replacement for a handler that is a cache or may follow one. It must be the innermost replacement, so
// that a checkpoint's refusal isn't mistaken for a hit.
func isolate(handler fiber.Handler) fiber.Handler {
	wrapped := handler
	if kind := builtinOf(handler); kind.mayCache() {
		wrapped = perCaller(handler, kind == builtinSkip)
	}
	return (&replacement{original: handler, wrapped: markForCache(wrapped), isolates: true}).handle
}

func isIsolated(handler fiber.Handler) bool {
	r := replacementOf(handler)
	return r != nil && (r.isolates || isIsolated(r.original))
}

// position is the place of a handler in the host's routes.
type position struct {
	route *fiber.Route
	index int
}

func positionOf(host *fiber.Ctx) position { return position{host.Route(), handlerIndex(host)} }

// BeforeServing isolates the caches of an app that has only guards, and the handlers after them. Otherwise the first
// guarded request would change handlers that unguarded requests are reading.
func (e Handlers) BeforeServing(app *fiber.App) {
	if !e.shared.hasGuard.Load() {
		return
	}
	app.Handler() // adds the routes of mounted apps

	stackMu.Lock()
	defer stackMu.Unlock()

	for _, routes := range app.Stack() {
		protect, _ := lastAtRoot(routes, kindProtect)
		handler, _ := lastAtRoot(routes, kindHandler)
		if protect < 0 && handler < 0 {
			isolateFrom(routes, 0) // the host may have wrapped a guard, so any cache may follow one
		}
	}
}

// isolateAfterGuard isolates the caches that follow the running guard, and the handlers after them. It changes nothing
// after BeforeServing, or behind Protect or a root Handler, whose wrapper has done that already.
func (l *layout) isolateAfterGuard(host *fiber.Ctx) {
	if len(l.atRisk) == 0 { // the app has no cache
		return
	}
	guard := positionOf(host)
	if _, isDone := l.isolatedAfter.Load(guard); isDone {
		return
	}

	stackMu.Lock()
	defer stackMu.Unlock()
	defer l.isolatedAfter.Store(guard, true)

	for _, routes := range host.App().Stack() {
		if own := slices.Index(routes, guard.route); own >= 0 {
			isolateFrom(routes[own:], guard.index+1)
		}
	}
}

// isolateFrom isolates the first cache in routes and all handlers after it. It ignores the handlers of the first route
// before index first. The caller must hold stackMu.
func isolateFrom(routes []*fiber.Route, first int) {
	var hasCache bool
	for _, route := range routes {
		for i := first; i < len(route.Handlers); i++ {
			handler := route.Handlers[i]
			hasCache = hasCache || builtinOf(handler).mayCache()
			if hasCache && kindOf(handler) == kindOther && !isIsolated(handler) {
				publish(&route.Handlers[i], isolate(handler))
			}
		}
		first = 0
	}
}

// publish replaces a handler that unguarded requests may be about to call. A func is a single pointer, so they get either
// the old handler or the complete new one.
func publish(slot *fiber.Handler, handler fiber.Handler) {
	atomic.StorePointer((*unsafe.Pointer)(unsafe.Pointer(slot)), *(*unsafe.Pointer)(unsafe.Pointer(&handler))) //nolint:gosec // sync/atomic has no func type
}
