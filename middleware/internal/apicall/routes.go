package apicall

import (
	"errors"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/describe"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// ErrNotAPath refuses a request whose target doesn't begin with a slash.
var ErrNotAPath = request.Invalid("The request target must be a path: this is not a forward proxy.")

// These errors refuse a request that the API might handle under a different route.
var (
	ErrAmbiguousPath = request.Invalid("The request path is ambiguous, because servers can interpret it in different ways. " +
		"Check its spelling and capitalization, and avoid percent-encoding, dot segments and double slashes.")
	ErrOtherRoute = request.Invalid("This resource must be requested through a different path, which has stricter rules. " +
		"Check the API's documentation for the correct path.")
	errDestination = request.Invalid("The Destination header is ambiguous, or names a path that has stricter rules than the request's own. " +
		"Send one full URL or path, or upload the resource to that path instead.")

	ErrStricterPath = request.Invalid("The request path could be mistaken for another path that has stricter rules. " +
		"Check its spelling and capitalization, and avoid percent-encoding, semicolons, dot segments and suffixes like .json.")
	errStricterMethod = request.Invalid("This request could be mistaken for one with a different HTTP method that has stricter rules. " +
		"Send the actual method in uppercase, don't use a method override, and check the path's spelling.")
	errStricterUpgrade = request.Invalid("WebSockets aren't allowed on this path, because they would bypass its rules for GET requests. " +
		"Contact the API provider if you need WebSocket access.")
)

// Describe returns the request attributes used for routing. The result aliases the request's memory.
func Describe(r *request.Record, header *fasthttp.RequestHeader, table *routing.Table) routing.Request {
	if !table.HasPatterns() && !describe.HasDestination(r.Method) { // only the path matters, so don't search the headers
		return routing.Request{Method: r.Method, Path: describe.Path(header)}
	}
	return describe.Request(header, describe.Has{Fence: r.Has.Fence, Upgrade: r.Has.Upgrade})
}

// PathError converts a routing error into the error returned to the client.
func PathError(err error) error {
	switch stricter, isStricter := errors.AsType[*routing.StricterRouteError](err); {
	case isStricter && stricter.ByMethod:
		return errStricterMethod
	case isStricter && stricter.ByUpgrade:
		return errStricterUpgrade
	case isStricter:
		return ErrStricterPath
	case errors.Is(err, routing.ErrAmbiguous):
		return ErrAmbiguousPath
	case errors.Is(err, routing.ErrOtherRoute):
		return ErrOtherRoute
	case errors.Is(err, routing.ErrDestination):
		return errDestination
	}
	return fiber.ErrNotFound
}

// Challenge adds a WWW-Authenticate header with the route's key_scheme when the gateway responds with 401. Some clients
// send their API key only after such a challenge.
//
// The challenge gets its own header line, ahead of the Bearer challenge. Many clients read only the first line, or only
// one scheme per line.
func Challenge(c *fasthttp.RequestCtx, r *policy.Route, err error) {
	if r.KeyScheme == "" || r.KeyScheme == policy.KeySchemeNone || r.Auth == configs.ProxyAuthOff {
		return
	}

	if errorResponse, ok := errors.AsType[*request.ErrorResponse](err); ok && errorResponse.Status == fiber.StatusUnauthorized {
		c.Response.Header.Add(fiber.HeaderWWWAuthenticate, r.KeyScheme+` realm="api"`)
	}
}
