package apicall

import (
	"net/http"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// preflightSeconds is how long a browser may cache a preflight response.
const preflightSeconds = "600"

// PreflightRoute returns the route for a preflight that the gateway answers itself, or nil for any other request.
//
// It returns a route even if the path can't be forwarded. The preflight has to succeed for the web page to send its
// real request and see the error.
func PreflightRoute(r *request.Record, header *fasthttp.RequestHeader, table *routing.Table) *routing.Route {
	kind := preflight.KindOf(header, r.Has.Fence)
	if kind == preflight.None { // skip the route lookup for most requests
		return nil
	}
	if plain := table.Covering(describe.Path(header)); kind.ActionOn(&plain.Effective) == preflight.Answer {
		return plain
	}
	return nil
}

// IsUnverified reports whether the request was admitted without the credential or method that its route requires. This
// happens only for CORS preflights. Anyone can send one, and many servers treat OPTIONS like GET, so the response may
// contain protected data that must be stripped.
func IsUnverified(r *request.Record, route *routing.Route) bool {
	lacksCredential := route.NeedsCredential() && r.Caller.Kind == ""
	lacksMethod := route.HasMethod() && r.Method == fiber.MethodOptions
	return lacksCredential || lacksMethod
}

// AnswerPreflight responds to an admitted preflight, allowing the requested method and headers.
func AnswerPreflight(c *fasthttp.RequestCtx, cors *policy.CORS) {
	from, to := &c.Request.Header, &c.Response.Header
	to.SetStatusCode(http.StatusNoContent)
	allowOrigin(to, cors, AllowedOrigin(from, cors))

	to.SetBytesV(fiber.HeaderAccessControlAllowMethods, from.Peek(fiber.HeaderAccessControlRequestMethod))
	if names := clientconn.JoinHeader(from, fiber.HeaderAccessControlRequestHeaders); names != "" {
		to.Set(fiber.HeaderAccessControlAllowHeaders, names)
	}
	to.Set(fiber.HeaderAccessControlMaxAge, preflightSeconds)
	to.Set(fiber.HeaderVary, "Origin, Access-Control-Request-Method, Access-Control-Request-Headers")
}

// AllowedOrigin returns the Access-Control-Allow-Origin value for a request, or "" to omit the header. cors may be nil.
func AllowedOrigin(header *fasthttp.RequestHeader, cors *policy.CORS) string {
	switch {
	case cors == nil:
		return ""
	case cors.AllowsAll():
		return "*"
	}

	if origin := string(header.Peek(fiber.HeaderOrigin)); cors.Allows(origin) {
		return origin
	}
	return ""
}

func allowOrigin(to *fasthttp.ResponseHeader, cors *policy.CORS, origin string) {
	to.SetCanonical([]byte(fiber.HeaderAccessControlAllowOrigin), []byte(origin))
	if cors.Credentials {
		to.SetCanonical([]byte(fiber.HeaderAccessControlAllowCredentials), []byte("true"))
	}
}

// SetCORSHeaders lets the origin from AllowedOrigin read the API's response. Call it after setting the other headers.
func SetCORSHeaders(to *fasthttp.ResponseHeader, cors *policy.CORS, origin string, status int) {
	if cors == nil {
		return
	}

	// Add Vary even if this request's origin isn't allowed. Otherwise a cache could serve this response, which has no
	// CORS headers, to an origin that is allowed.
	if !cors.AllowsAll() {
		AddVary(to, fiber.HeaderOrigin)
	}
	if origin == "" {
		return
	}

	// Browsers don't treat * as a wildcard for credentialed requests, so list the exposed headers by name. Omit the
	// list on a 304, where it would overwrite the cached response's longer list.
	switch {
	case !cors.Credentials:
		to.Set(fiber.HeaderAccessControlExposeHeaders, "*")
	case status != http.StatusNotModified:
		names := append(make([]byte, 0, 512), fiber.HeaderDate...) // fasthttp adds the Date header later
		for name := range to.All() {
			names = append(append(names, ", "...), name...)
		}
		to.SetCanonical([]byte(fiber.HeaderAccessControlExposeHeaders), names)
	}
	allowOrigin(to, cors, origin)
}

// IsCORS reports whether name is an Access-Control header.
func IsCORS(name []byte) bool {
	const prefix = "Access-Control-"
	return len(name) > len(prefix) && request.IsHeader(name[:len(prefix)], prefix)
}

// IsForPreflight reports whether a browser needs the named header in the response to a preflight.
func IsForPreflight(name []byte) bool {
	return IsCORS(name) || request.IsHeader(name, fiber.HeaderVary) || request.IsHeader(name, fiber.HeaderAllow)
}
