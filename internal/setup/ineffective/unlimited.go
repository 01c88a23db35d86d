package ineffective

import (
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/edge/limitname"
	"github.com/project-locks/gateway/internal/edge/routing"
)

// openByDefault warns about each route at which a client escapes the policy's limits by sending no credential, if only the
// default of GATEWAY_PROXY_AUTH allows that. It takes the routes that forward requests.
func (f *finder) openByDefault(routes []*routing.Route) {
	isDefault := f.ProxyAuthUnset && f.ProxyAuth == configs.ProxyAuthOptional
	if !isDefault || !f.setsLimit(limitname.Limit.IsForAPI) {
		return
	}

	const why = "a client can avoid all limits by sending no credential, because auth is optional by default; "
	before := len(f.warnings)
	for _, r := range routes {
		switch {
		case r.Given.Auth != "", r.IPRequestsPerMinute.Value > 0:
		case r.Cost > 0, r.IsLimited(): // routeTerms has warned, and auth: optional doesn't end that warning
		case r.Prefix == "":
			f.warnings = append(f.warnings, f.policy.Warning(0, "paths without a route",
				why+"add the route / with auth: required, or with auth: optional if that is meant, or set GATEWAY_PROXY_AUTH"))
		default:
			f.warnings = append(f.warnings, f.policy.Warning(r.Line, "routes."+r.Prefix,
				why+"give it auth: required, or auth: optional if that is meant"))
		}
	}
	f.shorten(before, "routes")
}
