package apicall

import (
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/project-locks/gateway/internal/policy/costrule"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/quota/pricing"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Price holds a route's pricing settings, and warns about responses that report their cost incorrectly. Its Cost is
// always positive.
type Price struct {
	pricing.Price
	route            string        // the route's Prefix
	normalizedHeader string        // see clientconn.NormalizeHeader
	sum              costrule.Sum  // parsed form of Price.Field
	foundTerms       atomic.Uint32 // bitmask of the terms in sum that any response has contained; see pricing.Search.FoundTerms

	mu     sync.Mutex
	warned map[string]*wait.LastTime // when each warning was last logged
}

// NewPrice returns nil for a route whose requests are free.
func NewPrice(r *routing.Route) *Price {
	if r.Cost == 0 {
		return nil
	}

	sum, _ := costrule.Parse(r.CostField) // already validated when the policy was loaded
	return &Price{
		Price:            pricing.Price{Cost: r.Cost, Header: r.CostHeader, Field: r.CostField},
		route:            r.Prefix,
		normalizedHeader: string(clientconn.NormalizeHeader(nil, []byte(r.CostHeader))),
		sum:              sum,
		warned:           map[string]*wait.LastTime{},
	}
}

// IsHeader reports whether a normalized name matches the cost header. That header is stripped from requests because the
// API might echo it back. p may be nil.
func (p *Price) IsHeader(normalized []byte) bool {
	return p != nil && p.Header != "" && p.normalizedHeader == string(normalized)
}

// IsInBody reports whether responses report their cost in the body. p may be nil.
func (p *Price) IsInBody() bool { return p != nil && p.Field != "" }

// NewSearch returns a search for the cost in one response body.
func (p *Price) NewSearch() *pricing.Search { return pricing.NewSearch(p.sum) }

// CheckTerms warns if a name in cost_field has never appeared in any of the route's responses. The name may be
// misspelled, in which case it would always count as 0.
//
// A field that is missing from only some responses, such as the cached token count, is normal. Responses that contain
// none of the fields are left to CostFor, which has its own warning.
func (p *Price) CheckTerms(r *request.Record, search *pricing.Search, status int) {
	if !search.IsFound || status >= http.StatusMultipleChoices {
		return
	}

	found := search.FoundTerms()
	found |= p.foundTerms.Or(found)
	for i, term := range p.sum {
		if found&(1<<i) == 0 {
			p.warn(r, "no response has included "+term.Name+" yet, so it was counted as 0; check its spelling in the cost field")
		}
	}
}

// CostFor returns the cost of a response and logs a warning if the API reported it incorrectly.
func (p *Price) CostFor(r *request.Record, seen pricing.Response) pricing.Cost {
	for _, warning := range p.Warnings(seen) {
		p.warn(r, warning)
	}
	return p.CostOf(seen)
}

// WarnOfTrailer logs a warning that the API sent the cost header as a trailer.
func (p *Price) WarnOfTrailer(r *request.Record) { p.warn(r, costrule.InTrailer.Advice()) }

// warn logs each warning at most once per minute.
func (p *Price) warn(r *request.Record, warning string) {
	if !p.isWarningDue(warning) {
		return
	}

	source := slog.String("header", p.Header)
	if p.IsInBody() {
		source = slog.String("field", p.Field)
	}
	r.Log.Warn(warning, slog.String("route", p.route), source, slog.Any("request_id", r.RequestID))
}

func (p *Price) isWarningDue(warning string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.warned[warning] == nil {
		p.warned[warning] = new(wait.LastTime)
	}
	return p.warned[warning].OncePer(time.Minute)
}
