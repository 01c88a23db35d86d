package policy

import (
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/edge/routekey"
)

func (r *Route) isPattern() bool {
	key := routekey.Of(r.Prefix)
	return key.IsPattern()
}

// baseFields are the fields that a pattern takes from its base route, and can't set.
var baseFields = []string{
	"upstream", "strip_prefix", "send_secret", "key_header", "key_scheme", "key_query", "key_only", "api_ignores_method_field", "cors",
}

// refuseBaseFields makes baseFields errors among the fields of a pattern.
func (p *parser) refuseBaseFields(known fields) {
	for _, name := range baseFields {
		known[name] = func(n *yaml.Node) {
			p.errorf(n.Line, "a route with a method or a wildcard takes this field from the plain route that covers its path; move it there")
		}
	}
}

// checkPatterns compares each pattern with its base route.
func (p *parser) checkPatterns(plain plainRoutes) {
	for i := range p.policy.routes {
		route := &p.policy.routes[i]
		if !route.isPattern() {
			continue
		}

		switch base := plain.above(route); {
		case base == nil:
			p.routeErrorf(route, "needs a plain route that covers its path, for its upstream and for all other requests; "+
				"add one, such as /: {auth: deny}")
		case route.CostHeader != "" && strings.EqualFold(route.CostHeader, base.KeyHeader):
			p.routeErrorf(route, "cost_header is the same as the key_header of %.100s (line %d), and would be removed from requests; "+
				"choose another name", base.Prefix, base.Line)
		}
	}
}

// checkLetterCase refuses a pattern that spells the start of its path in another case than another route does. A request
// could spell only one of the two, although many APIs take them for the same.
func (p *parser) checkLetterCase() {
	type spelling struct {
		name  string
		route *Route
		below map[string]*spelling // keyed by the next segment, in lower case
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

	// Patterns come first, because plain routes may differ among themselves.
	for _, patterns := range []bool{true, false} {
		for i := range p.policy.routes {
			if route := &p.policy.routes[i]; route.isPattern() == patterns {
				add(route)
			}
		}
	}
}
