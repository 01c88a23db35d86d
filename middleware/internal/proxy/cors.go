package proxy

import (
	"slices"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// This file implements CORS for routes that set the cors field. On other routes, the API handles CORS; see preflight.go.

// preflightRoute returns the route for a preflight that the gateway answers itself, or nil for any other request.
func (rs *routes) preflightRoute(header *fasthttp.RequestHeader, r *request.Record) *route {
	if found := apicall.PreflightRoute(r, header, rs.table); found != nil {
		return &rs.all[found.Index]
	}
	return nil
}

// restrictErrorOrigins prevents a page from reading the gateway's error if the route's cors setting doesn't allow its
// origin.
func (r *route) restrictErrorOrigins(c *fasthttp.RequestCtx) {
	if cors := r.CORS.Value; cors != nil && apicall.AllowedOrigin(&c.Request.Header, cors) == "" {
		browser.RefuseOrigin(c)
	}
}

// dropOriginTrailers removes any trailers that would affect which origins may read an error response. Peek returns a
// trailer if the header of that name is missing. The request's upload must have stopped.
func dropOriginTrailers(req *fasthttp.RequestHeader) {
	if len(req.PeekTrailerKeys()) == 0 {
		return
	}

	missing := []string{fiber.HeaderOrigin, "Sec-Fetch-Site"}
	for sent := range req.All() { // omits trailers
		missing = slices.DeleteFunc(missing, func(name string) bool { return request.IsHeader(sent, name) })
	}
	for _, name := range missing {
		req.Del(name)
	}
}

// dropCORSHeaders removes the upstream's Access-Control headers if the gateway handles CORS for the route.
func (x *exchange) dropCORSHeaders(r *response) {
	if x.route.CORS.Value != nil {
		r.headers = slices.DeleteFunc(r.headers, func(h header) bool { return apicall.IsCORS(h.name) })
	}
}
