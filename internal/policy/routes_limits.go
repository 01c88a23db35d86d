package policy

import (
	"maps"
	"slices"
	"strconv"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// scope is a route or group that has limits in a plan or in the default section.
type scope struct {
	name   string                 // route prefix or group name
	byPlan map[string]scopeLimits // limits for each plan that sets or inherits any; "" is the default section
	above  *scope                 // the nearest enclosing plain route that has limits; nil for a group

	hasThrottles bool     // true if any plan has a throttle to enforce
	counters     []string // see [Route.Counters]
}

// scopeLimits holds a scope's limits for one plan.
type scopeLimits struct {
	own []Throttle // limits set by the plan itself, sorted

	// Effective limits, including those inherited from the default section and from enclosing routes. An inherited
	// throttle keeps its scope, so both routes use the same counter.
	effective []Throttle // all of them, sorted
	perMinute Throttle   // a route's requests_per_minute; zero if it has none
	counted   []Throttle // all other limits, excluding any set to "unlimited"
}

func (s *scope) on(plan string) scopeLimits {
	if limits, isOwn := s.byPlan[plan]; isOwn {
		return limits
	}
	return s.byPlan[""]
}

// all returns the plan's limits merged with the defaults.
func (s *scope) all(plan string) []Throttle {
	return appendMerged(nil, s.byPlan[plan].own, s.byPlan[""].own)
}

// inherit computes the effective limits for each plan. The limits of above, which may be nil, must already be computed.
func (s *scope) inherit(above *scope) {
	s.above = above
	if above == nil {
		above = &scope{}
	}
	for plan := range above.byPlan { // these plans may differ from the default section here too
		s.byPlan[plan] = scopeLimits{own: s.byPlan[plan].own}
	}

	var restricts, replaces bool
	for plan, limits := range s.byPlan {
		inherited := above.on(plan).effective
		limits.setEffective(appendMerged(nil, s.all(plan), inherited))
		s.byPlan[plan] = limits

		isReplaced := func(w Throttle) bool { return w.restricts() && !slices.Contains(limits.effective, w) }
		replaces = replaces || slices.ContainsFunc(inherited, isReplaced)
		restricts = restricts || slices.ContainsFunc(limits.effective, Throttle.restricts)
		s.hasThrottles = s.hasThrottles || len(limits.counted) > 0
	}

	if restricts {
		s.counters = []string{s.name}
	}
	if !replaces {
		s.counters = append(s.counters, above.counters...)
	}
}

func (l *scopeLimits) setEffective(throttles []Throttle) {
	l.effective = throttles
	for _, w := range throttles {
		switch {
		case w.isRouteMinute():
			l.perMinute = w
		case w.restricts():
			l.counted = append(l.counted, w)
		}
	}
}

func (w Throttle) restricts() bool { return !w.isLifted() }

// isRouteMinute reports whether w is a route's requests_per_minute. This limit is parsed and inherited like a throttle,
// but it's counted differently, because it has its own stored format: see ratelimit.AsCaller.
func (w Throttle) isRouteMinute() bool {
	return w.AuditName() == limitdef.RoutePerMinute && !w.IsOfGroup()
}

// RequestsPerMinute returns the route's per-minute request limit for projects on the given plan, or 0 if there is none.
// It also returns the prefix of the route that sets the limit and owns its counter. Pass "" for a project without a plan.
func (r *Route) RequestsPerMinute(plan string) (limit int64, from string) {
	if !r.IsLimited() {
		return 0, ""
	}

	w := r.scopes[0].on(plan).perMinute // zero if the first scope is a group
	if w.Limit == 0 {
		return 0, ""
	}
	return w.Limit, w.Scope()
}

// IsLimited reports whether any plan or the default section sets a limit that the route has, inherits or gets from a group.
func (r *Route) IsLimited() bool { return len(r.scopes) > 0 }

// IsLimitedAs is like IsLimited but considers only the limits set for the given name. The name is the prefix of the
// route or of a plain route above it, or the name of one of its groups.
func (r *Route) IsLimitedAs(name string) bool {
	return slices.ContainsFunc(r.scopes, func(s *scope) bool { return s.find(name) != nil })
}

// LimitSources returns the prefixes of the routes whose limits r has or inherits, nearest first. It ignores groups.
func (r *Route) LimitSources() (prefixes []string) {
	if !r.IsLimited() || limitdef.IsGroup(r.scopes[0].name) {
		return nil
	}
	for s := r.scopes[0]; s != nil; s = s.above {
		prefixes = append(prefixes, s.name)
	}
	return prefixes
}

// find returns the scope with the given name among s and those above it, or nil.
func (s *scope) find(name string) *scope {
	for s != nil && s.name != name {
		s = s.above
	}
	return s
}

func (r *Route) hasThrottles() bool {
	return slices.ContainsFunc(r.scopes, func(s *scope) bool { return s.hasThrottles })
}

// Counters returns the prefixes of the routes whose limits all apply to r's requests, on every plan. It ignores groups.
// The caller must not modify the result.
func (r *Route) Counters() []string {
	if !r.IsLimited() || limitdef.IsGroup(r.scopes[0].name) {
		return nil
	}
	return r.scopes[0].counters
}

// TakeLimits replaces r's groups and route limits with the other route's.
func (r *Route) TakeLimits(other *Route) {
	r.takeGroups(other)
	r.scopes = other.scopes
}

// UnmentionedLimit returns a limit that the policy sets on other and doesn't set on r, and the plan that sets it, which
// is empty for the default section. field is empty if there is no such limit. Inherited limits and groups don't count.
func (r *Route) UnmentionedLimit(other *Route) (field, plan string) {
	own, wanted := r.ownScope(), other.ownScope()
	for _, plan := range slices.Sorted(maps.Keys(wanted.byPlan)) {
		for _, w := range wanted.byPlan[plan].own {
			if _, isSet := slices.BinarySearchFunc(own.all(plan), w, compareThrottles); w.restricts() && !isSet {
				return w.Field(), plan
			}
		}
	}
	return "", ""
}

// ownScope returns the limits that the policy sets on the route itself, which may be none.
func (r *Route) ownScope() *scope {
	if r.IsLimited() && r.scopes[0].name == r.Prefix {
		return r.scopes[0]
	}
	return &scope{}
}

// RouteExplanation is the [Explanation] of a limit on a route or a group.
type RouteExplanation struct {
	Explanation
	Scope string // route prefix or group name
}

// Label returns the field with its scope, like "requests_per_hour at /search".
func (e RouteExplanation) Label() string { return limitdef.Label(e.Field, e.Scope) }

// ExplainRouteLimits returns the route and group limits for a project on the given plan, in route order.
func (p *Policy) ExplainRouteLimits(plan string) (limits []RouteExplanation) {
	for _, scope := range p.orDefault().scopes {
		for _, w := range scope.all(plan) {
			limits = append(limits, scope.explain(w, plan))
		}
	}
	return limits
}

// ExplainLimits returns the route and group limits that apply to the route's requests on the given plan. The Scope of an
// inherited limit is the route that sets it.
func (r *Route) ExplainLimits(plan string) (limits []RouteExplanation) {
	for _, scope := range r.scopes {
		for _, w := range scope.on(plan).effective {
			limits = append(limits, scope.find(w.Scope()).explain(w, plan))
		}
	}
	return limits
}

func (s *scope) explain(w Throttle, plan string) RouteExplanation {
	source := "default"
	if plan != "" && slices.Contains(s.byPlan[plan].own, w) {
		source = limitdef.SourcePlan(plan)
	}
	return RouteExplanation{w.explain(source), s.name}
}

func (w Throttle) explain(source string) Explanation {
	return Explanation{w.Field(), strconv.FormatInt(w.Limit, 10), source}
}
