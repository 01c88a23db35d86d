package server

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"runtime/debug"
	"slices"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// NewApp returns the Fiber app for the public listener, with no routes. The app's router receives requests for /locks
// and its subpaths. If o.HasRegistry is set, the same goes for /registry. All other requests go straight to the forward
// function, or get a 404 if it is nil.
func NewApp(o Observer, forward func(*fasthttp.RequestCtx) error) *fiber.App {
	o.MaxHeader = cmp.Or(o.MaxHeader, protocol.MaxHeader)
	app := fiber.New(fiber.Config{
		// Paths are matched as sent; the lock key is decoded once, by decodeKey.
		CaseSensitive: true, StrictRouting: true, UnescapePath: false,
		// Bodies aren't read before the request is admitted.
		StreamRequestBody: true, BodyLimit: protocol.MaxBody, DisablePreParseMultipartForm: true,
		ReadBufferSize: o.MaxHeader,
		ReadTimeout:    clientconn.RequestTimeout, WriteTimeout: clientconn.RequestTimeout, IdleTimeout: clientconn.IdleTimeout,
		ErrorHandler: request.WriteError, DisableStartupMessage: true, DisableDefaultContentType: true,
	})

	server := app.Server()
	serve := AllowAnyMethod(app)
	if forward != nil {
		serve = o.forwardOthers(serve, forward)
	}
	server.Handler = o.freeUnreadBodies(o.trackConnection(o.wrap(o.RecoverPanic(serve))))

	server.ErrorHandler = func(c *fasthttp.RequestCtx, err error) {
		browser.AllowOriginOfMalformed(c) // this may have been a cross-origin request for the upstream
		o.refuseMalformed(c, err)
	}
	server.HeaderReceived = o.streamForwardedBodies
	server.LazyRequestTime = true // saves a clock read; the Record already holds the arrival time
	server.ConnState = clientconn.StateChanged
	server.ExpectHandler = o.refuseBeforeBody(server.Handler)
	return app
}

// trackConnection marks the connection as busy while a request is being handled. During shutdown, it tells the client
// not to reuse the connection.
func (o Observer) trackConnection(handle fasthttp.RequestHandler) fasthttp.RequestHandler {
	return func(c *fasthttp.RequestCtx) {
		if !clientconn.BeginRequest(c.Conn()) {
			_ = c.Conn().Close() // this idle connection is being evicted; close it before fasthttp sends an empty 200
			return
		}
		isChunked := c.Request.Header.ContentLength() == -1 // check now, because the handler may clear the headers
		if isChunked {
			clientconn.LimitTrailerReads(c.Conn(), o.MaxHeader)
		}

		handle(c)
		if c.Hijacked() {
			return
		}

		if clientconn.IsRetired(c.Conn()) {
			c.SetConnectionClose()
		}
		if c.Response.IsBodyStream() {
			return
		}

		if isChunked {
			discardRefusedBody(c)
		}
		clientconn.EndRequest(c.Conn())
	}
}

// RecoverPanic wraps serve so that a panic is logged and produces an error response.
func (o Observer) RecoverPanic(serve fasthttp.RequestHandler) fasthttp.RequestHandler {
	return func(c *fasthttp.RequestCtx) {
		defer func() {
			if value := recover(); value != nil {
				if !o.IsOwn(c.Request.Header.RequestURI()) {
					browser.AllowOrigin(c)
				}
				request.WriteErrorResponse(c, request.ToErrorResponse(fmt.Errorf("panic: %v\n%s", value, debug.Stack())))
			}
		}()
		serve(c)
	}
}

// forwardOthers returns a handler that calls serveOwn for the gateway's own endpoints and the forward function for
// everything else.
func (o Observer) forwardOthers(serveOwn fasthttp.RequestHandler, forward func(*fasthttp.RequestCtx) error) fasthttp.RequestHandler {
	return func(c *fasthttp.RequestCtx) {
		if o.IsOwn(c.Request.Header.RequestURI()) {
			serveOwn(c)
		} else if err := forward(c); err != nil {
			refuseForwarded(c, err)
		}
	}
}

