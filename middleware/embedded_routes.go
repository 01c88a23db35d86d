package middleware

import (
	"cmp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routing"
)

// hostRoutes holds the routes of one version of the policy, for the host's own handlers. A reload replaces it.
type hostRoutes struct {
	policy *policy.Policy
	table  *routing.Table
	prices []*Price // one price for each of the table's routes
}

// routes returns the routes of the current policy.
func (e Embedded) routes() *hostRoutes {
	if routes := e.shared.routes.Load(); routes != nil && routes.policy == e.Locks.Policy() {
		return routes
	}

	e.shared.reloading.Lock() // a large table is slow to build, so build it only once
	defer e.shared.reloading.Unlock()
	current := e.Locks.Policy()
	if routes := e.shared.routes.Load(); routes != nil && routes.policy == current {
		return routes
	}

	routes := &hostRoutes{policy: current, table: routing.InApp(e.shared.settings, current)}
	for _, route := range routes.table.Routes() {
		routes.prices = append(routes.prices, NewPrice(route))
	}
	e.shared.routes.Store(routes)
	return routes
}

func (h *hostRoutes) priceOf(route *routing.Route) *Price {
	return h.prices[cmp.Or(route.PricedAs, route).Index]
}

// routeRules describes how guards change a request's route. The zero value changes nothing.
type routeRules struct {
	guard       *policy.Route // the auth of the guard that authenticated the request; nil if Protect did
	isGuardOnly bool          // true unless Protect has admitted the request
}

// of returns the fields of a route that apply to the request. A guard never admits more callers because of a route, so
// it ignores the fields that would let more of them through. The guard's own auth always applies too; see permitGuards.
func (r routeRules) of(route *routing.Route) policy.Route {
	fields := route.Effective
	if r.guard == nil {
		return fields
	}

	isOpen := fields.Auth == configs.ProxyAuthOff || fields.Auth == configs.ProxyAuthOptional
	isUnset := fields.Auth == configs.ProxyAuthRequired && fields.AuthFrom == ""
	if isOpen || isUnset {
		fields.Auth = r.guard.Auth
		fields.Requirement = r.guard.Requirement
	}
	fields.Preflight = policy.PreflightRefuse
	fields.Unbilled = false
	fields.KeyOnly = false

	if r.isGuardOnly {
		fields.CORS.Value = nil
		fields.Filters.Value = nil
	}
	return fields
}

// routeForErrors returns the fields that shape an error response, even if the request has no route.
func (g *guardedRequest) routeForErrors() policy.Route {
	switch {
	case g.route != nil:
		return g.rules.of(g.route)
	case g.routes != nil:
		return g.rules.of(g.routes.table.Covering(describe.Path(&g.request.Request.Header)))
	}
	return policy.Route{}
}
