package embedded

import (
	"errors"
	"reflect"
	"slices"
	"sync"

	"github.com/gofiber/fiber/v2"
)

// This file finds the gateway's handlers among the host's routes.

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

// ownKindOf is like kindOf, but counts another gateway's handlers as the host's.
func (s *hostState) ownKindOf(handler fiber.Handler) handlerKind {
	if kind := kindOf(handler); kind != kindOther && identify(handler).check.shared == s {
		return kind
	}
	return kindOther
}

// identityError is the reply of the gateway's handlers to a call without a request. Go offers no other way to get from a
// method value to its receiver.
type identityError struct {
	check       *checkpoint  // from Handler, Protect or a guard
	replacement *replacement // from a replacement
}

func (*identityError) Error() string { return "a handler was called without a request" }

// identify asks a replacement, or a handler whose kind isn't kindOther, what it belongs to.
func identify(handler fiber.Handler) *identityError {
	identity, _ := errors.AsType[*identityError](handler(nil))
	return identity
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
