package policy

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/policy/routekey"
)

func (r *Route) isPattern() bool {
	key := routekey.Of(r.Prefix)
	return key.IsPattern()
}

// baseFields lists the fields that a pattern takes from its base route and can't set itself.
var baseFields = slices.Concat(forwardingFields, []string{"api_ignores_method_field", "cors"})

// refuseBaseFields replaces the parsers for baseFields with ones that report an error. It's used for patterns.
func (p *parser) refuseBaseFields(known fields) {
	for _, name := range baseFields {
		known[name] = func(n *yaml.Node) {
			p.errorf(n.Line, "a route with a method or a wildcard takes this field from the plain route that covers its path; "+
				"set it on that route, where it affects all of the route's paths, or add a plain route for this path")
		}
	}
}

// checkPatterns validates each pattern against its base route.
func (p *parser) checkPatterns(plain plainRoutes) {
	for i := range p.policy.routes {
		route := &p.policy.routes[i]
		if !route.isPattern() {
			continue
		}

		switch base := plain.above(route); {
		case base == nil:
			p.routeErrorf(route, "needs a plain route that covers its path, to provide its upstream and handle all other requests; "+
				"add one, such as /: {auth: deny}")
		case route.CostHeader != "" && strings.EqualFold(route.CostHeader, base.KeyHeader):
			p.routeErrorf(route, "cost_header is the same as the key_header of %.100s (line %d), and would be removed from requests; "+
				"choose another name", base.Prefix, base.Line)
		}
	}
}

// checkLetterCase reports an error if a pattern and another route spell the same path prefix in different letter case,
// such as /Users and /users. Many APIs treat these as the same path, but a request would match only one of the routes.
func (p *parser) checkLetterCase() {
	type spelling struct {
		name  string
		route *Route
		below map[string]*spelling // keyed by the lowercased next segment
	}

	root := &spelling{below: map[string]*spelling{}}
	add := func(route *Route) {
		at := root
		for _, name := range routekey.Of(route.Prefix).Segments {
			lower := strings.ToLower(name)
			if at.below[lower] == nil {
				at.below[lower] = &spelling{name, route, map[string]*spelling{}}
			}

			if at = at.below[lower]; at.name != name && at.route.isPattern() {
				p.routeErrorf(route, "has %.100s, but %.100s (line %d) has %.100s; write both in the same letter case",
					name, at.route.Prefix, at.route.Line, at.name)
				return
			}
		}
	}

	// The add function reports only conflicts with a previously added pattern, since plain routes may differ from each
	// other in case. Add the patterns first so that no conflict is missed.
	for _, patterns := range []bool{true, false} {
		for i := range p.policy.routes {
			if route := &p.policy.routes[i]; route.isPattern() == patterns {
				add(route)
			}
		}
	}
}
