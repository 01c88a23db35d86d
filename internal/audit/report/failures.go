package report

import (
	"fmt"
	"net/http"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/endpoint"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// minFailures is the minimum number of failures worth reporting.
const minFailures = 10

// FailureStatuses are the statuses that a failed request can have, for [audit.Query.AnyStatus].
var FailureStatuses = []int{5, eventcode.StatusClientLeft, http.StatusMisdirectedRequest}

// Failures counts failed requests and summarizes them in a sentence that names the worst endpoint. It isn't safe for
// concurrent use.
type Failures struct {
	ignoredRoutes map[string]bool

	total     int64
	endpoints *endpoint.Finder[int64]
	latest    map[string]time.Time // end of the last failure, by route

	lacksRequests bool // true if more requests may have failed
	lacksPaths    bool // true if some of the counted requests have no path
}

// NewFailures returns a Failures that skips requests to ignoredRoutes.
func NewFailures(ignoredRoutes map[string]bool) *Failures {
	add := func(into, from *int64) { *into += *from }
	return &Failures{ignoredRoutes: ignoredRoutes, endpoints: endpoint.NewFinder(DefaultMaxRows, add), latest: map[string]time.Time{}}
}

// Add counts an event if it describes failed requests.
func (f *Failures) Add(entry *audit.Entry) {
	switch e := &entry.Event; {
	case e.Operation != audit.Forward, e.Duplicate, isInterrupted(e), f.ignoredRoutes[e.Route]:
	case isSummary(e):
		f.addSummary(e)
	case hasFailed(e):
		f.count(e, 1)
		if row := f.endpoints.Row(endpoint.Request{Method: e.Method, Path: e.Path, Route: e.Route}, false); row != nil {
			*row++
		}
	}
}

// addSummary counts a flood summary's requests only if they all definitely count as failures. A summary has no routes
// or durations, so it can't show whether a route is ignored or how long a client waited before disconnecting.
func (f *Failures) addSummary(e *audit.Event) {
	switch {
	case hasFailed(e) && len(f.ignoredRoutes) == 0:
		f.count(e, e.Requests)
		f.lacksPaths = true
	case hasFailed(e), clientDisconnected(e):
		f.lacksRequests = true
	}
}

func (f *Failures) count(e *audit.Event, requests int64) {
	f.total += requests
	if end := e.End(); end.After(f.latest[e.Route]) {
		f.latest[e.Route] = end
	}
}

// LatestByRoute returns when each route's last failure ended. A flood summary counts for the route "".
func (f *Failures) LatestByRoute() map[string]time.Time { return f.latest }

// SearchedEvents describes the events that a Failures was given.
type SearchedEvents struct {
	Span            time.Duration // how far back from now the search went
	IsIncomplete    bool          // true if some events may be missing
	IsSingleGateway bool
}

// FailureSummary describes recent failures. It's the zero value if no request failed.
type FailureSummary struct {
	Sentence string // empty if only a few requests failed
	Count    string // number of failed requests, like "148" or "at least 148"
	Span     string // how far back the count goes, like "5 minutes"

	// Unrecovered is the latest failure whose route has no recorded success since, or nil. It's set only if Sentence is
	// empty and successes are audited.
	Unrecovered *RouteFailure
}

// RouteFailure is a route's last failed request.
type RouteFailure struct {
	Route string // may be empty
	At    time.Time
}

// Summary returns the [Failures.Sentence] together with its figures. f must not be used afterward.
func (f *Failures) Summary(s SearchedEvents) FailureSummary {
	if f.total == 0 {
		return FailureSummary{}
	}
	return FailureSummary{Sentence: f.Sentence(s), Count: countText(f.total, f.lacksRequests || s.IsIncomplete), Span: lengthText(s.Span)}
}

// Sentence returns text like "In the last 5 minutes, 148 requests failed; 140 of them were POST /pay.", or "" if only a
// few failed. f must not be used afterward.
func (f *Failures) Sentence(s SearchedEvents) string {
	if f.total < minFailures {
		return ""
	}

	lacksRequests := f.lacksRequests || s.IsIncomplete
	text := fmt.Sprintf("In the last %s, %s requests failed", lengthText(s.Span), countText(f.total, lacksRequests))
	if s.IsSingleGateway {
		text += " at this gateway"
	}

	switch name, n := f.worstEndpoint(); {
	case n < 2: // no endpoint stands out
		return text + "."
	case n == f.total && !lacksRequests:
		return text + "; all of them were " + name + "."
	default:
		return text + "; " + countText(n, lacksRequests || f.lacksPaths) + " of them were " + name + "."
	}
}

// worstEndpoint returns the endpoint with the most failures. Ties are broken by name so that the sentence doesn't flap.
func (f *Failures) worstEndpoint() (worst string, most int64) {
	for name, n := range f.endpoints.Finish().Rows {
		if *n > most || (*n == most && name < worst) {
			worst = name
			most = *n
		}
	}
	return worst, most
}

func countText(n int64, mayBeMore bool) string {
	if mayBeMore {
		return "at least " + humanize.Count(n)
	}
	return humanize.Count(n)
}

// lengthText formats d like "5 minutes" or "80 seconds", rounding up to whole seconds.
func lengthText(d time.Duration) string {
	seconds := int64((d + time.Second - 1) / time.Second)
	if seconds > 60 && seconds%60 == 0 {
		return humanize.Quantity(seconds/60, "minute")
	}
	return humanize.Quantity(seconds, "second")
}
