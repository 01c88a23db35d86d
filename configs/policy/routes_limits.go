package policy

import (
	"slices"
	"strconv"

	"github.com/project-locks/gateway/internal/quota/limitdef"
)

// scope is a route or a group that a plan or the default limits.
type scope struct {
	name   string                 // the route's prefix, or the group's name
	byPlan map[string]scopeLimits // its limits on each plan that sets any; the empty name stands for default
}

// scopeLimits are the limits of a scope on one plan.
type scopeLimits struct {
	own []Window // all that the plan sets itself, in order

	// What applies to a request, with the limits of the default.
	perMinute int64    // a route's requests_per_minute
	counted   []Window // the others, unless they are lifted
}

func (s *scope) on(plan string) scopeLimits {
	if limits, isOwn := s.byPlan[plan]; isOwn {
		return limits
	}
	return s.byPlan[""]
}

// all returns the limits of a plan, with those of the default.
func (s *scope) all(plan string) []Window {
	return appendMerged(nil, s.byPlan[plan].own, s.byPlan[""].own)
}

// inherit works out what applies to the requests of each plan. It reports whether any plan has a window to count.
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

// isRouteMinute reports whether w is a route's requests_per_minute. That is parsed and inherited like a window, but the
// stores keep its count where older gateways expect it.
func (w Window) isRouteMinute() bool {
	return w.AuditName() == limitdef.RoutePerMinute && !w.IsOfGroup()
}

// RequestsPerMinute returns how many requests a project on this plan may send to the route in a minute, or 0 if the
// route has no such limit of its own for it. The name is empty for a project without a plan.
func (r *Route) RequestsPerMinute(plan string) int64 {
	if !r.IsLimited() {
		return 0
	}
	return r.scopes[0].on(plan).perMinute // 0 if that is a group
}

// IsLimited reports whether a plan or the default limits the route, or one of its groups.
func (r *Route) IsLimited() bool { return len(r.scopes) > 0 }

// IsLimitedAs reports whether a plan or the default limits the route under this name: its prefix, or one of its groups.
func (r *Route) IsLimitedAs(name string) bool {
	return slices.ContainsFunc(r.scopes, func(s *scope) bool { return s.name == name })
}

// RouteExplanation is the [Explanation] of a limit on a route or a group.
type RouteExplanation struct {
	Explanation
	Scope string // the route's prefix, or the group's name
}

// Label returns the field with its scope, like "requests_per_hour at /search".
func (e RouteExplanation) Label() string { return limitdef.Label(e.Field, e.Scope) }

// ExplainRouteLimits returns the limits that routes and groups have for a project on this plan, in the order of the routes.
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

// ExplainRoutes is like ExplainRouteLimits, but returns only the requests_per_minute of routes. The Field of each is the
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
