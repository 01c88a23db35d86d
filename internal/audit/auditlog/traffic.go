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

// This file reads the history for a report: through an admin listener for the command, and directly for the console.

// TrafficSpan is how far back a report reads by default. An hour would hide an incident of ten minutes.
const TrafficSpan = 15 * time.Minute

// WithTrafficSpan returns the filters of a report with a fixed start and end. The limit is zero unless the report tries
// one. The error is that of an invalid time.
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

// defaultStart returns where a report begins if it has no since. A trial of a long limit begins with a window, because it
// would miss the refusals of a window that it reads only in part.
func defaultStart(until time.Time, tried report.Limit) time.Time {
	if tried.LeastSpan() <= TrafficSpan {
		return until.Add(-TrafficSpan)
	}
	return until.Add(-tried.LeastSpan()).Truncate(tried.Period())
}

// AskTraffic calls found with each page of the events that a report on these filters needs, the latest page first. That
// includes events which the filters don't select, so the report has to apply them. The filters need since and until.
func AskTraffic(ctx context.Context, admin *url.URL, filters url.Values, found func([]*audit.Entry, Answer)) (report.Source, error) {
	q := Question{Admin: admin, Filters: url.Values{}, Limit: math.MaxInt}
	for _, name := range []string{"project", "status", "since", "until"} { // see report.WithoutDetails
		if filters.Has(name) {
			q.Filters.Set(name, filters.Get(name))
		}
	}
	query, err := q.Query()
	if err != nil {
		return report.Source{}, err
	}

	// Ask for the setting first, because a search for errors wouldn't mention it.
	source := report.Source{End: query.Until}
	if source.Omits, err = askSetting(ctx, &q); err != nil {
		return source, err
	}
	source.OmitsAll = source.Omits == omitsForwarded
	source.LacksEndEvents = !q.Filters.Has("class")

	var incomplete string
	answer, err := q.Ask(ctx, func(page []*audit.Entry, soFar Answer) error {
		incomplete = cmp.Or(soFar.Incomplete, incomplete) // each page knows the losses since its own start
		found(page, soFar)
		return nil
	})
	source.Losses = trafficLosses(incomplete, answer.Expired, !strings.Contains(answer.Coverage, onlyMemory))
	if isOf090 := source.LacksEndEvents && !q.Filters.Has("operation"); isOf090 && answer.Short && len(source.Losses) == 0 { // it doesn't say what has expired
		source.Losses = []string{"If there were earlier events, they're only in the log files. " + answer.Coverage}
	}
	return source, err
}

// trafficSelectors are the filters that select a report's events, for ever older gateways: 0.12.0 lacks class, and 0.9.0
// lacks operation.
var trafficSelectors = []url.Values{{"class": {string(audit.Forwarded)}}, {"operation": {audit.Forward}}, {}}

// askSetting returns what a gateway says about the forwarded requests that it doesn't record. It adds the first of
// trafficSelectors that the gateway knows to the question.
func askSetting(ctx context.Context, q *Question) (omits string, err error) {
	ignore := func([]*audit.Entry, Answer) error { return nil }

	var answer Answer
	for _, selector := range trafficSelectors {
		probe := Question{Admin: q.Admin, Filters: url.Values{"since": {"1s"}}, Limit: 1}
		maps.Copy(probe.Filters, selector)

		answer, err = probe.Ask(ctx, ignore)
		if isUnknown := err != nil && strings.Contains(err.Error(), `" is not a parameter`); !isUnknown {
			maps.Copy(q.Filters, selector)
			break
		}
	}
	return settingIn(answer.Omitted), err
}

// settingIn returns the sentence about GATEWAY_AUDIT_FORWARDED among those of Omitted, or "".
func settingIn(omitted string) string {
	for _, sentence := range []string{omitsForwarded, omitsSuccesses} {
		if strings.Contains(omitted, sentence) {
			return sentence
		}
	}
	return ""
}

// A page of ReadTraffic ends once the history has read trafficScan events. It reads in large steps, so if trafficPage ended
// the page, half of what it has read would be dropped, and read again for the next one.
const (
	trafficScan = 5000
	trafficPage = 15_000 // maximum number of events in memory at a time
)

// ReadTraffic is like AskTraffic, but reads the archive directly, and calls add with each event. After the time limit, it
// begins no further page, and the source says how far back it has read.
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
		expired = time.Time{} // the search hasn't got that far
	}
	source.Losses = trafficLosses(coverage.Incomplete(q, page), expired, coverage.Shared)
	return source, nil
}

// trafficLosses says which events a history lacks. A history that is just new lacks none.
func trafficLosses(incomplete string, expired time.Time, isShared bool) (sentences []string) {
	if incomplete != "" {
		sentences = append(sentences, "The history is missing events in this time range. "+incomplete+" "+report.UseTheLog)
	}
	if !expired.IsZero() {
		sentences = append(sentences, "The history has removed the events before "+timeText(expired)+", because of their age. "+report.UseTheLog)
	}
	if !isShared {
		sentences = append(sentences, "The history is only this gateway's memory, so it's missing the events of other gateways, and those before its start. "+report.UseTheLog)
	}
	return sentences
}
