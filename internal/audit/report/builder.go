package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/endpoint"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// DefaultMaxRows is the default row limit for a report or trial.
const DefaultMaxRows = 100_000

// Spec specifies which events a report covers and how they're grouped.
type Spec struct {
	Filter   audit.Query
	By       Dimension
	MaxRows  int  // rows beyond this limit are combined into one; 0 means DefaultMaxRows
	HasChart bool // true if [Report.Minutes] is needed regardless of By

	HasProject bool // true if the events are already limited to one project, which Filter then omits
}

// hidesUnknownPaths reports whether requests for paths that might not exist, such as 404s, are collapsed into one row.
// They stay separate if the user filters by status or sender, since that user is probably looking for such errors.
func (spec *Spec) hidesUnknownPaths() bool {
	f := &spec.Filter
	hasSenderFilter := spec.HasProject || cmp.Or(f.ProjectID, f.KeyID, f.UserID, f.Client) != ""
	return f.Status == 0 && !hasSenderFilter
}

// Builder aggregates events into a Report. It isn't safe for concurrent use.
type Builder struct {
	spec    Spec
	matcher eventMatcher

	rows      map[Label]*tally
	endpoints *endpoint.Finder[tally]
	minutes   map[int32]*tally

	// Counts of requests that appear only in summaries.
	sampled      int64 // requests without a credential, whose details are in the log files
	unfiltered   int64 // requests that aren't counted, because a filter can't be applied to them
	disconnected int64 // requests whose client disconnected after an unknown time

	unfilteredStreams int64 // like unfiltered, but for streams

	isChartTruncated bool // true if the row limit kept a minute out of the chart
}

// NewBuilder returns an empty Builder.
func NewBuilder(spec Spec) *Builder {
	spec.MaxRows = cmp.Or(spec.MaxRows, DefaultMaxRows)
	return &Builder{
		spec: spec, matcher: newEventMatcher(spec.Filter, spec.By == ByPlan),
		rows: map[Label]*tally{}, endpoints: endpoint.NewFinder(spec.MaxRows, (*tally).merge), minutes: map[int32]*tally{},
	}
}

// Add counts an event if it concerns forwarded requests and matches the filters. It doesn't retain the event.
func (b *Builder) Add(entry *audit.Entry) {
	verdict := b.matcher.check(entry)
	if verdict == excluded {
		return
	}

	e := &entry.Event
	if isSummary(e) {
		b.noteSummary(e, verdict)
	}
	if verdict == undecided {
		return
	}

	b.rowOf(e).add(e)
	if b.spec.HasChart && b.spec.By != ByMinute && !isEndEvent(e) {
		if minute := b.minuteOf(e); minute != nil {
			minute.add(e)
		} else {
			b.isChartTruncated = true
		}
	}
}

func (b *Builder) noteSummary(e *audit.Event, v verdict) {
	if isEndEvent(e) {
		if v == undecided {
			b.unfilteredStreams += e.Requests
		}
		return
	}

	switch {
	case isSampled(e) && !isInterrupted(e):
		b.sampled += e.Requests
	case v == undecided:
		b.unfiltered += e.Requests
	}

	if v == selected && clientDisconnected(e) {
		b.disconnected += e.Requests
	}
}

// rowOf returns the row that e belongs to.
func (b *Builder) rowOf(e *audit.Event) *tally {
	spec := &b.spec

	var row *tally
	switch {
	case isSummary(e) && !spec.By.takesSummaries():
		row = b.row(noDetails)
	case spec.By == ByMinute:
		row = b.minuteOf(e)
	case spec.By != ByEndpoint:
		row = b.row(spec.By.label(e))
	case spec.Filter.Endpoint != "": // use the filter's name, since the matches may be too few to infer {name} from
		row = b.row(Label{Name: spec.Filter.Endpoint})
	default:
		request := endpoint.Request{Method: e.Method, Path: e.Path, Route: e.Route}
		row = b.endpoints.Row(request, isSuspect(e) && spec.hidesUnknownPaths())
	}

	if row == nil {
		return b.row(furtherRows)
	}
	return row
}

