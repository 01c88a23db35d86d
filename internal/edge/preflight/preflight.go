// Package preflight determines whether a request is a CORS preflight and how its route handles it.
//
// Browsers send preflights without credentials, so authenticated routes must make an exception for them. Anyone can
// send the same headers, so the exception is kept as narrow as possible.
package preflight

import (
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// Kind classifies a request for preflight handling.
type Kind int

const (
	// None is an ordinary request.
	None Kind = iota

	// Lookalike resembles a preflight but can't be from a browser: it has an X-Volcano-Fence header or a body, or it
	// lacks an Origin header. It's authenticated like any other request. The gateway's status report still counts it as
	// a preflight, because the API may treat it as one.
	Lookalike

	// AnswerOnly is a preflight with a method override, an upgrade or a Connection header that removes its CORS headers.
	// The gateway can answer it but must not forward it unchecked, because the API might mistake it for another request.
	AnswerOnly

	// Forwardable is a preflight that the API can't mistake for another request.
	Forwardable
)

// KindOf classifies a request. Don't call it during an upload, which may be adding trailers to the headers.
func KindOf(h *fasthttp.RequestHeader, hasFence bool) Kind {
	switch {
	case !h.IsOptions() || len(h.Peek(fasthttp.HeaderAccessControlRequestMethod)) == 0:
		return None
	case hasFence || browser.HasBody(h) || len(h.Peek(fasthttp.HeaderOrigin)) == 0:
		return Lookalike
	case browser.OverridesMethod(h) || browser.WantsWebSocket(h) || losesCORSHeaders(h):
		return AnswerOnly
	}
	return Forwardable
}

// losesCORSHeaders reports whether the Connection header lists a header that identifies a preflight. The proxy drops
// listed headers, so the API's CORS middleware would pass the request on to its handler.
func losesCORSHeaders(h *fasthttp.RequestHeader) bool {
	named := clientconn.NamedInConnection(h)
	return named["origin"] || named["accesscontrolrequestmethod"]
}

// Action is what a route does with a request.
type Action int

// The possible actions.
const (
	Check   Action = iota // authenticate and count it like any other request
	Answer                // check only its origin and respond without calling the API
	Forward               // forward it without authenticating it or counting it against a project
)

// ActionOn returns the action that route takes for a request of this kind.
func (k Kind) ActionOn(route *policy.Route) Action {
	switch {
	case k == None || k == Lookalike:
		return Check
	case route.CORS.Value != nil: // even with "auth: deny", so that the page can send the actual request and read the 403
		return Answer
	case k == Forwardable && route.Preflight == policy.PreflightForward && route.Auth != policy.AuthDeny:
		return Forward
	}
	return Check
}
