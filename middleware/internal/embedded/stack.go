package embedded

import (
	"errors"
	"reflect"
	"slices"
	"sync"

	"github.com/gofiber/fiber/v2"
)

// This file finds the gateway's handlers among the host's routes, and wraps the handlers that follow them.

// stackMu keeps one gateway's handler from reading the host's routes while another wraps them.
var stackMu sync.Mutex

// handlerKind distinguishes the gateway's handlers from each other and from the host's.
type handlerKind int

const (
	kindOther handlerKind = iota
	kindHandler
	kindProtect
	kindGuard
)

// codeOf returns the address of a handler's code, which is the same for all values of one method.
func codeOf(handler fiber.Handler) uintptr { return reflect.ValueOf(handler).Pointer() }

func kindOf(handler fiber.Handler) handlerKind {
	switch codeOf(handler) {
	case codeOf(new(endpoints).handle):
		return kindHandler
	case codeOf(new(protector).handle):
		return kindProtect
	case codeOf(new(checkpoint).handleAsGuard):
		return kindGuard
	}
	return kindOther
}

// guardIdentityError is a guard's reply to a call without a request. Go offers no other way to get from a method value
// to its receiver.
type guardIdentityError struct{ check *checkpoint }

func (*guardIdentityError) Error() string { return "a guard was called without a request" }

// guardOf returns the checkpoint of a guard, or nil for any other handler.
func guardOf(handler fiber.Handler) *checkpoint {
	if kindOf(handler) != kindGuard {
		return nil
	}
	identity, _ := errors.AsType[*guardIdentityError](handler(nil))
	return identity.check
}

// routeName identifies a route that isn't middleware.
type routeName struct {
	path  string
	first *fiber.Handler
}

// middlewareTest returns a function that reports whether a route matches paths by prefix, as those of Use and Static
// do. Fiber reveals that only by leaving them out of GetRoutes.
func middlewareTest(app *fiber.App) func(*fiber.Route) bool {
	exact := map[routeName]bool{}
	for _, route := range app.GetRoutes(true) {
		exact[routeName{route.Path, &route.Handlers[0]}] = true
	}
	return func(route *fiber.Route) bool {
		return len(route.Handlers) == 0 || !exact[routeName{route.Path, &route.Handlers[0]}]
	}
}

// firstEndpoint returns one of app's routes that wasn't added with Use, or nil.
func firstEndpoint(app *fiber.App) *fiber.Route {
	isMiddleware := middlewareTest(app)
	stack := app.Stack()
	for _, routes := range stack {
		for _, route := range routes {
			if isMount := len(route.Handlers) == 0; isMount || !isMiddleware(route) {
				return route
			}
		}
	}

	// Use adds its handlers for every method, but Static adds one only for GET and HEAD.
	count := func(routes []*fiber.Route, path string) (handlers int) {
		for _, route := range routes {
			if route.Path == path {
				handlers += len(route.Handlers)
			}
		}
		return handlers
	}
	for _, route := range stack[0] {
		isMissing := func(other []*fiber.Route) bool { return count(other, route.Path) < count(stack[0], route.Path) }
		if slices.ContainsFunc(stack, isMissing) {
			return route
		}
	}
	return nil
}

func isRoot(route *fiber.Route) bool { return route.Path == "/" || route.Path == "/*" }

// lastAtRoot returns the position of the last handler of the given kind that runs for every path.
// If there is no such handler, the route index is -1.
func lastAtRoot(routes []*fiber.Route, kind handlerKind) (route, handler int) {
	for i, r := range slices.Backward(routes) {
		for j, h := range slices.Backward(r.Handlers) {
			if isRoot(r) && kindOf(h) == kind {
				return i, j
			}
		}
	}
	return -1, 0
}

// replacement is a handler that the gateway has substituted for one of the host's.
type replacement struct {
	original, wrapped fiber.Handler
	isolates          bool // true if isolate created it
}

func replace(original, wrapped fiber.Handler) fiber.Handler {
	return (&replacement{original: original, wrapped: wrapped}).handle
}

// handle calls the wrapped handler. Without a request, it only identifies itself; see replacementOf.
func (r *replacement) handle(host *fiber.Ctx) error {
	if host == nil {
		return &replacementIdentityError{r}
	}
	return r.wrapped(host)
}

// replacementIdentityError is to a replacement what guardIdentityError is to a guard.
type replacementIdentityError struct{ *replacement }

func (*replacementIdentityError) Error() string { return "a handler was called without a request" }

// replacementOf returns the replacement that a handler belongs to, or nil for any other handler.
func replacementOf(handler fiber.Handler) *replacement {
	if codeOf(handler) != codeOf(new(replacement).handle) {
		return nil
	}
	identity, _ := errors.AsType[*replacementIdentityError](handler(nil))
	return identity.replacement
}

// originalOf returns a handler as the host added it.
func originalOf(handler fiber.Handler) fiber.Handler {
	if r := replacementOf(handler); r != nil {
		return originalOf(r.original)
	}
	return handler
}

// wrapper replaces each of the host's handlers that follows the gateway's handler of one kind.
type wrapper struct {
	app   *fiber.App
	after handlerKind
	check *checkpoint                       // refuses the requests that would get around a guard
	outer func(fiber.Handler) fiber.Handler // adds a check in front of the others; may be nil

	done map[*fiber.Route]int // how many of each route's handlers wrapNew has processed
}

// wrapNew wraps the handlers that the host has added since the last call. The caller must hold stackMu. Requests may be
// in flight, as long as none has passed the gateway's handler.
func (w *wrapper) wrapNew(l *layout) {
	if w.done == nil {
		w.done = map[*fiber.Route]int{}
	}
	isWrapped := map[*fiber.Handler]bool{} // the routes of different methods can share their handlers

	for i, stack := range w.app.Stack() {
		ownRoute, own := lastAtRoot(stack, w.after)
		if ownRoute < 0 {
			continue
		}

		var guards []*prefixGuard
		for j, r := range l.byMethod[w.app.Config().RequestMethods[i]] {
			route, first := r.route, w.done[r.route]
			if j == ownRoute { // requests are reading this slice, so change only its later elements
				first = max(first, own+1)
			} else if j > ownRoute && first < len(route.Handlers) {
				route.Handlers = slices.Clone(route.Handlers) // the host may use the same slice elsewhere
			}

			for k := first; j >= ownRoute && k < len(route.Handlers); k++ {
				if handler := &route.Handlers[k]; !isWrapped[handler] && kindOf(*handler) == kindOther {
					isWrapped[handler] = true
					*handler = w.wrap(*handler, r, slices.Clip(guards))
				}
			}
			w.done[route] = len(route.Handlers)
			guards = append(guards, prefixGuardsIn(w.app, route, r.pattern.isPrefix)...)
		}
	}
}

// wrap returns the replacement for a handler of r. guards are those of earlier routes.
func (w *wrapper) wrap(handler fiber.Handler, r *hostRoute, guards []*prefixGuard) fiber.Handler {
	if len(r.stores) > 0 && !isIsolated(handler) {
		handler = isolate(handler)
	}

	wrapped := requireGuards(w.check.checkReading(handler, r), guards)
	if w.outer != nil {
		wrapped = w.outer(wrapped)
	}
	return replace(handler, wrapped)
}
