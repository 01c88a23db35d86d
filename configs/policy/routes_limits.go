package policy

import (
	"slices"
	"strconv"

	"github.com/project-locks/gateway/internal/quota/limitdef"
)

// scope is a route or group that has limits in a plan or in the default section.
type scope struct {
	name   string                 // route prefix or group name
	byPlan map[string]scopeLimits // limits for each plan that sets any; "" is the default section
}

// scopeLimits holds a scope's limits for one plan.
type scopeLimits struct {
	own []Window // limits set by the plan itself, sorted

	// Effective limits, including those inherited from the default section.
	perMinute int64    // a route's requests_per_minute
	counted   []Window // all other limits, excluding any set to "unlimited"
}

func (s *scope) on(plan string) scopeLimits {
	if limits, isOwn := s.byPlan[plan]; isOwn {
		return limits
	}
	return s.byPlan[""]
}

// all returns the plan's limits merged with the defaults.
func (s *scope) all(plan string) []Window {
	return appendMerged(nil, s.byPlan[plan].own, s.byPlan[""].own)
}

// inherit computes the effective limits for each plan. It reports whether any plan has a window to enforce.
func (s *scope) inherit() (hasWindows bool) {
	for plan, limits := range s.byPlan {
		for _, w := range s.all(plan) {
			switch {
			case w.isRouteMinute():
				limits.perMinute = w.Limit
			case !w.isLifted():
				limits.counted = append(limits.counted, w)
				hasWindows = true
			}
		}
		s.byPlan[plan] = limits
	}
	return hasWindows
}

// isRouteMinute reports whether w is a route's requests_per_minute. This limit is parsed and inherited like a window,
// but it's counted differently, because its counter must stay where older gateways expect to find it.
func (w Window) isRouteMinute() bool {
	return w.AuditName() == limitdef.RoutePerMinute && !w.IsOfGroup()
}

// RequestsPerMinute returns the route's own per-minute request limit for projects on the given plan, or 0 if there is
// none. Pass "" for a project without a plan.
func (r *Route) RequestsPerMinute(plan string) int64 {
	if !r.IsLimited() {
		return 0
	}
	return r.scopes[0].on(plan).perMinute // 0 if the first scope is a group
}

// IsLimited reports whether any plan or the default section sets a limit on the route or one of its groups.
func (r *Route) IsLimited() bool { return len(r.scopes) > 0 }

// IsLimitedAs is like IsLimited but considers only the limits set for the given name. The name is either the route's
// prefix or the name of one of its groups.
func (r *Route) IsLimitedAs(name string) bool {
	return slices.ContainsFunc(r.scopes, func(s *scope) bool { return s.name == name })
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
			source := "default"
			if plan != "" && slices.Contains(scope.byPlan[plan].own, w) {
				source = limitdef.SourcePlan(plan)
			}
			limits = append(limits, RouteExplanation{w.explain(source), scope.name})
		}
	}
	return limits
}

// ExplainRoutes is like ExplainRouteLimits but returns only per-route requests_per_minute limits, with Field set to the
// route's prefix.
func (p *Policy) ExplainRoutes(plan string) (limits []Explanation) {
	for _, limit := range p.ExplainRouteLimits(plan) {
		if limit.Field == limitdef.RequestsPerMinute && !limitdef.IsGroup(limit.Scope) {
			limits = append(limits, Explanation{limit.Scope, limit.Value, limit.Source})
		}
	}
	return limits
}

func (w Window) explain(source string) Explanation {
	return Explanation{w.Field(), strconv.FormatInt(w.Limit, 10), source}
}
