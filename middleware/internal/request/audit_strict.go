package request

import (
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota"
)

// With GATEWAY_AUDIT_STRICT, a request is logged twice if it can reach the API, acquire a lock or force-release one.
// The "first line" is written before the request takes effect, and the regular line follows with the result. The
// request blocks until the first line is written, so its id is in the log even after a crash.
//
// Renewals, releases and reads never block on the log. They don't give a lock a new owner, and refusing them could cost
// a worker its lock.
//
// Clients with an anon key or no credential get no first line. Otherwise anyone could fill the disk and cause an outage
// for all customers.

// codeAuditUnavailable is the error code for a forwarded request whose first audit line couldn't be written. The lock
// endpoints use CodeUnavailable for every 503.
const codeAuditUnavailable = "audit_unavailable"

// longLogWait is how long writing the first audit line may take before the caller must be rechecked.
const longLogWait = MaxFenceAge

var (
	errForwardUnaudited = &ErrorResponse{
		Status: fasthttp.StatusServiceUnavailable, Code: codeAuditUnavailable, Outcome: "not_applied",
		Text: "The gateway can't write its audit log, so the request was not forwarded. Try again.",
	}
	errOperationUnaudited = &ErrorResponse{
		Status: fasthttp.StatusServiceUnavailable, Code: protocol.CodeUnavailable, Outcome: "not_applied",
		Text: "The gateway can't write its audit log, so the operation was not applied. Try again.",
	}
)

// firstLine holds the state of the audit line that strict mode writes before a request takes effect.
type firstLine struct {
	audit *Audit // nil unless a write was attempted
	path  string // request path, as logged
}

// WriteFirstLine logs an admitted API request before it is forwarded, if GATEWAY_AUDIT_STRICT requires it. On error,
// the request must not be forwarded. If waitedLong is true, the request's caller must be rechecked.
func (r *Record) WriteFirstLine(c *fasthttp.RequestCtx) (waitedLong bool, err error) {
	if r.StrictAudit == nil || !r.isCustomer() {
		return false, nil
	}
	return r.StrictAudit.WriteFirstLine(c, r)
}

// isCustomer reports whether an API request has a verified credential other than the anon key. On a route with
// auth: off, the credential is verified only if the request has a fence.
func (r *Record) isCustomer() bool {
	if r.Caller.Kind == "" {
		return r.Has.Fence && r.HasKnownKey()
	}
	return r.Caller.Kind != auth.Anon
}

// WriteFirstLine is like [Record.WriteFirstLine], but works for any operation.
func (a *Audit) WriteFirstLine(c *fasthttp.RequestCtx, r *Record) (waitedLong bool, err error) {
	if !a.Strict {
		return false, nil
	}

	r.Client = a.Client(c)
	r.Gateway = a.Gateway
	e := audit.Event{Time: r.Time, Begins: r.Operation, LockKey: r.LockKey, Owner: r.Owner}
	if r.Operation == audit.Forward || r.Operation == audit.Registry {
		e.Method = r.Method
		e.Path = PathOf(c.Request.Header.RequestURI())
	}
	r.addCommonFields(&e)
	r.firstLine = firstLine{audit: a, path: e.Path}

	began := time.Since(r.Time)
	if a.log.Begin(e) != nil { // the log reports its own error, once
		return false, r.refuseUnaudited(c)
	}
	return time.Since(r.Time)-began >= longLogWait, nil
}

func (r *Record) refuseUnaudited(c *fasthttp.RequestCtx) error {
	if r.Operation == audit.Forward {
		// Close the connection, so that a client behind a TCP load balancer reconnects and can reach another gateway.
		// Don't do this for lock requests. Their connections also carry renewals, which still work, and reconnecting
		// would fail if the balancer has no healthy gateway left.
		c.SetConnectionClose()
		return errForwardUnaudited
	}

	r.Reason = eventcode.NoFirstLine // the error code alone would suggest a store failure
	r.Account = quota.Account{}      // unlike other lock requests, this one doesn't count as usage
	return errOperationUnaudited
}

// TriedFirstLine reports whether the gateway tried to write the request's first audit line. If so, the result must be
// logged too, even during a flood.
func (r *Record) TriedFirstLine() bool { return r.firstLine.audit != nil }

// endWithoutBody logs the result of a request whose body never arrived after 100 Continue. Strict mode has already
// logged the request's start, so a missing result would look like a crash. The request headers can't be used here,
// because fasthttp has discarded them.
func (r *Record) endWithoutBody() {
	r.Status = fasthttp.StatusBadRequest
	r.Duration = time.Since(r.Time)
	r.SetErrorResponse(Invalid("The request body was incomplete."))

	a := r.firstLine.audit
	a.log.AddTo(auditlog.LogOnly, a.forwardedEvent(r, r.firstLine.path))
}
