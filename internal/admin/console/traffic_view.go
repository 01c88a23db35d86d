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

// view is the parameters of the page Traffic, without empty ones. Each link changes a few, and keeps the others.
type view url.Values

var viewParameters = append([]string{"by", "sort", "rows", "try", "per_minute"}, auditlog.TrafficFilters...)

// moreRows is the only value of the parameter rows.
const moreRows = "more"

func (v view) get(name string) string { return url.Values(v).Get(name) }
func (v view) has(name string) bool   { return url.Values(v).Has(name) }

func (v view) filters() url.Values { return nonEmptyValues(url.Values(v), auditlog.TrafficFilters) }
func (v view) by() report.By       { return cmp.Or(report.By(v.get("by")), report.ByEndpoint) }
func (v view) order() report.Order { return cmp.Or(report.Order(v.get("sort")), report.OrderRequests) }

func (v view) rows() int {
	if v.has("rows") {
		return expandedRows
	}
	return defaultRows
}

// hasFixedStart reports whether the view names the time at which its span begins, and not a duration like 1h.
func (v view) hasFixedStart() bool {
	_, err := input.ParseDuration(strings.TrimSuffix(v.get("since"), " ago"))
	return v.has("since") && err != nil
}

// checkChoices checks the parameters that have a list of values.
func (v view) checkChoices() error {
	return cmp.Or(
		checkChoice(v, "by", report.Bys), checkChoice(v, "sort", report.Orders),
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

// with returns a copy in which a parameter has another value. An empty value removes it.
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

// groupedBy returns a view with the same filters and the same order, but other rows.
func (v view) groupedBy(by report.By) view {
	return v.without("rows", "try", "per_minute").with("by", string(by))
}

// during returns a view of whole minutes.
func (v view) during(start, end time.Time) view {
	return v.with("since", start.UTC().Format(report.MinuteLayout)).with("until", end.UTC().Format(report.MinuteLayout))
}

// drillDown returns the view that breaks down what the filters select: by project or, for one project, by what is left.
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

// key is the same for all views that need the same report.
func (v view) key() string {
	return url.Values(v.without("sort", "rows").with("by", string(v.by()))).Encode()
}

func (v view) path() string {
	return strings.TrimSuffix("/traffic?"+url.Values(v).Encode(), "?")
}

// eventsPath returns the path of the page with the events that the filters select.
func (v view) eventsPath() string {
	filters := v.filters()
	filters.Set("operation", audit.Forward)
	return "/requests?" + filters.Encode()
}

// streamsPath returns the path of the page with the ends of the streams that the filters select. The filter operation
// would leave out the streams that broke off.
func (v view) streamsPath() string {
	filters := v.filters()
	filters.Set("longer_than", "1ms")
	return "/requests?" + filters.Encode()
}

// command returns the command line that exports all rows of the view.
func (v view) command(q question) string {
	rows := " --by " + string(q.By)
	switch {
	case q.limit != nil:
		rows = " --try-limit " + q.limit.String()
	case v.has("sort") && q.By != report.ByMinute: // minutes are always in order
		rows += " --sort " + string(v.order())
	}
	return "gateway traffic" + flagsOf(v.filters()) + rows + " --csv >traffic.csv"
}
