package policy

import (
	"cmp"
	"maps"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/setup/input"
)

const maxGroups = 4 // maximum number of limit_groups per route

// groupName matches a valid group name. Hyphens aren't allowed, because the RateLimit header uses them as separators in
// limit names such as group-search-hour.
var groupName = regexp.MustCompile(`^[a-z][a-z0-9_]{0,31}$`)

const groupNameRule = "up to 32 lower-case letters, digits and underscores, starting with a letter"

// limitGroups parses a route's limit_groups.
func (p *parser) limitGroups(n *yaml.Node, route *Route) {
	names := boundedList(p, n, p.group)
	switch distinct := slices.Compact(slices.Sorted(slices.Values(names))); {
	case len(names) > maxGroups:
		p.errorf(n.Line, "has more than %d groups; list fewer", maxGroups)
	case len(distinct) < len(names):
		p.errorf(n.Line, "lists a group twice; list each one once")
	}

	route.LimitGroups = names
	route.GroupsFrom = route.Prefix
}

func (r *Route) takeGroups(from *Route) {
	r.LimitGroups = from.LimitGroups
	r.GroupsFrom = from.GroupsFrom
}

func (p *parser) group(n *yaml.Node) string {
	if name, ok := p.text(n); ok && !groupName.MatchString(name) {
		p.errorf(n.Line, "must be a name of %s, not %s", groupNameRule, describe(n))
	}
	return n.Value
}

// routeLimit is an entry in the routes field of a plan or the default section.
type routeLimit struct {
	where     location
	plan      string // empty for the default section
	scope     string // route prefix or group name
	throttles []Throttle
}

// limitedRoutes parses the routes field of a plan, or of the default section if plan is empty.
func (p *parser) limitedRoutes(n *yaml.Node, plan string) {
	lines := map[string]int{} // line of each scope, to detect duplicates such as /a and /a/
	p.mapping(n, func(key, value *yaml.Node) {
		before := p.errs.count
		limit := routeLimit{where: p.at(key.Line), plan: plan, scope: p.scopeName(key)}
		limit.throttles = p.scopeThrottles(value, limit.scope)

		switch line, isDuplicate := lines[limit.scope]; {
		case p.errs.count > before:
		case isDuplicate:
			p.errorf(key.Line, "duplicate of line %d; merge the two into one", line)
		case len(limit.throttles) == 0:
			p.errorf(key.Line, "has no limit; add one, as in {requests_per_minute: 5}")
		case len(slices.DeleteFunc(slices.Clone(limit.throttles), Throttle.isRouteMinute)) > maxOwnThrottles:
			p.errorf(key.Line, tooManyThrottles, maxOwnThrottles)
		default:
			lines[limit.scope] = key.Line
			p.routeLimits = append(p.routeLimits, limit)
		}
	})
}

func (p *parser) scopeName(key *yaml.Node) string {
	if !limitdef.IsGroup(key.Value) {
		return p.prefix(key)
	}

	if !groupName.MatchString(key.Value) {
		p.errorf(key.Line, "must be a route whose path begins with /, or a group name of %s", groupNameRule)
	}
	return key.Value
}

// suggestedRouteLimits lists the fields that error messages suggest for a route or group, in addition to
// limitdef.SuggestedThrottles.
var suggestedRouteLimits = []string{
	limitdef.RequestsPerMinute, limitdef.RequestsPerDay, limitdef.CreditsPerDay, limitdef.CallerPerMinute, limitdef.CallerPerDay,
}

// scopeThrottles parses the limits of a route or group and returns them sorted.
func (p *parser) scopeThrottles(n *yaml.Node, scope string) (throttles []Throttle) {
	p.mapping(n, func(key, value *yaml.Node) {
		limit := limitdef.OnRoute(key.Value)
		if limit.Name == "" {
			p.unknownLimit(key, value, suggestedRouteLimits, true)
			return
		}

		kind := newThrottleKind(limit, scope)
		w := Throttle{p.number(value, kind.Highest()), kind}
		throttles = append(throttles, w)

		if w.isRouteMinute() {
			p.recordField(w.Field(), key.Line)
		} else {
			p.recordField(w.AuditName(), key.Line)
		}
	})

	slices.SortFunc(throttles, compareThrottles)
	return throttles
}

