package auditlog

import (
	"cmp"
	"context"
	"maps"
	"math"
	"net/url"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/report"
)

// This file reads the history for traffic reports. The CLI goes through the admin listener, and the console reads the
// archive directly.

// TrafficSpan is how far back a report reads by default. A full hour would obscure a ten-minute incident.
const TrafficSpan = 15 * time.Minute

// WithTrafficSpan returns a copy of filters with absolute start and end times, or an error if a time is invalid. The
// tried parameter is the limit that the report simulates, or zero if there is none.
func WithTrafficSpan(filters url.Values, tried report.Limit, now time.Time) (url.Values, error) {
	var since, until time.Time
	if err := readTimes(filters, now, &since, &until); err != nil {
		return nil, err
	}

	if until.IsZero() || (until.After(now) && since.Before(now)) {
		until = now
	}
	if since.IsZero() {
		since = defaultStart(until, tried)
	}

	fixed := url.Values{}
	maps.Copy(fixed, filters)
	fixed.Set("since", since.UTC().Format(time.RFC3339Nano))
	fixed.Set("until", until.UTC().Format(time.RFC3339Nano))
	return fixed, nil
}

// defaultStart returns a report's start time when "since" isn't given. When simulating a limit with a long period, it
// starts on a window boundary, because reading a partial window would undercount refusals.
func defaultStart(until time.Time, tried report.Limit) time.Time {
	if tried.MinSpan() <= TrafficSpan {
		return until.Add(-TrafficSpan)
	}
	return until.Add(-tried.MinSpan()).Truncate(tried.Period())
}

// FetchTraffic fetches the events needed for a report and calls found with each page, newest first. The pages include
// events that don't match filters, so the report must filter them itself. filters must include "since" and "until".
func FetchTraffic(ctx context.Context, admin *url.URL, filters url.Values, found func([]*audit.Entry, SearchSummary)) (report.Source, error) {
	search := RemoteSearch{Admin: admin, Filters: url.Values{"class": {string(audit.Forwarded)}}, Limit: math.MaxInt}
	for _, name := range []string{"project", "status", "since", "until"} { // see report.WithoutDetails
		if filters.Has(name) {
			search.Filters.Set(name, filters.Get(name))
		}
	}
	query, err := search.Query()
	if err != nil {
		return report.Source{}, err
	}

	// Find out the gateway's GATEWAY_AUDIT_FORWARDED setting with a separate request. The main search may be limited to
	// errors, and then its response wouldn't say that successes aren't recorded.
	source := report.Source{End: query.Until}
	if source.Omits, err = fetchForwardedSetting(ctx, admin); err != nil {
		return source, err
	}
	source.OmitsAll = source.Omits == omitsForwarded

	var incomplete string
	summary, err := search.Run(ctx, func(page []*audit.Entry, soFar SearchSummary) error {
		incomplete = cmp.Or(soFar.Incomplete, incomplete) // an older page also reports the losses of all newer pages
		found(page, soFar)
		return nil
	})
	source.Losses = trafficLosses(incomplete, summary.Expired, !strings.Contains(summary.Coverage, onlyMemory))
	return source, err
}

// fetchForwardedSetting returns the gateway's note about which forwarded requests it doesn't record.
func fetchForwardedSetting(ctx context.Context, admin *url.URL) (omits string, err error) {
	probe := RemoteSearch{Admin: admin, Filters: url.Values{"class": {string(audit.Forwarded)}, "since": {"1s"}}, Limit: 1}
	summary, err := probe.Run(ctx, func([]*audit.Entry, SearchSummary) error { return nil })
	return settingIn(summary.Omitted), err
}

// settingIn extracts the sentence about GATEWAY_AUDIT_FORWARDED from omitted. It returns "" if there is none.
func settingIn(omitted string) string {
	for _, sentence := range []string{omitsForwarded, omitsSuccesses} {
		if strings.Contains(omitted, sentence) {
			return sentence
		}
	}
	return ""
}

// Page limits for ReadTraffic. trafficPage is set high so that a page normally ends at trafficScan instead. The history
// reads in large batches. Cutting a page off at trafficPage would discard half of the events read, and the next page
// would have to read them again.
const (
	trafficScan = 5000
	trafficPage = 15_000 // maximum number of events in memory at a time
)

// ReadTraffic is like FetchTraffic but reads the archive directly and calls add with each event. It stops fetching pages
// once the time limit passes, in which case the returned Source says how far back it got.
func (s Search) ReadTraffic(ctx context.Context, filter audit.Query, limit time.Duration, add func(*audit.Entry)) (report.Source, error) {
	q := report.WithoutDetails(filter)
	q.Limit = trafficPage
	q.MaxScan = trafficScan

	omitted := s.Omitted(audit.Query{Operation: audit.Forward}, audit.Page{})
	source := report.Source{End: q.Until, Omits: settingIn(strings.Join(omitted, " "))}
	source.OmitsAll = source.Omits == omitsForwarded

	var page audit.Page
	for began := time.Now(); q.Before.IsZero() || time.Since(began) < limit; q.Before = page.Next {
		var err error
		if page, err = s.Archive.Find(ctx, q); err != nil {
			return source, err
		}
		for _, e := range page.Entries {
			add(e)
		}
		if page.Next.IsZero() {
			break
		}
	}

	coverage, err := s.Archive.Coverage(ctx)
	if err != nil {
		return source, err
	}

	expired := coverage.ExpiredFor(q)
	if !page.Next.IsZero() {
		source.ReadBackTo = time.Unix(0, page.Next.UnixNano)
		expired = time.Time{} // the search didn't get that far
	}
	source.Losses = trafficLosses(coverage.Incomplete(q, page), expired, coverage.Shared)
	return source, nil
}

// trafficLosses describes which events are missing from the history. A history isn't considered incomplete just because it's new.
func trafficLosses(incomplete string, expired time.Time, isShared bool) (sentences []string) {
	if incomplete != "" {
		sentences = append(sentences, "The history is missing events in this time range. "+incomplete+" "+report.UseTheLog)
	}
	if !expired.IsZero() {
		sentences = append(sentences, "Events before "+timeText(expired)+" have expired from the history. "+report.UseTheLog)
	}
	if !isShared {
		sentences = append(sentences, "The history is only in this gateway's memory, "+
			"so it's missing events from other gateways and from before this one started. "+report.UseTheLog)
	}
	return sentences
}
