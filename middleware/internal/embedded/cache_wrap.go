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

// isolateAfterGuard isolates the caches that follow the running guard, and the handlers after them. It changes nothing
// behind Protect or a root Handler, whose wrapper has done that already.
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

	routes := l.byMethod[guard.route.Method]
	own := slices.IndexFunc(routes, func(r *hostRoute) bool { return r.route == guard.route })
	if own < 0 {
		return
	}

	var hasCache bool
	for _, r := range routes[own:] {
		for i, handler := range r.route.Handlers {
			if r.route == guard.route && i <= guard.index {
				continue
			}
			hasCache = hasCache || builtinOf(handler).mayCache()
			if hasCache && kindOf(handler) == kindOther && !isIsolated(handler) {
				publish(&r.route.Handlers[i], isolate(handler))
			}
		}
	}
}

// publish replaces a handler that unguarded requests may be about to call. A func is a single pointer, so they get either
// the old handler or the complete new one.
func publish(slot *fiber.Handler, handler fiber.Handler) {
	atomic.StorePointer((*unsafe.Pointer)(unsafe.Pointer(slot)), *(*unsafe.Pointer)(unsafe.Pointer(&handler))) //nolint:gosec // sync/atomic has no func type
}
