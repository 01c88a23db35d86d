package embedded

import (
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/pricing"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// end bills the request and arranges for it to be audited with the status that the host actually sends. The host's
// error handler and earlier middleware can still change the status, so the audit has to wait. It runs in the Close
// method of a user value, which fasthttp calls after sending the response.
//
// The audit runs immediately for a stream, which may never end. Nothing will close the user values after a timeout, or if
// no fasthttp server delivered the request; see reportWithoutServer.
func (g *guardedRequest) end() {
	g.isRunning = false
	g.returned = time.Now()
	if g.isPanicking { // earlier middleware may recover and respond
		g.finishHeaders(&g.host.Response, fiber.StatusInternalServerError)
		g.finishForBrowsers(&g.host.Response, fiber.StatusInternalServerError)
	}

	// Only now is it certain that no later checkpoint refuses the request.
	wasHandled := !g.called.IsZero() && (g.record.Code == "" || g.isAborted)
	if wasHandled {
		g.record.SetTimes(0, max(1, g.uploadTime+g.returned.Sub(g.called)))
		g.record.MarkSent()
	}

	if g.isUnbilled {
		g.first.Locks.Usage.EndBill()
	}
	if hasTimedOut(g.host) {
		g.recordTimeout()
	}
	if g.record.Has.Stamp {
		g.answerStamp(wasHandled)
	}

	willBeClosed := hasServer(g.host) && !g.isTimedOut
	if willBeClosed && g.isAnswered && outlivesHandler(g.host) {
		g.beginStream()
		return
	}

	// Release the reserved quota now, unless the price depends on a response that the error handler has yet to write.
	if !g.awaitsErrorHandler() {
		g.billCredits()
	}
	if !willBeClosed {
		g.reportWithoutServer()
		return
	}

	leftUnread := g.refusalLeftBodyUnread()
	g.closeAfterResponse(afterResponse{g})
	if leftUnread {
		closeAfterUnreadBody(g.host) // last, so that the audit doesn't wait for the client
	}
}

func (g *guardedRequest) awaitsErrorHandler() bool { return !g.isAnswered && g.isPriced() }

func (g *guardedRequest) report() {
	if g.awaitsErrorHandler() {
		g.billCredits()
	}
	g.audit()
	g.release()
}

func (g *guardedRequest) audit() {
	if g.refusedWith != 0 {
		g.request.SetStatusCode(g.refusedWith)
	}
	if !g.isTimedOut { // otherwise the response was never sent, and middleware may still be changing it
		g.record.ReadHostResponseID(&g.host.Response.Header)
	}
	g.first.Observer.End(g.request, g.record, g.returned)
}

// release closes the Record. Neither it nor the copy of the request may be used afterward.
func (g *guardedRequest) release() {
	g.own.release()
	g.uncount()
}

// afterResponse is a user value that guardedRequest.end stores in the host's request. After sending the response,
// fasthttp calls the value's Close method, which audits the request.
type afterResponse struct{ *guardedRequest }

// Close implements io.Closer.
func (a afterResponse) Close() error {
	if hasTimedOut(a.host) {
		a.recordTimeout()
	} else {
		a.request.SetStatusCode(a.host.Response.StatusCode())
	}
	a.report()
	return nil
}

func (g *guardedRequest) wasServed() bool {
	return g.record.UpstreamTime > 0 && !g.isAborted && !g.isTimedOut
}

// isPriced reports whether the host's handlers served the request and it may cost something.
func (g *guardedRequest) isPriced() bool {
	return g.wasServed() && g.price != nil && g.record.Caller.Project != uuid.Nil
}

// billCredits bills the host's response and releases the request's reservations.
func (g *guardedRequest) billCredits() {
	r, cost, front := g.record, g.cost(), g.pricedInFront()
	if front == nil || !front.PaysFor(cost.Credits) {
		r.Stream.Estimate = cost.Estimated
		r.BillCredits(cost.Credits)
		return
	}

	// The gateway in front bills the response, but the app's own limits must count it too.
	if fixed := front.FixedCost(); fixed > 0 && g.wasServed() {
		cost = pricing.Price{Cost: fixed}.CostOf(pricing.Response{Status: g.request.Response.StatusCode()})
	}
	r.Account.CreditsElsewhere = cost.Credits
	r.BillCredits(0)
}

// cost returns what the host's response costs at the app's price. The result doesn't change after the first call,
// because an acknowledgment may have told a gateway about it.
func (g *guardedRequest) cost() pricing.Cost {
	if g.isPriced() && !g.isCostKnown {
		seen := pricing.Response{Status: g.request.Response.StatusCode(), IsHead: g.request.IsHead()}
		seen.Numbers = g.reportedCost(seen.Status)
		g.knownCost = g.price.CostFor(g.record, seen)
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
