package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Observer creates a Record for each request and reports it to the audit log, metrics and tracing.
type Observer struct {
	Requests *telemetry.Requests // request metrics; nil turns them off
	Tracing  *telemetry.Tracing  // nil turns tracing off
	Audit    *request.Audit      // if nil, only lock requests are audited
	Logger   *slog.Logger        // nil means the default logger

	// Admission links the Observer to its gateway. If it is nil, requests don't affect the gateway's status.
	Admission request.Admitter

	MaxHeader int // limit for the request line and all headers, in bytes; 0 means [protocol.MaxHeader]

	IgnoreForwardedFor bool // true if the trusted proxies don't set X-Forwarded-For, so only a client can have sent it
	HasRegistry        bool // true if the gateway serves /registry itself instead of forwarding it
}

// DropUntrusted removes X-Forwarded-For if the trusted proxies don't set it. It must run before rate limiting, usage
// metering, the audit log or the proxy reads the header.
func (o Observer) DropUntrusted(c *fasthttp.RequestCtx) {
	if o.IgnoreForwardedFor {
		c.Request.Header.Del(fiber.HeaderXForwardedFor)
	}
}

// wrap returns a handler that records and reports each request served by next.
func (o Observer) wrap(next fasthttp.RequestHandler) fasthttp.RequestHandler {
	return func(c *fasthttp.RequestCtx) {
		r := request.RecordOf(c)
		if r == nil { // the record already exists on the second call after 100 Continue; see refuseBeforeBody
			r = o.Begin(c)
		}

		// Check for a chunked body now, because buffering it sets a Content-Length.
		mayHaveTrailers := c.Request.Header.ContentLength() == -1

		next(c)
		if c.Response.StatusCode() == fiber.StatusContinue { // not finished: the handler runs again with the body
			return
		}
		if mayHaveTrailers {
			dropTrailersAtEnd(c)
		}

		now := time.Now()
		o.End(c, r, now)
		o.addFixedHeaders(c)
		// Setting a write deadline makes fasthttp flush the response immediately. Otherwise fasthttp might wait for the
		// next request and send both responses together.
		_ = c.SetWriteDeadline(now.Add(clientconn.RequestTimeout)) // fails only on a closed connection

		// Streams and hijacked connections can be long-lived, so report them now.
		if c.Response.IsBodyStream() || c.Hijacked() {
			r.Report()
		} else {
			request.DropLargeBuffers(c)
		}
	}
}

// addFixedHeaders adds the policy's response_headers to a response that is otherwise complete.
func (o Observer) addFixedHeaders(c *fasthttp.RequestCtx) {
	if o.Admission != nil {
		headerrules.AddFixed(&c.Response.Header, o.Admission.CurrentPolicy())
	}
}

// refuseMalformed responds to a request that could not be parsed.
func (o Observer) refuseMalformed(c *fasthttp.RequestCtx, err error) {
	r := o.newRecord(c, request.Headers{RequestID: true}) // the request may have an id, so look for it
	request.WriteErrorResponse(c, request.ToErrorResponse(parseError(c, err, o.MaxHeader)))
	o.addFixedHeaders(c)

	_ = c.SetWriteDeadline(time.Now().Add(clientconn.RequestTimeout)) // replace the TLS handshake's deadline, which may have passed
	if stream := clientconn.StreamOf(c.Conn()); stream != nil {
		stream.DropBody()
	}

	// Unless the request timed out, the client may still be sending the rest of it.
	clientconn.SetUnread(c.Conn(), c.Response.StatusCode() != fiber.StatusRequestTimeout)

	// A client that sent plain HTTP to the TLS port can only read an unencrypted response.
	if plain, ok := errors.AsType[tls.RecordHeaderError](err); ok && plain.Conn != nil {
		c.SetConnectionClose()
		_, _ = c.Response.WriteTo(plain.Conn) // write to the raw connection to bypass TLS
	}

	r.Status = c.Response.StatusCode()
	if o.Audit != nil {
		o.Audit.WriteMalformed(c, r)
	}
	if o.Requests != nil {
		o.Requests.CountMalformed(r.Labels())
	}
	request.DropLargeBuffers(c)
}

// newRecord creates a request's Record and sets the headers common to all responses.
func (o Observer) newRecord(c *fasthttp.RequestCtx, has request.Headers) *request.Record {
	o.DropUntrusted(c)

	r := request.NewRecord(c)
	r.Time = time.Now()
	r.Method = method(c)
	r.Has = has
	r.Operation = telemetry.None
	r.Context = context.Background()
	r.Log = cmp.Or(o.Logger, slog.Default())
	r.SetRequestID(&c.Request.Header)

	request.SetHeader(c, protocol.HeaderRequestID, r.RequestID)
	return r
}

// Begin creates the Record and starts the span for a successfully parsed request.
func (o Observer) Begin(c *fasthttp.RequestCtx) *request.Record {
	has, framingErr := request.Inspect(&c.Request.Header)
	r := o.newRecord(c, has)
	r.FramingErr = framingErr
	r.Attach(o.Admission, &c.Request.Header, has)

	if o.Tracing != nil {
		r.Context, r.Span = o.Tracing.Request(request.TraceHeaders{RequestHeader: &c.Request.Header}, r.Method)
	}
	if o.Audit != nil && o.Audit.Strict {
		r.StrictAudit = o.Audit
	}
	if o.Audit != nil && c.Request.Header.ContentLength() == -1 { // -1 means a chunked body
		// Read the client's address from the headers now. Reading it when the audit event is written could race with a
		// chunked upload, which adds its trailers to the headers.
		o.Audit.Client(c)
	}
	return r
}

// End completes the Record and audits the request. It runs before the response is sent.
func (o Observer) End(c *fasthttp.RequestCtx, r *request.Record, now time.Time) {
	// Never tell a client that it holds a lease that may already have expired.
	if !r.LeaseEnd.IsZero() && !now.Before(r.LeaseEnd) {
		request.WriteErrorResponse(c, request.Unavailable(request.ErrLeaseEnded))
	}

	r.Status = c.Response.StatusCode()
	r.Duration = now.Sub(r.Time)
	r.Metrics = o.Requests
	r.AddUsage()
	r.RecordForStatus(c)
	if r.Span != nil {
		r.DescribeSpan(c)
	}

	if r.Operation == telemetry.Forward {
		r.Audit = o.Audit
	}
	if r.Audit != nil {
		r.Audit.Write(c, r)
	}
}

// method returns the request method. It doesn't allocate for standard methods.
func method(c *fasthttp.RequestCtx) string {
	sent := c.Method()
	for _, known := range fiber.DefaultMethods {
		if known == string(sent) {
			return known
		}
	}
	return string(sent)
}
