package policy

import (
	"cmp"
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/policy/routekey"
)

// plainRoutes holds the non-pattern routes, keyed by lowercase prefix.
type plainRoutes map[string]*Route

// above returns route's parent, or nil if it has none. A pattern's parent is its base route, and a plain route's parent
// is the route with the next shorter prefix.
func (all plainRoutes) above(route *Route) *Route {
	for path := strings.ToLower(routekey.WithoutMethod(route.Prefix)); ; {
		if found := all[path]; found != nil && found != route {
			return found
		}
		if path == "/" {
			return nil
		}
		path = cmp.Or(path[:max(0, strings.LastIndexByte(path, '/'))], "/")
	}
}

func (p *parser) plainRoutes() plainRoutes {
	plain := plainRoutes{}
	for i := range p.policy.routes {
		if route := &p.policy.routes[i]; !route.isPattern() {
			plain[strings.ToLower(route.Prefix)] = route
		}
	}
	return plain
}

// parentsFirst returns the routes in an order in which each follows its parent.
func (p *parser) parentsFirst() (routes []*Route) {
	for i := range p.policy.routes {
		routes = append(routes, &p.policy.routes[i])
	}
	slices.SortStableFunc(routes, func(a, b *Route) int { return cmp.Compare(len(a.Prefix), len(b.Prefix)) })
	return routes
}

// relateRoutes applies inheritance and runs the checks that span multiple routes. Each route must already be valid on its own.
func (p *parser) relateRoutes() {
	plain := p.plainRoutes()
	p.inherit(plain)
	p.restrictLockedRoutes()
	if len(plain) < len(p.policy.routes) {
		p.checkPatterns(plain)
		p.checkLetterCase()
	}
}

// routeErrorf reports an error in a route that has already been parsed.
func (p *parser) routeErrorf(route *Route, format string, args ...any) {
	p.errs.add(locationOf(p.file, route.Line, "routes", route.Prefix), format, args...)
}
