package embedded

import (
	"errors"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

var errFilters = errors.New("the route has filters, which only the proxy runs: use middleware instead, and remove them from the route")

// beginInHost marks the request as one for the host's own handlers.
func beginInHost(r *request.Record) {
	r.Operation = telemetry.Forward
	r.IsGuarded = true
}

// admit decides on a request at its first checkpoint. It chooses the route from the request as it was sent, as the
// proxy does. isAnswered is true if the gateway has answered a preflight itself.
func (p *checkpoint) admit(host *fiber.Ctx, g *guardedRequest) (isAnswered bool, err error) {
	c, r := g.request, g.record
	g.routes = p.routes()
	g.rules = admission.RouteRules{Guard: p.guard, IsGuardOnly: p.guard != nil}
	if g.isCounted = p.shared.requests.add(); !g.isCounted {
		return false, request.ErrShuttingDown
	}
	if err := p.Locks.Enter(c); err != nil {
		return false, err
	}

	table := g.routes.table
	if answering := apicall.PreflightRoute(r, &c.Request.Header, table); answering != nil && p.guard == nil {
		if err := p.Locks.AdmitPreflight(c, r, table, answering); err != nil {
			return false, err
		}
		apicall.AnswerPreflight(c, answering.CORS.Value)
		return true, nil
	}

	if err := g.findRoute(host); err != nil {
		return false, err
	}
	return false, p.count(host, g, g.rules.Of(g.route))
}

// admitAgain checks a request that an earlier checkpoint has admitted.
func (p *checkpoint) admitAgain(host *fiber.Ctx, g *guardedRequest) error {
	r := g.record
	if err := g.follow(host); err != nil {
		return err
	}

	switch {
	case p.guard == nil && g.rules.IsGuardOnly: // a guard came first, and may have replaced the route's auth
		if len(g.route.Filters.Value) > 0 {
			return errFilters
		}
		return admission.PermitRoute(&r.Caller, &g.route.Effective)
	case p.guard == nil:
		return nil
	case r.Caller.Kind != "":
		r.Guards = append(r.Guards, p.guard)
		return admission.PermitRoute(&r.Caller, p.guard)
	}

	// Protect admitted the request anonymously, so its address has been counted, but not its caller.
	g.rules.Guard = p.guard
	route := g.rules.Of(g.route)
	route.IPRequestsPerMinute = policy.Inherited[int64]{}
	r.Terms.PerAddress = 0
	return p.count(host, g, route)
}

// count runs the admission checks, counts the request and prepares it for the host's handlers.
func (p *checkpoint) count(host *fiber.Ctx, g *guardedRequest, route policy.Route) error {
	c, r := g.request, g.record
	if p.guard != nil {
		r.Guards = append(r.Guards, p.guard)
	}
	g.price = g.routes.priceOf(g.route)
	if err := p.Locks.Admit(c, r, route); err != nil {
		return err
	}
	if len(route.Filters.Value) > 0 { // skipping them would open the route
		return errFilters
	}

	var waitedForLog bool
	if !r.TriedFirstLine() {
		var err error
		if waitedForLog, err = r.WriteFirstLine(c); err != nil {
			return err
		}
	}

	waitedForBody, err := g.receiveBody(host, &route)
	if err != nil {
		return err
	}

	if wasReloaded := p.routes() != g.routes; wasReloaded || waitedForLog || waitedForBody {
		if err := p.readmit(host, g); err != nil {
			return err
		}
	}
	if err := p.Locks.CheckFence(c, r); err != nil { // the lease may have expired during even a short wait
		return err
	}

	g.setIdentity()
	g.watchBody()
	copyHeaders(c, host)
	p.admitted(host, r)
	return nil
}

// readmit rechecks a request against the current policy after a wait. The request keeps its original price.
func (p *checkpoint) readmit(host *fiber.Ctx, g *guardedRequest) error {
	g.routes = p.routes()
	if err := g.findRoute(host); err != nil {
		return err
	}

	route := g.rules.Of(g.route)
	if err := p.Locks.Readmit(g.request, g.record, route); err != nil {
		return err
	}
	if len(route.Filters.Value) > 0 {
		return errFilters
	}
	return admission.PermitBody(bodySize(host.Request()), &route)
}
