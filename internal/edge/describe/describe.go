// Package describe reads from a request's head what package routing needs to know. New requests, waiting ones, streams
// and gateway policy explain all use it, so that they get the same route.
package describe

import (
	"strings"

	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/edge/routing"
)

// Has says which of two rare headers a request has, which saves a search for them.
type Has struct{ Fence, Upgrade bool }

// Request returns what decides the route of a request. The result shares the request's memory. It's safe to call during
// an upload, because for a request with a body, it reads the headers only as they were sent.
func Request(h *fasthttp.RequestHeader, has Has) routing.Request {
	q := routing.Request{Method: utils.UnsafeString(h.Method()), Path: Path(h), Overrides: browser.OverridesMethod(h)}
	if browser.HasBody(h) {
		return q
	}

	q.IsWebSocket = has.Upgrade && browser.WantsWebSocket(h)
	if preflight.KindOf(h, has.Fence) == preflight.Forwardable {
		q.PreflightFor = utils.UnsafeString(h.Peek(fasthttp.HeaderAccessControlRequestMethod))
	}
	return q
}

// Path returns the request's path. That shares the request's memory, so it's valid only as long as the request is.
func Path(h *fasthttp.RequestHeader) string {
	path, _, _ := strings.Cut(utils.UnsafeString(h.RequestURI()), "?")
	return path
}
