package console

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/report"
	"github.com/project-locks/gateway/internal/setup/input"
)

// view holds the Traffic page's non-empty query parameters. Each link on the page changes a few and preserves the rest.
type view url.Values

var viewParameters = append([]string{"by", "sort", "rows", "try", "per_minute"}, auditlog.TrafficFilters...)

// moreRows is the only valid value of the "rows" parameter.
const moreRows = "more"

func (v view) get(name string) string { return url.Values(v).Get(name) }
func (v view) has(name string) bool   { return url.Values(v).Has(name) }

func (v view) filters() url.Values  { return nonEmptyValues(url.Values(v), auditlog.TrafficFilters) }
func (v view) by() report.Dimension { return cmp.Or(report.Dimension(v.get("by")), report.ByEndpoint) }
func (v view) order() report.Order  { return cmp.Or(report.Order(v.get("sort")), report.OrderRequests) }

func (v view) rows() int {
	if v.has("rows") {
		return expandedRows
	}
	return defaultRows
}

// hasFixedStart reports whether the "since" parameter is an absolute time rather than a duration such as 1h.
func (v view) hasFixedStart() bool {
	_, err := input.ParseDuration(strings.TrimSuffix(v.get("since"), " ago"))
	return v.has("since") && err != nil
}

// checkChoices validates the parameters that accept a fixed set of values.
func (v view) checkChoices() error {
	return cmp.Or(
		checkChoice(v, "by", report.Dimensions), checkChoice(v, "sort", report.Orders),
		checkChoice(v, "rows", []string{moreRows}), checkChoice(v, "try", v.trialFields()),
	)
}

func checkChoice[T ~string](v view, name string, choices []T) error {
	if !v.has(name) || slices.Contains(choices, T(v.get(name))) {
		return nil
	}

	texts := make([]string, len(choices))
	for i, choice := range choices {
		texts[i] = string(choice)
	}
	return fmt.Errorf("%s must be one of %s", name, strings.Join(texts, ", "))
}

// with returns a copy of v with the named parameter set to value. An empty value removes the parameter.
func (v view) with(name, value string) view {
	other := v.without(name)
	if value != "" {
		other[name] = []string{value}
	}
	return other
}

func (v view) without(names ...string) view {
	other := view{}
	maps.Copy(other, v)
	for _, name := range names {
		delete(other, name)
	}
	return other
}

// groupedBy returns a view with the same filters and sort order as v but the given grouping.
func (v view) groupedBy(by report.Dimension) view {
	return v.without("rows", "try", "per_minute").with("by", string(by))
}

// during returns v with its time range set to start and end, truncated to whole minutes.
func (v view) during(start, end time.Time) view {
	return v.with("since", start.UTC().Format(report.MinuteLayout)).with("until", end.UTC().Format(report.MinuteLayout))
}

// drillDown returns a view that breaks down v's requests further. It groups them by project, endpoint or API key,
// choosing the first that v doesn't already filter on. A user filter also rules out grouping by key. As a last resort,
// it groups them by status.
func (v view) drillDown() view {
	switch {
	case !v.has("project"):
		return v.groupedBy(report.ByProject)
	case !v.has("endpoint"):
		return v.groupedBy(report.ByEndpoint)
	case !v.has("key") && !v.has("user"):
		return v.groupedBy(report.ByKey)
	}
	return v.groupedBy(report.ByStatus)
}

// key returns the cache key for v's report. Views that need the same report have the same key.
func (v view) key() string {
	return url.Values(v.without("sort", "rows").with("by", string(v.by()))).Encode()
}

func (v view) path() string {
	return strings.TrimSuffix("/traffic?"+url.Values(v).Encode(), "?")
}

// eventsPath returns the path of the audit page that lists the events matching v's filters.
func (v view) eventsPath() string {
	filters := v.filters()
	filters.Set("operation", audit.Forward)
	return "/requests?" + filters.Encode()
}

// streamsPath returns the path of the audit page that lists the end-of-stream events matching v's filters. It filters
// by duration because the "operation" filter would miss interrupted streams.
func (v view) streamsPath() string {
	filters := v.filters()
	filters.Set("longer_than", "1ms")
	return "/requests?" + filters.Encode()
}

// command returns the command line that exports all rows of the view.
func (v view) command(q reportQuery) string {
	rows := " --by " + string(q.By)
	switch {
	case q.limit != nil:
		rows = " --try-limit " + q.limit.String()
	case v.has("sort") && q.By != report.ByMinute: // by-minute rows are always chronological
		rows += " --sort " + string(v.order())
	}
	return "gateway traffic" + flagsOf(v.filters()) + rows + " --csv >traffic.csv"
}
