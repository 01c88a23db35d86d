package admission

import (
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routing"
)

// RouteRules describes how guards change a request's route. The zero value changes nothing.
type RouteRules struct {
	Guard       *policy.Route // the auth of the guard that authenticated the request; nil if Protect did
	IsGuardOnly bool          // true unless Protect has admitted the request
}

// Of returns the fields of a route that apply to the request. A guard never admits more callers because of a route, so
// it ignores the fields that would let more of them through. The guard's own auth always applies too; see permitGuards.
func (r RouteRules) Of(route *routing.Route) policy.Route {
	fields := route.Effective
	if r.Guard == nil {
		return fields
	}

	isOpen := fields.Auth == configs.ProxyAuthOff || fields.Auth == configs.ProxyAuthOptional
	isUnset := fields.Auth == configs.ProxyAuthRequired && fields.AuthFrom == ""
	if isOpen || isUnset {
		fields.Auth = r.Guard.Auth
		fields.Requirement = r.Guard.Requirement
	}
	fields.Preflight = policy.PreflightRefuse
	fields.Unbilled = false
	fields.KeyOnly = false

	if r.IsGuardOnly {
		fields.CORS.Value = nil
		fields.Filters.Value = nil
	}
	return fields
}
