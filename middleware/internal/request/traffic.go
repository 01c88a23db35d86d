package request

import (
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/telemetry"
)

// TrafficInfo holds the additional request details that the traffic package needs.
type TrafficInfo struct {
	monitor *traffic.Monitor // nil outside a gateway or once the request has been reported

	project           uuid.UUID // the credential's project, if it was verified
	IsExpectedRefusal bool      // true if a refusal is no cause for alarm, because it's intentional or anyone could trigger it
	isPreflight       bool
	IsAlarmOff        bool   // true if the route has alarm: false
	errorText         string // text of the gateway's own error

	LacksRateLimitStore bool // true if the error is due to the rate limit store
	LacksPlan           bool // true if the error is due to a plan that the policy doesn't define
	lacksStreamSlot     bool // true if the error is due to GATEWAY_UPSTREAM_MAX_WEBSOCKETS
	lacksConnection     bool // true if the error is due to a connection limit
	isByHook            bool // true if a hook ended the request
	IsByFindCredential  bool // true if the FindCredential hook ended the request
}

// Attach links the Record to its gateway. It reads the headers now, because a later read could race with an upload
// adding trailers.
func (r *Record) Attach(a Admitter, header *fasthttp.RequestHeader, has Headers) {
	r.admitter = a
	if a != nil {
		r.TrafficInfo.monitor = a.TrafficMonitor()
	}
	r.TrafficInfo.isPreflight = preflight.KindOf(header, has.Fence) != preflight.None
}

// SetCaller records the owner of a valid credential.
func (info *TrafficInfo) SetCaller(caller *Caller, revoked bool) {
	if caller.Kind == auth.Platform { // platform tokens are anonymous, even if they specify a project
		return
	}

	// The anon key is public, so anyone could raise the customers_refused alarm by sending it to a path that refuses
	// it. Such refusals are therefore ignored. The exception is a project that is missing from the policy, which only
	// the operator can cause.
	project := &caller.Policy
	isPublic := caller.Kind == auth.Anon && !project.Denied

	info.project = caller.Project
	info.IsExpectedRefusal = revoked || project.Suspended || project.Removed || isPublic
}

// NoteClientLeft tells the gateway's traffic monitor that the client of a forwarded request has disconnected. It
// doesn't wait for the handler to finish, and the monitor never sees the request's eventual outcome.
//
// Once the request is admitted, NoteClientLeft may be called from another goroutine. The caller must then use a mutex
// to ensure that the call completes before the handler returns.
func (r *Record) NoteClientLeft() {
	r.recordTraffic(nil, traffic.Cause{Status: eventcode.StatusClientLeft, Text: "The client disconnected."}, "client_left")
}

// RecordForStatus reports a finished request to the traffic monitor, which feeds the gateway's status.
func (r *Record) RecordForStatus(c *fasthttp.RequestCtx) {
	// Skip requests that don't reflect the service customers are getting: registry calls, refusals during shutdown, and
	// 503s that anyone can trigger (an unverified credential or too many uploads).
	anyoneCanCause := r.unverified != nil || r.Code == eventcode.TooManyUploads
	if r.Operation != audit.Registry && !anyoneCanCause && r.Code != eventcode.ShuttingDown {
		info := &r.TrafficInfo
		response := traffic.Cause{
			Status: r.Status, Text: info.errorText, ByHook: info.isByHook, LacksConnection: info.lacksConnection, LacksPlan: info.LacksPlan,
			LacksRateLimitStore: info.LacksRateLimitStore, LacksStreamSlot: info.lacksStreamSlot, LacksAuditLog: r.Code == codeAuditUnavailable,
		}
		r.recordTraffic(&c.Request.Header, response, r.Code)
	}
}

// recordTraffic reports the request to the traffic monitor, at most once. code is empty unless the response is the
// gateway's own error.
func (r *Record) recordTraffic(header *fasthttp.RequestHeader, response traffic.Cause, code string) {
	info := &r.TrafficInfo
	monitor := info.monitor
	if isNotedInFront := r.IsGuarded && !r.Stamp.IsEmpty(); monitor == nil || isNotedInFront {
		return
	}
	info.monitor = nil

	request := traffic.Request{
		Project: info.project, IsPublic: r.hasAnonKey(), Route: r.Route, Cause: response,
		HidesCustomer: info.isPreflight || info.IsByFindCredential,
		IsErrorStatus: response.Status >= fasthttp.StatusBadRequest,
	}
	if r.IsGuarded {
		request.Route = traffic.Guarded
	}
	if r.Operation == telemetry.Forward {
		request.ForRoute = r.outcomeForRoute(response.Status, code)
	}

	// Treat a hook's 401 or 403 as if the API had sent it. Only the hook's author knows whether such refusals are
	// normal, and this lets them silence the alarm by setting "alarm: false" on the route.
	isOwnRefusal := code == protocol.CodeUnauthorized || code == protocol.CodeForbidden || code == protocol.CodeNotFound
	isAPIsRefusal := !info.IsAlarmOff && (response.Status == fasthttp.StatusUnauthorized || response.Status == fasthttp.StatusForbidden)
	switch {
	case !isOwnRefusal && isLimit(response.Status, code):
		return
	case !isOwnRefusal && !isAPIsRefusal:
		request.ForAdmission = traffic.Good
	case !info.IsExpectedRefusal:
		request.ForAdmission = traffic.Doubtful
	}

	switch isVerified := info.project != uuid.Nil; {
	case isVerified && !isOwnRefusal:
		request.Credential = r.SentCredential
	case !isVerified && isOwnRefusal && !info.IsExpectedRefusal:
		request.Project = r.findOwner(monitor, header)
	}

	if request.Project != uuid.Nil || request.ForRoute != traffic.Ignored {
		monitor.Note(&request)
	}
}

// isLimit reports whether the gateway refused a request because of the project's quotas or plan.
func isLimit(status int, code string) bool {
	switch status {
	case fasthttp.StatusTooManyRequests, fasthttp.StatusPaymentRequired:
		return code != ""
	case fasthttp.StatusForbidden:
		return code == protocol.CodeNotInPlan
	}
	return false
}

// outcomeForRoute classifies a response as evidence of the route's health.
func (r *Record) outcomeForRoute(status int, code string) traffic.Outcome {
	isFromAPI := code == ""
	disconnected := !isFromAPI && status == eventcode.StatusClientLeft

	var waited time.Duration
	if disconnected { // read the clock only when needed
		waited = time.Since(r.Time)
	}

	switch {
	case r.TrafficInfo.IsAlarmOff:
		return traffic.Ignored
	case r.TrafficInfo.isPreflight && status < fasthttp.StatusBadGateway: // frameworks serve preflights even if the app is broken
		return traffic.Ignored
	case eventcode.HasFailed(status, code, waited):
		return traffic.Failed
	case disconnected:
		return traffic.Doubtful
	case isFromAPI:
		return traffic.Good
	}
	return traffic.Ignored
}
