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

func (g *guardedRequest) wasServed() bool {
	return g.record.UpstreamTime > 0 && !g.isAborted && !g.isTimedOut
}

// isPriced reports whether the host's handlers served the request and it may cost something.
func (g *guardedRequest) isPriced() bool {
	return g.wasServed() && g.price != nil && g.record.Caller.Project != uuid.Nil
}

// charge bills the host's response and releases the request's reservations.
func (g *guardedRequest) charge() {
	r, cost, front := g.record, g.cost(), g.pricedInFront()
	if front == nil || !front.PaysFor(cost.Credits) {
		r.Stream.Estimate = cost.Estimated
		r.Charge(cost.Credits)
		return
	}

	// The gateway in front bills the response, but the app's own limits must count it too.
	if fixed := front.FixedCost(); fixed > 0 && g.wasServed() {
		cost = pricing.Price{Cost: fixed}.Charge(pricing.Response{Status: g.request.Response.StatusCode()})
	}
	r.Account.CreditsElsewhere = cost.Credits
	r.Charge(0)
}

// cost returns what the host's response costs at the app's price. The result doesn't change after the first call,
// because a receipt may have told a gateway about it.
func (g *guardedRequest) cost() pricing.Charge {
	if g.isPriced() && !g.isCostKnown {
		seen := pricing.Response{Status: g.request.Response.StatusCode(), IsHead: g.request.IsHead()}
		seen.Numbers = g.reportedCost(seen.Status)
		g.knownCost = g.price.ChargeFor(g.record, seen)
		g.isCostKnown = true
	}
	return g.knownCost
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
