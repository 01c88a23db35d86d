package ineffective

import (
	"fmt"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/edge/routing"
)

// maxRouteWarnings is how many are shown. One mistake in a generated policy can repeat for every route.
const maxRouteWarnings = 20

// routes warns about fields of routes without effect, and about ways around a route's check. It returns the routes
// that forward requests, including the one for all other paths.
func (f *finder) routes() (forwarding []*routing.Route) {
	table, before := routing.New(f.Settings, f.policy), len(f.warnings)
	for _, w := range table.Warnings() {
		f.warnings = append(f.warnings, f.policy.Warning(w.Route.Line, "routes."+w.Route.Prefix, w.Text))
	}
	for _, route := range table.Routes() {
		if route.Forwards() {
			forwarding = append(forwarding, route)
		}
		if route.Prefix != "" {
			f.route(route)
		}
	}
	if more := len(f.warnings) - before - maxRouteWarnings; more > 0 {
		f.warnings = append(f.warnings[:before+maxRouteWarnings], f.policy.Warning(0, "routes", fmt.Sprintf("and %d more warnings", more)))
	}
	return forwarding
}

func (f *finder) route(r *routing.Route) {
	name, denies := "route "+r.Prefix, r.Auth == policy.AuthDeny
	if !r.HasUpstream() && !denies {
		f.warnAt(r.Line, name, "it has no upstream; add one, or set GATEWAY_UPSTREAM")
		return
	}
	if r.KeyHeader != "" && (denies || !authenticates(r)) {
		f.warnAt(r.Line, "key_header of "+name, "its auth is "+r.Auth+"; remove one of the two")
	}
	if r.Given.Preflight == policy.PreflightRefuse && !r.NeedsCredential() {
		f.warnAt(r.Line, "preflight of "+name, "a request without a credential passes too; use auth: required, or remove it")
	}
}

func authenticates(route *routing.Route) bool { return route.Auth != configs.ProxyAuthOff }

// trust warns about the settings for proxies in front of the gateway.
func (f *finder) trust() {
	hasProxies, hasHeaders := len(f.TrustedProxies) > 0, len(f.TrustedHeaders) > 0
	switch {
	case hasProxies && !hasHeaders:
		f.warnings = append(f.warnings, "GATEWAY_TRUSTED_HEADERS: not set, so clients can send the API headers like X-Real-IP and "+
			"X-Forwarded-User through a trusted proxy; list the headers that it sets, like X-Forwarded-For,X-Forwarded-Proto")
	case hasHeaders && !hasProxies:
		f.warnings = append(f.warnings, "GATEWAY_TRUSTED_HEADERS: no proxy is trusted, so these headers never reach the API; "+
			"set GATEWAY_TRUSTED_PROXIES, or remove it")
	}
}