// row returns the row for l, or nil if creating it would exceed MaxRows. Special rows like "(none)" are exempt from the limit.
func (b *Builder) row(l Label) *tally {
	row := b.rows[l]
	if row == nil && (len(b.rows) < b.spec.MaxRows || l.IsRemark) {
		row = &tally{}
		b.rows[l.clone()] = row
	}
	return row
}

// minuteOf returns the row for e's minute, or nil if creating it would exceed MaxRows.
func (b *Builder) minuteOf(e *audit.Event) *tally {
	minute := minuteOf(e)
	if b.minutes[minute] == nil && len(b.minutes) < b.spec.MaxRows {
		b.minutes[minute] = &tally{}
	}
	return b.minutes[minute]
}

// Report returns the finished report. The Builder must not be used afterward.
func (b *Builder) Report(source Source) *Report {
	found := b.endpoints.Finish()
	for name, row := range found.Rows {
		b.rows[Label{Name: name}] = row
	}
	if found.Unknown != nil {
		b.rows[unknownPaths] = found.Unknown
	}

	r := &Report{
		By: b.spec.By, Caveats: b.caveats(source, found.UnknownIsVague),
		rows: b.rows, minutes: b.minutes, start: cmp.Or(source.ReadBackTo, b.spec.Filter.Since), end: source.End,
		isTruncated:  !source.ReadBackTo.IsZero(),
		hasSuccesses: b.matcher.omits(source) == "", hasStatusFilter: b.spec.Filter.Status != 0,
		hasSampled: b.sampled > 0, countsSampled: !NeedsDetails(b.spec.Filter),
	}

	for _, row := range b.rows {
		r.total.merge(row)
	}
	if r.By == ByMinute {
		for _, row := range b.minutes {
			r.total.merge(row)
		}
	}
	return r
}

// caveats returns a sentence for each way in which the report is incomplete, most serious first.
func (b *Builder) caveats(source Source, unknownIsVague bool) (all []string) {
	addIf := func(applies bool, format string, args ...any) {
		if applies {
			all = append(all, fmt.Sprintf(format, args...))
		}
	}

	omits := b.matcher.omits(source)
	addIf(source.OmitsAll, "%s", omits)
	addIf(omits != "" && !source.OmitsAll, "%s Until then, reports show only error counts, without latencies, percentages or peaks.", omits)
	lacksOriginals := b.matcher.lacksOriginals(source)
	addIf(lacksOriginals != "", "%s", lacksOriginals)
	all = append(all, b.matcher.successes.caveats(source)...)
	addIf(b.sampled > 0, "The history has no details of %s without a credential. %s", humanize.Quantity(b.sampled, "request"), UseTheLog)
	all = slices.Concat(all, source.Losses)

	addIf(b.unfiltered > 0, "Not counted, because flood summaries don't contain the filtered fields: %s.", humanize.Quantity(b.unfiltered, "request"))
	addIf(b.unfilteredStreams > 0, "Not counted, because flood summaries don't contain the filtered fields: %s.", humanize.Quantity(b.unfilteredStreams, "stream"))
	addIf(b.disconnected > 0, "During a flood, %s ended with a client disconnect. "+
		"Flood summaries don't record durations, so these may have been failures too.", humanize.Quantity(b.disconnected, "request"))
	addIf(b.matcher.withoutPlan > 0, "%s", b.matcher.withoutPlanText())
	addIf(b.rows[furtherRows] != nil, "There are too many rows, so the rest are grouped under %s. Add a filter.", furtherRows.Name)
	addIf(b.isChartTruncated, "The time range is too long for the charts to show every minute. Choose a shorter one.")
	addIf(unknownIsVague, "There are too many unknown paths, so %s may include errors from known endpoints. Add a filter.", unknownPaths.Name)
	return all
}
