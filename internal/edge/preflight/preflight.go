// Package preflight decides whether a request is a CORS preflight, and what its route does with it.
//
// A browser sends a preflight without a credential, so a route that needs one has to make an exception. Anyone can
// send the same headers, so the exception is as narrow as it can be.
package preflight

import (
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/edge/browser"
)

// Kind says how far a request counts as a preflight.
type Kind int

const (
	// None is the kind of ordinary requests.
	None Kind = iota

	// Lookalike asks about a method, but has a fence, a body or no origin, so no browser has sent it. It's checked like
	// any request. Only the gateway's status counts it as a preflight, because the API may answer it as one.
	Lookalike

	// AnswerOnly is a preflight with a method override or an upgrade. The gateway can answer it, but must not forward it
	// unchecked, because the API might take it for another request.
	AnswerOnly

	// Forwardable is a preflight that the API can't mistake for another request.
	Forwardable
)

// KindOf returns the kind of a request. Don't call it during an upload, which may be adding trailers to the headers.
func KindOf(h *fasthttp.RequestHeader, hasFence bool) Kind {
	switch {
	case !h.IsOptions() || len(h.Peek(fasthttp.HeaderAccessControlRequestMethod)) == 0:
		return None
	case hasFence || browser.HasBody(h) || len(h.Peek(fasthttp.HeaderOrigin)) == 0:
		return Lookalike
	case browser.OverridesMethod(h) || browser.WantsWebSocket(h):
		return AnswerOnly
	}
	return Forwardable
}

// Action is what a route does with a request.
type Action int

// The actions of a route.
const (
	Check   Action = iota // check its credential and count it, like any request
	Answer                // check only its origin, and respond without the API
	Forward               // forward it without a credential, and count it for no project
)

// At returns what a route does with a request of this kind.
func (k Kind) At(route *policy.Route) Action {
	switch {
	case k == None || k == Lookalike:
		return Check
	case route.CORS.Value != nil: // also with auth: deny, so that a page gets to read its 403
		return Answer
	case k == Forwardable && route.Preflight == policy.PreflightForward && route.Auth != policy.AuthDeny:
		return Forward
	}
	return Check
}
