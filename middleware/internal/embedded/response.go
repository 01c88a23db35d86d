package embedded

import (
	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/quota/pricing"
	"github.com/project-locks/gateway/middleware/internal/apicall"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// isPriced reports whether the host's handlers served the request and it may cost something.
func (g *guardedRequest) isPriced() bool {
	wasServed := g.record.UpstreamTime > 0 && !g.isAborted && !g.isTimedOut
	return wasServed && g.price != nil && g.record.Caller.Project != uuid.Nil
}

// charge bills the host's response and releases the request's reservations.
func (g *guardedRequest) charge() {
	if !g.isPriced() {
		g.record.Charge(0)
		return
	}

	seen := pricing.Response{Status: g.request.Response.StatusCode(), IsHead: g.request.IsHead()}
	seen.Numbers = g.reportedCost(seen.Status)
	charge := g.price.ChargeFor(g.record, seen)
	if !g.record.Tally.IsPriced { // otherwise the gateway in front bills the response
		g.record.Stream.Estimate = charge.Estimated
	}
	g.record.Charge(charge.Credits)
}

// reportedCost returns the costs in the host's response. It can't read a streamed body.
func (g *guardedRequest) reportedCost(status int) (numbers pricing.Numbers) {
	response := &g.host.Response
	if g.price.IsInBody() && !response.IsBodyStream() && !g.request.IsHead() {
		body, _ := response.BodyUncompressed() // without a body, the charge is an estimate
		search := g.price.NewSearch()
		search.Add(body)
		g.price.CheckTerms(g.record, search, status)
		return search.Numbers
	}

	for name, value := range response.Header.All() { // the host may not normalize names
		if request.IsHeader(name, g.price.Header) {
			numbers.AddHeader(value)
		}
	}
	return numbers
}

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
