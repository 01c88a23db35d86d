package embedded

import (
	"errors"
	"sync"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/quota/pricing"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// GuardFor returns middleware that admits only requests with a credential, and only if their route admits them too.
// Callers must also meet the given requirement, if it isn't nil. For each request that passes, it calls the admitted
// callback and then the next handler. The Record is valid only during the callback.
//
// A request that goes through several guards must satisfy all of them, but is counted and audited only once.
func (e Handlers) GuardFor(needs *policy.Requirement, admitted func(*fiber.Ctx, *request.Record)) fiber.Handler {
	guard := &policy.Route{Auth: configs.ProxyAuthRequired}
	if needs != nil {
		guard = &policy.Route{Auth: policy.AuthRequirement, Requirement: needs}
	}
	e.shared.hasGuard.Store(true)
	return (&checkpoint{Handlers: e, guard: guard, admitted: admitted}).handleAsGuard
}

// checkpoint is a place in the host's chain of handlers at which requests are checked. The first one that a request
// reaches admits and counts it. Later ones can only refuse it.
type checkpoint struct {
	Handlers

	guard    *policy.Route // the auth that a guard adds to the route's; nil for Protect
	admitted func(*fiber.Ctx, *request.Record)
	proxies  hostProxies

	warnSkipped sync.Once // ensures that the log says only once that Fiber skipped this guard
}

// handleAsGuard is a guard's handler. Without a request, it only identifies itself; see identify.
func (p *checkpoint) handleAsGuard(host *fiber.Ctx) error {
	if host == nil {
		return &identityError{check: p}
	}

	if hazard := p.layoutForCheck(host.App()).hazardForGuard(host); hazard != nil {
		return p.reject(host, hazard.report(p.log()))
	}
	return reportAfter(host, false, p.passOn)
}

// passOn calls the host's next handler if the request may proceed.
func (p *checkpoint) passOn(host *fiber.Ctx) error {
	if err := leaveIdempotency(host); err != nil { // before the request is counted
		return err
	}
	return p.pass(host, (*fiber.Ctx).Next)
}

// pass calls next if the request may proceed.
func (p *checkpoint) pass(host *fiber.Ctx, next fiber.Handler) error {
	if g := p.running(host); g != nil {
		if g.record.Code != "" { // already refused, but a middleware carried on
			return nil
		}
		if err := p.admitAgain(host, g); err != nil {
			return g.refuse(host, err)
		}
		return next(host)
	}

	g, err := p.beginGuarded(host)
	if err != nil {
		return err
	}
	defer g.end()

	isAnswered, err := p.admit(host, g)
	switch {
	case err != nil:
		return g.refuse(host, err)
	case isAnswered:
		copyResponse(g.request, host)
		return nil
	}
	return g.run(host, next)
}

// reject refuses a request, whether or not it has been admitted.
func (p *checkpoint) reject(host *fiber.Ctx, errorResponse error) error {
	if g := p.running(host); g != nil {
		return g.refuse(host, errorResponse)
	}

	g, err := p.beginGuarded(host)
	if err != nil {
		return err
	}
	defer g.end()

	g.routes = p.routes() // for the route's error format and CORS headers
	g.rules = admission.RouteRules{Guard: p.guard, IsGuardOnly: p.guard != nil}
	return g.refuse(host, errorResponse)
}

// running returns the request if one of this gateway's checkpoints has admitted it and is waiting for the handlers.
func (p *checkpoint) running(host *fiber.Ctx) *guardedRequest {
	if g, ok := host.Locals(guardKey{p.Locks.Admission}).(*guardedRequest); ok && g.isRunning {
		return g
	}
	return nil
}

// beginGuarded starts tracking a request at its first checkpoint. The caller must call end on the result.
func (p *checkpoint) beginGuarded(host *fiber.Ctx) (*guardedRequest, error) {
	own, err := copyHead(host, sentPath(host))
	if err != nil {
		return nil, err
	}

	g := &guardedRequest{first: p, own: own, request: &own.ctx, record: p.begin(host, &own.ctx, &p.proxies), host: host.Context()}
	beginInHost(g.record)
	host.Locals(guardKey{p.Locks.Admission}, g)
	return g, nil
}

// guardKey is the Locals key for a guardedRequest. It is distinct for each gateway.
type guardKey struct{ *admission.Admission }

// guardedRequest tracks a host request that has reached a checkpoint.
type guardedRequest struct {
	first   *checkpoint // the first checkpoint that the request reached
	own     *requestCopy
	request *fasthttp.RequestCtx // the gateway's copy of the request, in own
	record  *request.Record
	host    *fasthttp.RequestCtx // the original request

	routes  *hostRoutes
	route   *routing.Route       // the route of the request as it was sent; nil if it has none
	rules   admission.RouteRules // how the checkpoints that admitted the request changed that route
	price   *apicall.Price       // the price at which the request was admitted; nil if it's free
	checked routing.Request      // the host's latest reading of the request that is known to be no stricter
	body    *checkedBody         // nil unless the gateway watches a streamed request body

	knownCost   pricing.Cost // see the cost method
	isCostKnown bool

	uploadTime time.Duration // how long buffering the body took; counts as the host's time, as an API's does in the proxy

	refusedWith int // the status to audit for a refusal that the host rendered; otherwise 0

	isCounted   bool      // true while Handlers.Close has to wait for the request
	isUnbilled  bool      // true while the usage meter knows that the request's bill is pending
	isTimedOut  bool      // true if fasthttp abandoned the request
	isRunning   bool      // true while the handlers after the first checkpoint are running
	isPanicking bool      // true until those handlers return, so it stays true if one panics
	isAnswered  bool      // true if they returned without an error, so the response is theirs
	isAborted   bool      // true if the gateway refused the body while they were reading it
	called      time.Time // when the next handler was called; zero if the first checkpoint ended the request
	returned    time.Time // when the next handler returned
}

// run calls the handlers after the first checkpoint and records the status that the host is expected to send.
func (g *guardedRequest) run(host *fiber.Ctx, next fiber.Handler) error {
	g.isRunning = true
	g.first.shared.running.Add(1)
	defer g.first.shared.running.Add(-1)

	g.request.SetStatusCode(fiber.StatusInternalServerError) // reported if a handler panics
	watchForReset(host.Response())
	if meter := g.first.Locks.Usage; meter != nil && g.record.Caller.Project != uuid.Nil {
		meter.BeginBill() // if the gateway closes before the handlers return, reports must say that usage is missing
		g.isUnbilled = true
	}
	g.called = time.Now()
	g.isPanicking = true
	err := next(host)
	g.isPanicking = false

	if errorResponse := g.body.refusal(); errorResponse != nil && g.record.Code == "" {
		g.isAborted = true
		g.request.SetConnectionClose() // the rest of the body is unread
		dropHeaders(&host.Response().Header, describesResult)
		return g.refuse(host, errorResponse)
	}

	status := statusOf(host, err)
	g.request.SetStatusCode(status)
	if g.record.Code != "" { // a later checkpoint refused the request
		return err
	}

	g.isAnswered = err == nil
	g.finishHeaders(host.Response(), status)
	if g.record.Terms.IsPreflight && apicall.IsUnverified(g.record, g.route) {
		g.stripPreflight(host.Response(), status)
		return nil // the host's error handler would add a body
	}
	g.finishForBrowsers(host.Response(), status)
	return err
}

func (g *guardedRequest) refuse(host *fiber.Ctx, err error) error {
	dropStamp(&host.Request().Header)

	route := g.routeForErrors()
	apicall.Challenge(g.request, &route, err)
	errorResponse := request.ForwardingError(g.request, err)
	request.WriteErrorResponse(g.request, errorResponse)
	request.KeepHostIDs(&g.request.Response.Header, &host.Response().Header)
	if !g.renderRefusal(host, errorResponse) {
		copyResponse(g.request, host)
	}
	g.setCORSHeaders(host.Response(), route.CORS.Value, g.request.Response.StatusCode())
	return nil
}

// statusOf returns the status that the host will send, assuming that it uses Fiber's default error handler.
func statusOf(host *fiber.Ctx, err error) int {
	if err == nil {
		return host.Response().StatusCode()
	}
	if withStatus, ok := errors.AsType[*fiber.Error](err); ok {
		return withStatus.Code
	}
	return fiber.StatusInternalServerError
}
