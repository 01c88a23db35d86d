package middleware

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/clientconn"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/text/ellipsis"
	"github.com/project-locks/gateway/ratelimit"
)

var errSuspendedStream = Forbidden("This project is suspended, so it can't open WebSockets or event streams; " +
	"only the gateway's operator can change that.")

// Admit decides whether a request may reach the API: it checks the address, the caller, the body's declared size and the
// fence, and counts the request. The proxy and the embedded guard both call it, after Enter. route.Auth must be set.
//
// If the route forwards CORS preflights, a preflight passes without a credential, and counts for no project. On a route
// with cors, only its origin is checked, and it has to be answered instead of forwarded.
func (a *Admission) Admit(c *fasthttp.RequestCtx, r *Record, route policy.Route) error {
	r.ballot.isExempt = route.NoAlarm
	if err := a.PermitIP(c, r, &route); err != nil {
		return err
	}

	perAddress := addressLimit{route: route.IPRequestsPerMinute.From, perMinute: route.IPRequestsPerMinute.Value}

	switch preflight.KindOf(&c.Request.Header, r.Has.Fence).At(&route) {
	case preflight.Answer:
		return checkOrigin(c, r, route.CORS.Value)
	case preflight.Forward:
		return a.countPreflight(c, r, perAddress)
	case preflight.Check:
	}

	if err := a.Identify(c, r, route); err != nil {
		return err
	}
	if r.Caller.Policy.Suspended && opensStream(c, r) { // Recheck would end a suspended project's stream at once
		return errSuspendedStream
	}
	if err := PermitBody(int64(c.Request.Header.ContentLength()), &route); err != nil {
		return err
	}

	if isStranger := r.Caller.Kind == "" || r.Caller.Kind == auth.Anon; isStranger {
		r.addressLimit = perAddress
	}
	return a.Permit(c, r)
}

// checkOrigin returns an error unless a preflight comes from an allowed origin.
func checkOrigin(c *fasthttp.RequestCtx, r *Record, cors *policy.CORS) error {
	r.ballot.isExcused = true // a refusal says nothing about the key in its query
	origin := string(c.Request.Header.Peek(fasthttp.HeaderOrigin))
	if cors.Allows(origin) {
		return nil
	}

	// The text becomes the reason in the audit log, where the operator can find what to list.
	return Forbidden(fmt.Sprintf("This page's origin isn't among the origins in the route's cors; only the gateway's operator can change that. "+
		"The origin is %q.", ellipsis.Cut(mask.Tokens(origin), maxAuditedName)))
}

// opensStream reports whether the request asks for a WebSocket or an event stream.
func opensStream(c *fasthttp.RequestCtx, r *Record) bool {
	wantsWebSocket := r.Has.Upgrade && browser.WantsWebSocket(&c.Request.Header)
	return wantsWebSocket || browser.WantsEventStream(&c.Request.Header)
}

// Permit checks the fence of a request to the API, if it has one, and counts the request. Call Identify first.
func (a *Admission) Permit(c *fasthttp.RequestCtx, r *Record) error {
	if r.Has.Fence {
		return a.CheckFence(c, r)
	}

	check := quotaCheck{admission: a, request: c, record: r, caller: &r.Caller}
	return check.forward(check.countRequest)
}

// countRequest counts the request if the project's policy limits forwarded requests. While the store that counts them is
// unavailable, requests pass uncounted, unless the policy says otherwise: the API behind the gateway
// matters more than its quota.
func (k *quotaCheck) countRequest() error {
	a, r := k.admission, k.record
	charge := k.charge()
	isUnlimited := !charge.HasWindows() && !r.routeLimit.exists() && charge.Totals == nil
	if charge.Project == uuid.Nil || isUnlimited {
		return nil
	}

	_, err := k.countForwarded(charge, onlyCount)
	problem, failed := errors.AsType[*Problem](err)
	if !failed || problem.Code != CodeUnavailable {
		return err
	}

	// The store is unavailable, so the project's policy decides whether the request passes.
	if k.caller.Policy.WhenUnavailable == policy.Refuse {
		r.ballot.lacksRateLimitStore = a.RateLimitStore != nil
		return &Problem{
			Status: http.StatusServiceUnavailable, Code: CodeQuotaUnavailable, Cause: problem.Cause,
			Text: "The project's quota is unavailable; the request was not forwarded. Try again.",
		}
	}
	k.isUncounted = true
	return nil
}

// charge returns the charge for a request to the API. Call it after checkBalance.
func (k *quotaCheck) charge() ratelimit.Charge {
	charge := k.baseCharge()
	charge.Limits = k.listLimits()
	if k.admission.KeepsTotals {
		charge.Totals = k.allowances.totals()
	}
	return charge
}

// baseCharge returns the charge without its lists. It names a caller only if that has a limit, which service keys don't.
func (k *quotaCheck) baseCharge() ratelimit.Charge {
	caller := k.caller
	charge := ratelimit.Charge{Project: caller.Project, Counter: ratelimit.Requests, Limit: caller.Policy.RequestsPerMinute}
	if caller.Kind == auth.ServiceRole {
		return charge
	}

	charge.CallerLimit = caller.Policy.CallerRequestsPerMinute
	if !k.record.unbilled {
		charge.CallerDayLimit = caller.Policy.CallerRequestsPerDay
	}
	if charge.LimitsCaller() || k.record.windows.limitCaller() {
		// The hash has a fixed size, and keeps user ids out of the store.
		hash := sha256.Sum256([]byte(k.admission.callerName(k.request, caller)))
		charge.Caller = uuid.UUID(hash[:16])
	}
	return charge
}

// callerName returns a text that tells the callers of a project apart. All visitors share an anon key, so they are
// named by their address, not by the key's subject.
func (a *Admission) callerName(c *fasthttp.RequestCtx, caller *Caller) string {
	if caller.Kind == auth.Anon || caller.UserID == "" {
		return "address " + clientconn.Client(clientconn.Address(c, a.Trusted)).String()
	}
	return "user " + caller.Issuer + "\n" + caller.UserID // two issuers may use the same id
}
