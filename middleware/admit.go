package middleware

import (
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/edge/browser"
)

var errSuspendedStream = Forbidden("This project is suspended in the policy file, so it can't open WebSockets or event streams; " +
	"only the gateway's operator can change that.")

// Admit decides whether a request may reach the API: it checks the caller and the fence, and counts the request.
// The proxy and a host's guard both call it, after Enter, with a route whose Auth is set.
//
// If the route forwards preflights, one passes without a caller, and isn't counted.
func (a *Admission) Admit(c *fasthttp.RequestCtx, r *Record, route policy.Route) error {
	takesPreflights := route.Preflight == policy.PreflightForward && route.Auth != policy.AuthDeny
	if takesPreflights && !r.Has.Fence && browser.IsPreflight(&c.Request.Header) { // browsers send it without the credential
		return nil
	}
	if err := a.Identify(c, r, route); err != nil {
		return err
	}
	if r.Caller.Policy.Suspended && opensStream(c, r) { // it would be ended at once
		return errSuspendedStream
	}
	return a.Permit(c, r)
}

// opensStream reports whether the request asks for a WebSocket or an event stream.
func opensStream(c *fasthttp.RequestCtx, r *Record) bool {
	wantsWebSocket := r.Has.Upgrade && browser.WantsWebSocket(&c.Request.Header)
	return wantsWebSocket || browser.WantsEventStream(&c.Request.Header)
}