// limitRoutes attaches its own, inherited and group limits to each route.
func (p *parser) limitRoutes() {
	plain := p.plainRoutes()
	scopes := p.limitedScopes(plain)
	p.listScopes(scopes)

	nearest := map[*Route]*scope{} // the limits of each route, or else of the nearest route above it that has any
	for _, route := range p.parentsFirst() {
		own, inherited := scopes[route.Prefix], nearest[plain.above(route)]
		nearest[route] = cmp.Or(own, inherited)

		switch {
		case own != nil:
			own.inherit(inherited)
			route.scopes = append(route.scopes, own)
		case inherited != nil && route.hasProjects():
			route.scopes = append(route.scopes, inherited)
		}

		for _, group := range route.LimitGroups {
			if scopes[group] != nil {
				route.scopes = append(route.scopes, scopes[group])
			}
		}
	}
}

// listScopes records the scopes in route order and computes the limits of groups. It warns about groups that have no limits.
func (p *parser) listScopes(scopes map[string]*scope) {
	seen := map[string]bool{}
	for i := range p.policy.routes {
		route := &p.policy.routes[i]
		if own := scopes[route.Prefix]; own != nil {
			p.policy.scopes = append(p.policy.scopes, own)
		}
		if route.GroupsFrom != route.Prefix {
			continue
		}

		for _, name := range route.LimitGroups {
			switch group := scopes[name]; {
			case seen[name]:
			case group != nil:
				group.inherit(nil)
				p.policy.scopes = append(p.policy.scopes, group)
			default:
				p.warnings.add(locationOf(p.file, route.Line, "routes", route.Prefix), "the group %s has no limit; check the spelling, "+
					"or add it under routes in a plan or in default, as in %[1]s: {requests_per_hour: 100}", name)
			}
			seen[name] = true
		}
	}
}

// limitedScopes returns the routes and groups that have limits, keyed by name. It reports an error for any that aren't defined.
func (p *parser) limitedScopes(plain plainRoutes) map[string]*scope {
	routes := map[string]*Route{}
	groups := map[string]bool{}
	for i := range p.policy.routes {
		route := &p.policy.routes[i]
		routes[identityOf(route.Prefix)] = route
		for _, name := range route.LimitGroups {
			groups[name] = true
		}
	}

	hasCost := p.scopesWithCost(plain)
	scopes := map[string]*scope{}
	for _, limit := range p.routeLimits {
		if !hasCost[limit.scope] {
			p.checkFreeScope(limit)
		}

		switch route := routes[identityOf(limit.scope)]; {
		case groups[limit.scope]:
		case limitdef.IsGroup(limit.scope):
			p.errs.add(limit.where, "unknown group; %s", p.groupAdvice(limit.scope, groups))
		case route == nil:
			p.errs.add(limit.where, "unknown route; check the spelling, or add it to routes at the top level")
		case route.Prefix != limit.scope:
			p.errs.add(limit.where, "unknown route; did you mean %.100s (line %d)?", route.Prefix, route.Line)
		}

		if scopes[limit.scope] == nil {
			scopes[limit.scope] = &scope{name: limit.scope, byPlan: map[string]scopeLimits{}}
		}
		scopes[limit.scope].byPlan[limit.plan] = scopeLimits{own: limit.throttles}
	}
	return scopes
}

// scopesWithCost returns the prefixes of the routes that have a cost and of the routes above them, and the names of their groups.
func (p *parser) scopesWithCost(plain plainRoutes) map[string]bool {
	names := map[string]bool{}
	for i := range p.policy.routes {
		route := &p.policy.routes[i]
		if route.Cost <= 0 {
			continue
		}

		for r := route; r != nil && !names[r.Prefix]; r = plain.above(r) {
			names[r.Prefix] = true
		}
		for _, group := range route.LimitGroups {
			names[group] = true
		}
	}
	return names
}

// checkFreeScope warns about a credit limit on a route or group whose requests cost nothing.
func (p *parser) checkFreeScope(limit routeLimit) {
	bucket := slices.IndexFunc(limit.throttles, func(w Throttle) bool { return w.InCredits() && !w.isLifted() })
	if bucket >= 0 {
		p.warnings.add(limit.where, "%s has no effect, because these requests use no credits; give their route a cost above 0, "+
			"or limit requests instead", limit.throttles[bucket].Field())
	}
}

func (p *parser) groupAdvice(unknown string, groups map[string]bool) string {
	if p.errs.count < maxMessages { // skip the slow search if this error won't be shown
		if meant := input.Closest(unknown, slices.Sorted(maps.Keys(groups))...); meant != "" {
			return "did you mean " + meant + "?"
		}
	}
	return "add it to the limit_groups of a route, or begin it with / if it's a route"
}
