package middleware

import (
	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
)

// CodeUncounted is the code of a forwarded request that couldn't be counted.
//
// Deprecated: Use [CodeQuotaUnavailable].
const CodeUncounted = CodeQuotaUnavailable

// Headers with the caller's identity.
//
// Deprecated: Use those of package proxy.
const (
	HeaderProjectID = "X-Volcano-Project-Id"
	HeaderRole      = "X-Volcano-Role"
	HeaderKeyID     = "X-Volcano-Key-Id"
	HeaderUserID    = "X-Volcano-User-Id"
)

// Headers with the quota.
//
// Deprecated: Spell them out: the protocol fixes their names.
const (
	HeaderRateLimit     = "X-RateLimit-Limit"
	HeaderRateRemaining = "X-RateLimit-Remaining"
	HeaderRateReset     = "X-RateLimit-Reset"
)

// Refuse responds to a method that a lock endpoint doesn't have.
//
// Deprecated: Use [Locks.MethodNotAllowed].
func (l *Locks) Refuse(allow string) fiber.Handler { return l.MethodNotAllowed(allow) }

// Ambiguous returns an error for a request that another server may parse differently.
//
// Deprecated: [Admission.Enter] checks that.
func Ambiguous(h *fasthttp.RequestHeader) error {
	_, err := inspect(h)
	return err
}

// EarlyBody makes the server hand over a large upload as soon as its headers have arrived.
//
// Deprecated: [NewApp] sets that up.
func EarlyBody(h *fasthttp.RequestHeader) fasthttp.RequestConfig {
	return Observer{}.streamForwardedBodies(h)
}

// Lean drops the buffers of an unusually large request after next has handled it.
//
// Deprecated: Use [DropLargeBuffers].
func Lean(next fasthttp.RequestHandler) fasthttp.RequestHandler {
	return func(c *fasthttp.RequestCtx) {
		next(c)
		DropLargeBuffers(c)
	}
}

// Handler observes the requests that next handles.
//
// Deprecated: [NewApp] sets that up.
func (o Observer) Handler(next fasthttp.RequestHandler) fasthttp.RequestHandler { return o.wrap(next) }

// WriteError is Fiber's ErrorHandler.
//
// Deprecated: [NewApp] sets that up.
func WriteError(c *fiber.Ctx, err error) error {
	if RecordOf(c.Context()) == nil {
		Observer{}.begin(c.Context())
	}
	return writeError(c, err)
}
