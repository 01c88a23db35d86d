package embedded

import (
	"cmp"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/middleware/internal/apicall"
)

// hostRoutes holds the routes of one version of the policy, for the host's own handlers. A reload replaces it.
type hostRoutes struct {
	policy *policy.Policy
	table  *routing.Table
	prices []*apicall.Price // one price for each of the table's routes
}

// routes returns the routes of the current policy.
func (e Handlers) routes() *hostRoutes {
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
		routes.prices = append(routes.prices, apicall.NewPrice(route))
	}
	for _, limit := range e.shared.bodyLimits {
		e.warnAboutBodyLimit(routes, limit)
	}
	e.shared.routes.Store(routes)
	return routes
}

func (h *hostRoutes) priceOf(route *routing.Route) *apicall.Price {
	return h.prices[cmp.Or(route.PricedAs, route).Index]
}

// routeForErrors returns the fields that shape an error response, even if the request has no route.
func (g *guardedRequest) routeForErrors() policy.Route {
	switch {
	case g.route != nil:
		return g.rules.Of(g.route)
	case g.routes != nil:
		return g.rules.Of(g.routes.table.Covering(describe.Path(&g.request.Request.Header)))
	}
	return policy.Route{}
}
