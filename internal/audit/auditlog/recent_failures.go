package auditlog

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/report"
)

// FailureSpan is how far back RecentFailures reads, unless it reaches one of its limits.
const FailureSpan = 5 * time.Minute

// Limits for RecentFailures. The history reads whole batches, so a page can overshoot failureScan by up to 50%. In
// total, the pages scan about 100,000 events.
const (
	failurePages = 5
	failureScan  = 16_000
	maxFailures  = 5000 // maximum number of events with a status in report.FailureStatuses
	failureTime  = time.Second
	maxSuccesses = 100 // maximum number of events read to find a success on one route
)

// RecentFailures summarizes the forwarded requests that failed recently. It ignores routes with "alarm: false".
func (s Search) RecentFailures(ctx context.Context) (summary report.FailureSummary, err error) {
	if s.Forwarded == "" || s.Forwarded == configs.AuditOff {
		return summary, nil
	}

	withoutAlarm := map[string]bool{}
	for _, route := range s.Policy.Routes() {
		if route.NoAlarm {
			withoutAlarm[route.Prefix] = true
		}
	}
	failures := report.NewFailures(withoutAlarm)

	now := time.Now()
	q := audit.Query{Classes: []audit.Class{audit.Forwarded}, AnyStatus: report.FailureStatuses, Since: now.Add(-FailureSpan), Until: now}
	next, err := s.readFailures(ctx, q, failures.Add)
	if err != nil {
		return summary, err
	}
	if !next.IsZero() {
		q.Since = time.Unix(0, next.UnixNano)
	}

	coverage, err := s.Archive.Coverage(ctx)
	if err != nil {
		return summary, err
	}
	isIncomplete := coverage.Incomplete(q, audit.Page{}) != "" || !coverage.ExpiredFor(q).IsZero()
	summary = failures.Summary(report.SearchedEvents{Span: now.Sub(q.Since), IsIncomplete: isIncomplete, IsSingleGateway: !coverage.Shared})

	hasSuccesses := s.Forwarded == configs.AuditAll
	if hasSuccesses && summary.Sentence == "" { // only a few requests failed, so this takes only a few searches
		summary.Unrecovered = s.latestUnrecovered(ctx, failures.LatestByRoute())
	}
	return summary, nil
}

// latestUnrecovered returns the latest of the routes' failures after which the history shows no success, or nil.
func (s Search) latestUnrecovered(ctx context.Context, failedAt map[string]time.Time) *report.RouteFailure {
	// The gateway can respond to a preflight without the API.
	isFromAPI := func(e *audit.Entry) bool { return e.Method != http.MethodOptions && e.Code == "" }

	newestFirst := func(a, b string) int { return failedAt[b].Compare(failedAt[a]) }
	for _, route := range slices.SortedFunc(maps.Keys(failedAt), newestFirst) {
		page, err := s.Archive.Find(ctx, audit.Query{
			Classes: []audit.Class{audit.Forwarded}, Operation: audit.Forward, Route: route, AnyStatus: []int{1, 2, 3},
			Since: failedAt[route], Limit: maxSuccesses, MaxScan: failureScan,
		})
		if err != nil || !slices.ContainsFunc(page.Entries, isFromAPI) {
			return &report.RouteFailure{Route: route, At: failedAt[route]}
		}
	}
	return nil
}

// readFailures calls add with the most recent events that match q. If it hits a limit, it returns the position where it stopped.
func (s Search) readFailures(ctx context.Context, q audit.Query, add func(*audit.Entry)) (next audit.Position, err error) {
	q.Limit = maxFailures
	q.MaxScan = failureScan
	deadline := time.Now().Add(failureTime)

	for range failurePages {
		began := time.Now()
		page, err := s.Archive.Find(ctx, q)
		if err != nil {
			return next, err
		}
		for _, e := range page.Entries {
			add(e)
		}

		q.Before = page.Next
		q.Limit -= len(page.Entries)
		hasTimeForAnother := time.Since(began) < time.Until(deadline)
		if page.Next.IsZero() || q.Limit == 0 || !hasTimeForAnother {
			break
		}
	}
	return q.Before, nil
}
