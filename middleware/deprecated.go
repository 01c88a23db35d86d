package middleware

import (
	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"
)

// CodeUncounted is the error code for a forwarded request that couldn't be counted.
//
// Deprecated: Use [CodeQuotaUnavailable].
const CodeUncounted = CodeQuotaUnavailable

// Headers that carry the caller's identity.
//
// Deprecated: Use the constants in package proxy.
const (
	HeaderProjectID = "X-Volcano-Project-Id"
	HeaderRole      = "X-Volcano-Role"
	HeaderKeyID     = "X-Volcano-Key-Id"
	HeaderUserID    = "X-Volcano-User-Id"
)

// Rate limit headers.
//
// Deprecated: Use string literals; the names are fixed by the protocol.
const (
	HeaderRateLimit     = "X-RateLimit-Limit"
	HeaderRateRemaining = "X-RateLimit-Remaining"
	HeaderRateReset     = "X-RateLimit-Reset"
)

// Refuse rejects methods that a lock endpoint doesn't support.
//
// Deprecated: Use [Locks.MethodNotAllowed].
func (l *Locks) Refuse(allow string) fiber.Handler { return l.MethodNotAllowed(allow) }

// Ambiguous returns an error for a request that another server may parse differently.
//
// Deprecated: [Admission.Enter] performs this check.
func Ambiguous(h *fasthttp.RequestHeader) error {
	_, err := inspect(h)
	return err
}

// EarlyBody makes the server call the handler for a large upload as soon as the headers arrive.
//
// Deprecated: [NewApp] sets this up.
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

// Handler wraps next so that each request is recorded and reported.
//
// Deprecated: [NewApp] sets this up.
func (o Observer) Handler(next fasthttp.RequestHandler) fasthttp.RequestHandler { return o.wrap(next) }

// WriteError is Fiber's ErrorHandler.
//
// Deprecated: [NewApp] sets this up.
func WriteError(c *fiber.Ctx, err error) error {
	if RecordOf(c.Context()) == nil {
		Observer{}.begin(c.Context())
	}
	return writeError(c, err)
}
