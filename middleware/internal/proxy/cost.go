package proxy

import (
	"errors"
	"net/http"
	"time"

	"github.com/google/uuid"
	"golang.org/x/net/http/httpguts"

	"github.com/project-locks/gateway/internal/policy/costrule"
	"github.com/project-locks/gateway/internal/quota/pricing"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// A request is charged once: when its response begins or, with cost_field, when the response body ends. The gateway
// never charges up front and refunds later, because a crash in between would overbill the customer. The pricing package
// implements the rules; this file collects the inputs.

// bill tracks the cost of an exchange.
type bill struct {
	cost     pricing.Cost    // cost of the response; zero until it is known
	search   *pricing.Search // scans a streamed response body for the cost; nil if that isn't needed
	stalled  time.Duration   // total time spent blocked writing that body to the client
	isWaived bool            // true if an app behind the gateway has refused the request; see stamp.go
}

func (b *bill) costFollows() bool { return b.search != nil }

// isPriced reports whether the request may cost something. An anonymous request has no project to charge.
func (x *exchange) isPriced() bool {
	return x.route.price != nil && x.record.Caller.Project != uuid.Nil
}

// beginBill is called when the response begins. It determines the cost or starts scanning the body for it.
func (x *exchange) beginBill() {
	p := x.route.price
	if p == nil || x.bill.isWaived || (p.IsInBody() && !x.isPriced()) {
		return
	}

	if !p.IsInBody() || x.response.status == http.StatusSwitchingProtocols {
		x.bill.cost = x.costFor(x.numbersInHeaders(), pricing.Complete)
		return
	}

	search := p.NewSearch()
	if whole, hasArrived := x.bufferedBody(); hasArrived {
		search.Add(whole)
		x.bill.cost = x.costFor(search.Numbers, pricing.Complete)
		x.checkTerms(search)
		return
	}
	x.bill.search = search
}

func (x *exchange) numbersInHeaders() (numbers pricing.Numbers) {
	name := x.route.price.Header
	if name == "" {
		return numbers
	}

	for _, h := range x.response.headers {
		if request.IsHeader(h.name, name) {
			numbers.AddHeader(h.value)
		}
	}
	if declared := x.response.trailers; declared != nil && x.record.Method != http.MethodHead {
		numbers.IsInTrailer = httpguts.HeaderValuesContainsToken([]string{string(declared)}, name)
	}
	return numbers
}

// checkCostTrailer logs a warning if a trailer is the route's cost_header. Unless the response declared that trailer, the
// request has already been charged and audited as if the route's cost were exact.
func (x *exchange) checkCostTrailer(name []byte) {
	if x.isPriced() && request.IsHeader(name, x.route.price.Header) {
		x.route.price.WarnOfTrailer(x.record)
	}
}

// searchCost scans the next part of the body if the cost is expected there.
func (x *exchange) searchCost(part []byte) {
	if !x.bill.costFollows() {
		return
	}

	x.bill.search.Add(part)
	if x.bill.search.HasRisen {
		x.lifetime.CostIsRunning()
	}
}

// endBill returns the cost once the body has ended or been cut off. It returns 0 if the request was already charged
// when the headers arrived.
func (x *exchange) endBill() int64 {
	if !x.bill.costFollows() {
		return 0
	}
	x.lifetime.CostIsFinal()

	end := pricing.ClosedByAPI
	switch {
	case x.body.isComplete:
		end = pricing.Complete
		x.checkTerms(x.bill.search)
	case x.isAbandoned():
		end = pricing.Abandoned
	case x.lifetime.Err() != nil:
		end = pricing.Cancelled
	}

	x.bill.cost = x.costFor(x.bill.search.Numbers, end)
	x.noteEstimate()
	return x.bill.cost.Credits
}

// whyIncomplete returns why the body ended early. If the cost has to be estimated, this is the reported reason.
func (x *exchange) whyIncomplete() costrule.Reason {
	switch cause := x.lifetime.Err(); {
	case cause == nil:
		return costrule.ClosedByAPI
	case errors.Is(cause, errStopped), errors.Is(cause, errStreamDrained):
		return costrule.Shutdown
	case errors.Is(cause, errStreamEnded), errors.Is(cause, errLeaseUnconfirmed):
		return costrule.Revocation
	case errors.Is(cause, errResponseTimeout):
		return costrule.Timeout
	}
	// The client disconnected. That cancels the exchange if the maxAbandoned limit was reached or the body reports a
	// running total. Only the first case needs an estimate.
	return costrule.TooManyAbandoned
}

// noteEstimate marks the record if the cost is an estimate. Call it just before charging the request.
func (x *exchange) noteEstimate() {
	if reason := x.bill.cost.Estimated; reason != "" && x.isPriced() {
		x.record.MarkEstimated(reason)
	}
}

func (x *exchange) checkTerms(search *pricing.Search) {
	x.route.price.CheckTerms(x.record, search, x.response.status)
}

// costFor returns the cost of the response and logs a warning if the API reported it incorrectly.
func (x *exchange) costFor(numbers pricing.Numbers, end pricing.End) pricing.Cost {
	seen := pricing.Response{
		Status: x.response.status, IsHead: x.record.Method == http.MethodHead, Numbers: numbers, End: end, Stalled: x.bill.stalled,
	}
	if end != pricing.Complete {
		seen.Cause = x.whyIncomplete()
	}
	return x.route.price.CostFor(x.record, seen)
}
