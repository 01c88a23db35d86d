package ineffective

import (
	"slices"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/edge/routing"
	"github.com/project-locks/gateway/internal/quota/limitdef"
)

// openByDefault warns about routes where authentication is optional only because that is the default for
// GATEWAY_PROXY_AUTH. On such a route, a client can bypass the limits by omitting its credential. Pass only routes that
// forward requests.
func (f *finder) openByDefault(routes []*routing.Route) {
	isDefault := f.ProxyAuthUnset && f.ProxyAuth == configs.ProxyAuthOptional
	if !isDefault || !f.setsLimit(limitdef.Limit.IsForAPI) {
		return
	}

	const why = "a client can bypass all limits by sending no credential, because auth is optional by default; "
	before := len(f.warnings)
	for _, r := range routes {
		switch {
		case r.Given.Auth != "", r.IPRequestsPerMinute.Value > 0:
		case r.Cost > 0, r.IsLimited(): // avoidableLimits already warns about these, even if "auth: optional" is explicit
		case r.Prefix == "":
			f.warnings = append(f.warnings, f.policy.Warning(0, "paths without a route",
				why+"add the route / with auth: required, or with auth: optional if that is intended, or set GATEWAY_PROXY_AUTH"))
		default:
			f.warnings = append(f.warnings, f.policy.Warning(r.Line, "routes."+r.Prefix,
				why+"give it auth: required, or auth: optional if that is intended"))
		}
	}
	f.truncate(before, "routes")
}

// uninheritedRootLimit warns if the "/" route has a limit but another authenticated route has none. Operators may
// expect a limit on "/" to cover the whole API, but routes don't inherit limits or limit_groups. Pass only routes that
// forward requests.
func (f *finder) uninheritedRootLimit(routes []*routing.Route) {
	root := slices.IndexFunc(routes, func(r *routing.Route) bool { return r.Prefix == "/" })
	if root < 0 {
		return
	}

	var plans [][]limitdef.Limit // for each plan with a limit on the "/" route, that plan's API-wide limits
	for _, plan := range append(f.policy.Plans(), "") {
		limitsRoot := func(l policy.RouteExplanation) bool { return routes[root].IsLimitedAs(l.Scope) }
		if slices.ContainsFunc(f.policy.ExplainRouteLimits(plan), limitsRoot) {
			plans = append(plans, f.limitsOnAllRoutes(plan))
		}
	}

	before := len(f.warnings)
	for _, r := range routes {
		countsRoute := func(l limitdef.Limit) bool { return counts(l, r) }
		missesRoute := func(limits []limitdef.Limit) bool { return !slices.ContainsFunc(limits, countsRoute) }
		if authenticates(r) && !r.IsLimited() && slices.ContainsFunc(plans, missesRoute) {
			f.warnings = append(f.warnings, f.policy.Warning(r.Line, "routes."+r.Prefix,
				"has no limit, because the limits and limit_groups of / aren't inherited; put both routes into one group with "+
					"limit_groups, give this one its own limit, or limit the whole project"))
		}
	}
	f.truncate(before, "routes")
}

// limitsOnAllRoutes returns a plan's API-wide limits, both per project and per caller.
func (f *finder) limitsOnAllRoutes(plan string) (limits []limitdef.Limit) {
	for _, e := range f.policy.ExplainPlan(plan) {
		limit := limitdef.Of(e.Field)
		if limit.IsForAPI() && limit.Name != limitdef.Burst && e.Value != limitdef.UnlimitedWord {
			limits = append(limits, limit)
		}
	}
	return limits
}

// counts reports whether requests to r count against the API-wide limit l.
func counts(l limitdef.Limit, r *routing.Route) bool {
	isFree := l.Unit == limitdef.Credits && r.Cost == 0
	isUnbilled := l.Period >= limitdef.Day && r.Unbilled
	return !isFree && !isUnbilled
}
