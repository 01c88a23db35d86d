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

// kindOf recognizes a handler by its code, which is the same for all values of one method.
func kindOf(handler fiber.Handler) handlerKind {
	code := func(h fiber.Handler) uintptr { return reflect.ValueOf(h).Pointer() }
	switch code(handler) {
	case code(new(endpoints).handle):
		return kindHandler
	case code(new(protector).handle):
		return kindProtect
	case code(new(checkpoint).handleAsGuard):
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

// wrapAfter replaces each of the host's handlers that follows the gateway's handler of the given kind. It passes wrap
// the guards of earlier routes. Requests may be in flight, as long as none has passed the gateway's handler.
func wrapAfter(app *fiber.App, kind handlerKind, wrap func(fiber.Handler, []*prefixGuard) fiber.Handler) {
	stackMu.Lock()
	defer stackMu.Unlock()

	isMiddleware := middlewareTest(app)
	isWrapped := map[*fiber.Handler]bool{} // a route or its handlers can belong to several methods
	wrapAll := func(handlers []fiber.Handler, guards []*prefixGuard) {
		for i := range handlers {
			if !isWrapped[&handlers[i]] && kindOf(handlers[i]) == kindOther {
				isWrapped[&handlers[i]] = true
				handlers[i] = wrap(handlers[i], slices.Clip(guards))
			}
		}
	}

	for _, routes := range app.Stack() {
		ownRoute, own := lastAtRoot(routes, kind)
		if ownRoute < 0 {
			continue
		}

		var guards []*prefixGuard
		for i, route := range routes {
			found := prefixGuardsIn(app, route, isMiddleware(route))
			switch {
			case i == ownRoute: // requests are reading this slice, so change only its later elements
				wrapAll(route.Handlers[own+1:], guards)
			case i > ownRoute && len(route.Handlers) > 0 && !isWrapped[&route.Handlers[len(route.Handlers)-1]]:
				route.Handlers = slices.Clone(route.Handlers) // the host may use the same slice elsewhere
				wrapAll(route.Handlers, guards)
			}
			guards = append(guards, found...)
		}
	}
}
