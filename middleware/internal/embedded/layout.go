package embedded

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/gofiber/fiber/v2"
)

// layout is what a gateway has learned from the host's routes. It's replaced if the host adds a handler.
type layout struct {
	handlerCount uint32
	byMethod     map[string][]*hostRoute // the routes of each method, in order
	byRoute      map[*fiber.Route]*hostRoute

	unsafeCookies *hazard // nil unless the host uses Fiber's encryptcookie
	missingRoot   hazard  // applies to the guards that precede the root
	earlyGuard    error   // names such a guard; nil if none is visible

	warned sync.Once // logs the warnings about the setup
}

// hostRoute is one of the host's routes for one method.
type hostRoute struct {
	route   *fiber.Route
	pattern pathPattern  // the paths for which Fiber runs the route
	decoded pathPattern  // pattern with its escapes decoded, as a file server reads a path
	earlier []*hostRoute // the routes that precede it

	beforeRoot    int  // how many of its handlers precede the root: the gateway's first Protect or Handler for all paths
	hasOnlyGuards bool // true if the route passes on every request that it admits

	stores []*responseStore // the middleware in this route or an earlier one that may store responses
}

// newLayout inspects an app for one gateway. The caller must hold stackMu.
func newLayout(app *fiber.App, gateway *hostState) *layout {
	l := &layout{handlerCount: app.HandlersCount(), byMethod: map[string][]*hostRoute{}, byRoute: map[*fiber.Route]*hostRoute{}}
	l.missingRoot.text = missingRootText
	config, isMiddleware := app.Config(), middlewareTest(app)

	for i, stack := range app.Stack() {
		var routes []*hostRoute
		for _, route := range stack {
			pattern := newPathPattern(route.Path, isMiddleware(route), &config)
			l.byRoute[route] = &hostRoute{
				route: route, pattern: pattern, decoded: pattern.unescaped(), earlier: slices.Clip(routes),
				hasOnlyGuards: !slices.ContainsFunc(route.Handlers, func(h fiber.Handler) bool { return kindOf(h) != kindGuard }),
			}
			routes = append(routes, l.byRoute[route])
		}
		l.byMethod[config.RequestMethods[i]] = routes
		l.findRoot(routes, gateway)
		l.findHazards(routes)
	}
	return l
}

// findRoot counts the handlers that precede the root in the routes of one method, and notes a guard among them.
func (l *layout) findRoot(routes []*hostRoute, gateway *hostState) {
	for _, r := range routes {
		for _, handler := range r.route.Handlers {
			switch kind := gateway.ownKindOf(handler); {
			case kind == kindGuard:
				l.earlyGuard = fmt.Errorf("gateway: on %s, %s", r.route.Path, missingRootText)
			case kind != kindOther && isRoot(r.route) && r.pattern.isWide():
				return
			}
			r.beforeRoot++
		}
	}
}

// pathPattern matches paths the way Fiber's router does. Fiber has no API that does this for middleware.
type pathPattern struct {
	text  string // the path that the host registered
	start string // how every matching path begins

	isLiteral bool // true if text has no parameters or wildcards
	isPrefix  bool // true for the routes of Use and Static

	isStrict, isCaseSensitive bool // the host's routing settings
}

func newPathPattern(text string, isPrefix bool, config *fiber.Config) pathPattern {
	p := pathPattern{text: text, start: text, isLiteral: true, isPrefix: isPrefix, isStrict: config.StrictRouting, isCaseSensitive: config.CaseSensitive}
	if end := strings.IndexAny(text, patternCharacters); end >= 0 {
		p.start = text[:end]
		p.isLiteral = false
	}
	if !p.isLiteral || !p.isStrict {
		p.start = strings.TrimRight(p.start, "/")
	}
	return p
}

func (p pathPattern) unescaped() pathPattern {
	p.text, _ = unescape(p.text)
	p.start, _ = unescape(p.start)
	return p
}

// isWide reports whether the route matches paths with any number of segments.
func (p pathPattern) isWide() bool { return p.isPrefix || strings.ContainsAny(p.text, wildcards) }

func (p pathPattern) matches(path string) bool {
	if len(path) < len(p.start) {
		return false
	}
	if start := path[:len(p.start)]; start != p.start && (p.isCaseSensitive || !strings.EqualFold(start, p.start)) {
		return false
	}

	if !p.isStrict {
		path = strings.TrimRight(path, "/")
	}
	if p.isLiteral {
		return p.isPrefix || len(path) == len(p.start)
	}

	config := fiber.Config{StrictRouting: p.isStrict, CaseSensitive: p.isCaseSensitive}
	if fiber.RoutePatternMatch(path, p.text, config) {
		return true
	}
	return p.isPrefix && fiber.RoutePatternMatch(path, strings.TrimRight(p.text, "/*")+"/*", config)
}

// handlerIndexField is the index of the field in which Fiber tracks the running handler; nil if this version has none.
var handlerIndexField = func() []int {
	if field, ok := reflect.TypeFor[fiber.Ctx]().FieldByName("indexHandler"); ok && field.Type.Kind() == reflect.Int {
		return field.Index
	}
	return nil
}()

// handlerIndex returns the position of the running handler in its route. Fiber merges consecutive calls of Use into one
// route, and a guard that the host has wrapped can't be found there in any other way.
func handlerIndex(host *fiber.Ctx) int {
	if handlerIndexField == nil {
		return 0
	}
	return int(reflect.ValueOf(host).Elem().FieldByIndex(handlerIndexField).Int())
}

// position is the place of a handler in the host's routes.
type position struct {
	route *fiber.Route
	index int
}

func positionOf(host *fiber.Ctx) position { return position{host.Route(), handlerIndex(host)} }
