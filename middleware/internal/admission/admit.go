package admission

import (
	"fmt"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/middleware/internal/request"
)

var errSuspendedStream = request.Forbidden("This project is suspended, so it can't open WebSockets or event streams." + contactProvider)

// Admit decides whether a request may reach the API. It checks the client address, the caller, the route's lock, the
// declared body size and the fence, and counts the request. The proxy and the embedded guard both call it after Enter.
// route.Auth must be set.
//
// On a route that forwards CORS preflights, a preflight needs no credential and isn't counted against any project. On a
// route with a cors setting, Admit checks only the preflight's origin, and the gateway must respond to the preflight
// itself instead of forwarding it.
func (a *Admission) Admit(c *fasthttp.RequestCtx, r *request.Record, route policy.Route) error {
	r.Route = route.Prefix
	r.TrafficInfo.IsAlarmOff = route.NoAlarm
	if err := a.PermitIP(c, r, &route); err != nil {
		return err
	}

	perAddress := route.IPRequestsPerMinute
	r.Terms.AddressFrom = perAddress.From

	switch preflight.KindOf(&c.Request.Header, r.Has.Fence).ActionOn(&route) {
	case preflight.Answer:
		return checkOrigin(c, r, route.CORS.Value)
	case preflight.Forward:
		// Count preflights separately and give them twice the limit, so that a page's actual requests are refused
		// before its preflights are. Browsers let a page see a 429 for the actual request, but not for the preflight.
		r.Terms.PerAddress = 2 * perAddress.Value
		r.Terms.IsPreflight = true
		return a.Permit(c, r)
	case preflight.Check:
	}

	if err := a.Identify(c, r, route); err != nil {
		return err
	}
	if r.Caller.Policy.Suspended && opensStream(c, r) { // if admitted, the stream would end at its first recheck
		return errSuspendedStream
	}
	if err := requireLock(c, r, &route); err != nil {
		return err
	}
	if err := PermitBody(int64(c.Request.Header.ContentLength()), &route); err != nil {
		return err
	}

	if isUnauthenticated := r.Caller.Kind == "" || r.Caller.Kind == auth.Anon; isUnauthenticated || route.LimitsEveryIP {
		r.Terms.PerAddress = perAddress.Value
	}
	if err := a.Permit(c, r); err != nil {
		return err
	}

	if time.Since(r.Time) < slowAdmission {
		return nil
	}
	if err := a.Readmit(c, r, route); err != nil {
		return err
	}
	return a.CheckFence(c, r) // the lease may have expired while Readmit waited for the issuer's keys
}

// checkOrigin returns an error unless a preflight comes from an allowed origin.
func checkOrigin(c *fasthttp.RequestCtx, r *request.Record, cors *policy.CORS) error {
	r.TrafficInfo.IsExpectedRefusal = true // this refusal doesn't mean that a customer's key has stopped working
	origin := string(c.Request.Header.Peek(fasthttp.HeaderOrigin))
	if cors.Allows(origin) {
		return nil
	}

	// This text is logged as the audit reason, which tells the operator which origin to add, and where.
	return request.Forbidden(fmt.Sprintf("The origin %q isn't allowed to make cross-origin requests to this path. "+
		"If you need access, ask the API provider to add the origin to the route's 'cors' setting.",
		humanize.Truncate(mask.Tokens(origin), request.MaxAuditedName)))
}

// opensStream reports whether the request asks for a WebSocket or an event stream.
func opensStream(c *fasthttp.RequestCtx, r *request.Record) bool {
	wantsWebSocket := r.Has.Upgrade && browser.WantsWebSocket(&c.Request.Header)
	return wantsWebSocket || browser.WantsEventStream(&c.Request.Header)
}

// Permit counts an API request and checks its fence, if any. Call Identify first.
func (a *Admission) Permit(c *fasthttp.RequestCtx, r *request.Record) error {
	if r.Has.Fence {
		return a.CheckFence(c, r)
	}
	return a.applyLimits(c, r, &r.Caller, nil)
}

// AdmitPreflight checks the origin and client IP of a preflight that the gateway answers itself.
func (a *Admission) AdmitPreflight(c *fasthttp.RequestCtx, r *request.Record, table *routing.Table, answering *routing.Route) error {
	header := &c.Request.Header
	asked := utils.UnsafeString(header.Peek(fiber.HeaderAccessControlRequestMethod))
	fields := answering.Effective
	fields.AllowedIPs = table.PreflightIPs(asked, describe.Path(header))
	return a.Admit(c, r, fields)
}
