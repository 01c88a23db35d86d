package ineffective

import (
	"github.com/project-locks/gateway/configs"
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
