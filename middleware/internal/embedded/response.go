package embedded

import (
	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// stripPreflight leaves only what a browser needs in the response to a preflight; see Record.IsUnverified.
func (g *guardedRequest) stripPreflight(response *fasthttp.Response, status int) {
	response.SetStatusCode(status)
	response.ResetBody()
	dropHeaders(&response.Header, func(name []byte) bool {
		return !apicall.IsForPreflight(name) && len(g.request.Response.Header.PeekBytes(name)) == 0
	})
}

// finishForBrowsers adds the Vary and CORS headers to the host's response.
func (g *guardedRequest) finishForBrowsers(response *fasthttp.Response, status int) {
	route := g.rules.Of(g.route)
	apicall.VaryByCredential(g.record, &response.Header, &route)
	if !g.rules.IsGuardOnly {
		g.setCORSHeaders(response, g.route.CORS.Value, status)
	}
}

// setCORSHeaders replaces the host's CORS headers, unless cors is nil.
func (g *guardedRequest) setCORSHeaders(response *fasthttp.Response, cors *policy.CORS, status int) {
	if cors != nil {
		dropHeaders(&response.Header, apicall.IsCORS)
		apicall.SetCORSHeaders(&response.Header, cors, apicall.AllowedOrigin(&g.request.Request.Header, cors), status)
	}
}

func dropHeaders(header *fasthttp.ResponseHeader, isUnwanted func(name []byte) bool) {
	var names []string
	for name := range header.All() {
		if isUnwanted(name) && !request.IsHeader(name, fiber.HeaderConnection) {
			names = append(names, string(name))
		}
	}

	for _, name := range names {
		header.Del(name)
	}
}
