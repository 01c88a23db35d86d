package proxy

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// This file decides when the embedding program's hooks run. The code that calls them is in the hooks package.
//
// While hooks run, the request has a placeholder exchange that sends nothing. The placeholder lets the supervisor
// detect a client disconnect and lets a shutdown cancel the request.

// slowHooks is the threshold for slow filters. If they take at least this long, the caller's access is rechecked
// afterward, even if the policy hasn't changed.
const slowHooks = 10 * time.Millisecond

// errEchoesHeaders refuses a TRACE to which hooks have added headers, because the API would echo
// them to the client. Dropping those headers isn't safe either: they may restrict the request.
var errEchoesHeaders = &hooks.Error{
	Status: http.StatusForbidden, Code: hooks.CodeRefused,
	Text:   "This HTTP method isn't allowed, because the response would reveal headers that the gateway added to the request. Use another method.",
	Reason: "hooks have set headers, which this method would echo",
}

// errLeftInHook replaces hooks.ErrCancelled when a client disconnect caused the cancellation.
var errLeftInHook = &hooks.Error{
	Status: eventcode.StatusClientLeft, Code: "client_left", Text: "The client disconnected while a gateway hook was running.",
}

// findCredential runs the FindCredential hook if there is one and the route reads a credential. It returns the
// request's route, which a policy reload may have changed in the meantime.
func (p *Proxy) findCredential(c *fasthttp.RequestCtx, r *request.Record, route *route) (*route, error) {
	hooked := hooks.Of(c)
	readsCredential := route.Auth != configs.ProxyAuthOff && route.Auth != policy.AuthDeny
	if !hooked.FindsCredentials() || !readsCredential || route.actionOn(c, r) != preflight.Check {
		return route, nil
	}

	r.Route = route.Prefix
	if err := p.admission.PermitIP(c, r, &route.Effective); err != nil { // don't run the hook for a refused IP
		return route, err
	}

	err := p.awaitHooks(c, r, route, func(ctx context.Context, x *exchange) error {
		head := x.headForHooks()
		return hooked.FindCredential(ctx, head, route.isUntrustedPage(&c.Request.Header, head.Host))
	})

	routes := p.routes()
	if err != nil || routes == route.routeSet {
		return route, err
	}
	return routes.find(routes.describe(&c.Request.Header, r))
}

// filter runs the filters for an admitted request and returns the route to continue with.
func (p *Proxy) filter(c *fasthttp.RequestCtx, r *request.Record, route *route) (_ *route, err error) {
	hooked := hooks.Of(c)
	if len(route.Filters.Value) > 0 && !route.skipsFilters(c, r) {
		err = p.awaitHooks(c, r, route, func(ctx context.Context, x *exchange) error {
			err := x.runFilters(ctx)
			route = x.route
			return err
		})
	}

	if err == nil && len(hooked.RequestHeaders()) > 0 && echoesHeaders(r.Method) {
		err = errEchoesHeaders
	}
	return route, err
}

// runFilters runs the route's filters, then rechecks the request if they were slow or the policy changed.
func (x *exchange) runFilters(ctx context.Context) error {
	before := x.hookState.Spent()
	if err := x.hookState.Filter(ctx, x.headForHooks(), x.route.Filters.Value, x.client); err != nil {
		return err
	}

	if x.hookState.Spent()-before < slowHooks && x.proxy.routes() == x.route.routeSet {
		return nil
	}
	if err := x.recheckAfterWait(); err != nil {
		return err
	}
	return x.checkFilters()
}

// skipsFilters reports whether the request is a preflight that bypasses filters. That is the case if the gateway
// answers the preflight itself. It is also the case if the preflight is forwarded on a route that normally requires a
// credential, because that route's filters may assume an authenticated caller.
func (r *route) skipsFilters(c *fasthttp.RequestCtx, record *request.Record) bool {
	action := r.actionOn(c, record)
	return action == preflight.Answer || (action == preflight.Forward && r.NeedsCredential())
}

// checkFilters returns an error if a policy reload has added a filter that the request hasn't passed. Running just the
// new filter isn't enough: the other filters made their decisions without it, so they would have to run again too.
func (x *exchange) checkFilters() error {
	routes := x.proxy.routes()
	if !routes.hasFilters || x.sendStarted {
		return nil
	}

	current := x.route
	if routes != current.routeSet {
		var err error
		if current, err = routes.find(routes.describe(&x.client.Request.Header, x.record)); err != nil {
			return hooks.ErrNewFilter // the path may have been refused because it could now reach a route with filters
		}
	}

	hasPassedAll := len(current.FiltersBeyond(x.hookState.Passed())) == 0
	if hasPassedAll || (x.isUnverified() && current.skipsFilters(x.client, x.record)) {
		return nil
	}
	return hooks.ErrNewFilter
}

// awaitHooks calls run with a request-scoped context and a placeholder exchange. If the hooks refuse the request, it
// adds their headers to the response.
func (p *Proxy) awaitHooks(c *fasthttp.RequestCtx, r *request.Record, route *route, run func(context.Context, *exchange) error) error {
	x := p.newExchange(c, r, route)
	defer x.endWithoutSending()

	x.deadline.Store(0) // the context enforces the timeout instead, so hooks can see the deadline
	ctx, cancel := context.WithTimeout(r.Context, x.timeout.limit-x.hookState.Spent())
	defer cancel()
	if x.lifetime.OnCancel(cancel) != nil {
		cancel()
	}

	err := run(ctx, x)
	if errors.Is(err, hooks.ErrCancelled) && errors.Is(x.lifetime.Err(), errClientLeft) {
		return errLeftInHook
	}

	if refusal, ok := errors.AsType[*hooks.Error](err); ok && refusal.Code == hooks.CodeRefused {
		x.setRefusalHeaders(refusal)
	}
	return err
}

// headForHooks returns the request head that hooks see, with the client headers that would be forwarded. The result is
// valid until the exchange ends.
func (x *exchange) headForHooks() *hooks.Head {
	header := &x.client.Request.Header
	x.request = appendHeader(x.appendClientHeaders(x.request[:0]), protocol.HeaderRequestID, x.record.RequestID)
	if x.kind == kindWebSocket {
		x.request = appendHeader(appendHeader(x.request, fiber.HeaderConnection, "Upgrade"), fiber.HeaderUpgrade, "websocket")
	}

	proto, host := x.proxy.originalURL(x.client, x.fromTrustedProxy)
	head := &hooks.Head{
		Method: x.record.Method, Target: header.RequestURI(), Host: host, Headers: x.request,
		Client: x.hops[0], IsHTTPS: proto == "https" || proto == "wss",
	}
	if browser.HasBody(header) {
		head.Length = header.ContentLength()
	}
	return head
}

// endWithoutSending ends the placeholder exchange created by awaitHooks.
func (x *exchange) endWithoutSending() {
	x.writing.Lock() // never unlocked: from here on, the supervisor must not write to the client
	x.proxy.exchanges.remove(x)
	_ = x.Close() // never fails
}

// spendHookTime deducts the time spent in hooks from the response timeout. If hooks used more than half of the allowed
// time, a later timeout isn't counted as an upstream failure.
func (x *exchange) spendHookTime() {
	if spent := x.hookState.Spent(); spent > 0 {
		x.deadline.Add(-int64(spent))
		x.timeout.isShort = x.timeout.isShort || spent > x.timeout.limit/2
	}
}
