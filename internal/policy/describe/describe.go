// Package describe builds a [routing.Request] from a request's headers. New requests, waiting requests, streams and
// "gateway policy explain" all use it, so that they always agree on a request's route.
package describe

import (
	"strings"

	"github.com/gofiber/fiber/v2/utils"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/preflight"
	"github.com/project-locks/gateway/internal/policy/routing"
)

// Has records whether a request carries the X-Volcano-Fence and Upgrade headers, to avoid looking them up again.
type Has struct{ Fence, Upgrade bool }

// Request returns the request attributes that determine the route. The result shares memory with h.
//
// It's safe to call during an upload, which may be adding trailers to the parsed headers. For a request with a body, it
// reads only the raw headers.
func Request(h *fasthttp.RequestHeader, has Has) routing.Request {
	q := routing.Request{Method: utils.UnsafeString(h.Method()), Path: Path(h), Overrides: browser.OverridesMethod(h)}
	if HasDestination(q.Method) {
		q.Destinations = destinations(h)
	}
	if browser.HasBody(h) {
		return q
	}

	q.IsWebSocket = has.Upgrade && browser.WantsWebSocket(h)
	if preflight.KindOf(h, has.Fence) == preflight.Forwardable {
		q.PreflightFor = utils.UnsafeString(h.Peek(fasthttp.HeaderAccessControlRequestMethod))
	}
	return q
}

// HasDestination reports whether requests with this method write to the path in their Destination header.
func HasDestination(method string) bool {
	return len(method) == len("MOVE") && (strings.EqualFold(method, "MOVE") || strings.EqualFold(method, "COPY"))
}

// destinations returns the value of each raw Destination header, followed by a newline.
func destinations(h *fasthttp.RequestHeader) string {
	var values strings.Builder
	for line := range strings.Lines(string(h.RawHeaders())) {
		if name, value, _ := strings.Cut(line, ":"); strings.EqualFold(name, "Destination") {
			values.WriteString(strings.Trim(value, " \t\r\n") + "\n")
		}
	}
	return values.String()
}

// Path returns the request's path. The result shares memory with h and is valid only for the lifetime of the request.
func Path(h *fasthttp.RequestHeader) string {
	path, _, _ := strings.Cut(utils.UnsafeString(h.RequestURI()), "?")
	return path
}