// IsOwn reports whether the gateway serves a request itself.
func (o Observer) IsOwn(target []byte) bool {
	return request.IsForLocks(target) || (o.HasRegistry && request.IsAtOrBelow(target, request.RegistryPath))
}

// takesSmallBody reports whether a request is for one of the gateway's own endpoints that may have a body.
func (o Observer) takesSmallBody(target []byte) bool {
	return bytes.HasPrefix(target, []byte("/locks/")) || (o.HasRegistry && bytes.HasPrefix(target, []byte(request.RegistryPath+"/")))
}

// AllowAnyMethod rewrites methods unknown to Fiber as TRACE, so that they are routed and get a JSON error. The Record
// keeps the original method.
func AllowAnyMethod(app *fiber.App) fasthttp.RequestHandler {
	known := app.Config().RequestMethods
	handle := app.Server().Handler
	return func(c *fasthttp.RequestCtx) {
		if !slices.Contains(known, request.RecordOf(c).Method) {
			c.Request.Header.SetMethod(fiber.MethodTrace)
		}
		handle(c)
	}
}

// parseError maps a fasthttp parse error to a fixed message, because the original quotes the request.
func parseError(c *fasthttp.RequestCtx, err error, maxHeader int) error {
	network, failed := errors.AsType[*net.OpError](err)
	_, plainHTTP := errors.AsType[tls.RecordHeaderError](err)
	switch _, tooLarge := errors.AsType[*fasthttp.ErrSmallBuffer](err); {
	case plainHTTP:
		return request.Invalid("This port needs TLS: use 'https' instead of 'http' in the URL.")
	case clientconn.HasBareLF(c.Conn()):
		return request.ErrLine
	case tooLarge:
		return request.HeadersTooLarge(maxHeader)
	case errors.Is(err, fasthttp.ErrBodyTooLarge):
		return fiber.ErrRequestEntityTooLarge
	case failed && network.Timeout():
		return fiber.ErrRequestTimeout
	}
	return fiber.ErrBadRequest
}

// streamForwardedBodies configures how fasthttp reads a forwarded body. If the body is larger than SmallBody, fasthttp
// calls the handler as soon as the headers arrive. By default it would wait for the first 4 KiB of the body.
func (o Observer) streamForwardedBodies(header *fasthttp.RequestHeader) fasthttp.RequestConfig {
	switch {
	case o.takesSmallBody(header.RequestURI()):
		return fasthttp.RequestConfig{}
	case header.ContentLength() <= request.SmallBody:
		return fasthttp.RequestConfig{MaxRequestBodySize: request.SmallBody}
	}
	return fasthttp.RequestConfig{MaxRequestBodySize: 1} // the smallest possible limit; 0 would select the default
}

// refuseBeforeBody lets the handler refuse a request with Expect: 100-continue before the client sends the body. If the
// handler responds with 100 Continue instead, fasthttp sends that status and calls the handler again with the body.
func (o Observer) refuseBeforeBody(handle fasthttp.RequestHandler) func(*fasthttp.RequestCtx) int {
	return func(c *fasthttp.RequestCtx) int {
		if o.takesSmallBody(c.RequestURI()) { // small bodies are cheap enough to accept without a check
			return fiber.StatusContinue
		}

		handle(c)
		status := c.Response.StatusCode()
		if status == fiber.StatusContinue {
			c.SetStatusCode(fiber.StatusOK)
			// The client has been waiting for admission, so its time to send the body starts now. Sending 100 Continue
			// needs a new deadline too, because the TLS handshake deadline may have passed.
			_ = c.Conn().SetDeadline(time.Now().Add(clientconn.RequestTimeout)) // fails only on a closed connection
		}
		clientconn.SetUnread(c.Conn(), status != fiber.StatusContinue) // some clients send the body anyway, after a short wait
		return status
	}
}
