package report

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/text/humanize"
)

// Report has the sums of a Builder. It never changes, so it's safe for concurrent use.
type Report struct {
	By      By
	Caveats []string // a sentence for each way in which the report is incomplete, the gravest first

	rows    map[Label]*tally
	minutes map[int32]*tally
	total   tally

	start, end  time.Time // the span that was searched; either may be zero
	isTruncated bool      // true if the search has stopped at start, before it had read all

	hasSuccesses    bool // false if only errors were recorded
	hasStatusFilter bool // true with a filter on the status
	hasSampled      bool // true if summaries stand for requests without a credential
	countsSampled   bool // true if the total has those requests
}

// Row is a row of a report. A figure that the events don't give is Unknown.
type Row struct {
	Label

	Requests, Status4xx, Status5xx int64
	Failed                         int64
	FailedShare                    Share // the share of the row's requests that failed
	BrokeOff                       int64 // number of responses that broke off after their headers

	P50, P95, P99 MS // durations by the nearest rank, within 2 %
	OverheadP95   MS
	QueueP95      MS    // a request that didn't wait counts as 0
	TotalTime     MS    // sum of the durations
	TimeShare     Share // the row's share of all durations
	Peak          int64 // number of requests that arrived in the busiest clock minute

	First, Last time.Time // arrivals; zero in a row without requests
	SlowestID   string    // id of the slowest request; may be empty

	Streams Streams
}

// Other4xx returns the number of requests with a 4xx that haven't failed. People see this instead of Status4xx, so that no
// request is in two columns.
func (r *Row) Other4xx() int64 { return r.Status4xx + r.Status5xx - r.Failed }

// Order says by which figure rows are sorted, the highest first.
type Order string

// The orders.
const (
	OrderRequests Order = "requests"
	OrderTime     Order = "time"
	OrderP95      Order = "p95"
	OrderFailed   Order = "failed"
	OrderPeak     Order = "peak"
)

// Orders lists the orders, the default first.
var Orders = []Order{OrderRequests, OrderTime, OrderP95, OrderFailed, OrderPeak}

func (o Order) figure(r *Row) float64 {
	switch o {
	case OrderTime:
		return float64(r.TotalTime)
	case OrderP95:
		return float64(r.P95)
	case OrderFailed:
		return float64(r.Failed)
	case OrderPeak:
		return float64(r.Peak)
	case OrderRequests:
	}
	return float64(r.Requests)
}

// Table is the first rows of a report.
type Table struct {
	Rows  []Row
	Rest  *Row // the sum of the other rows; nil if there are none
	Total Row
	Shows Columns

	Streams *StreamTable // nil if no stream has ended
}

// Columns says which columns a table for people has. The others would be empty, or repeat another column.
type Columns struct {
	Project  bool // the project of a key or a user
	Results  bool // Other4xx and Failed
	BrokeOff bool
	Times    bool // P50, P95, OverheadP95 and TimeShare
	Queue    bool
	Peak     bool
	Last     bool
}

// Table returns up to limit rows. Minutes ignore both arguments: they're in order, and all are there.
func (r *Report) Table(order Order, limit int) Table {
	t := Table{Total: r.row(Label{Name: "(total)", IsRemark: true}, &r.total), Shows: r.columns()}
	if r.hasSampled && !r.countsSampled {
		t.Total.FailedShare = Unknown
	}

	rows := make([]Row, 0, len(r.rows))
	for label, tally := range r.rows {
		rows = append(rows, r.rowAmongOthers(label, tally))
	}
	if r.By == ByMinute {
		t.Rows = append(r.Minutes(), rows...)
		t.Streams = r.streamTable(t.Rows, order, limit)
		return t
	}

	slices.SortFunc(rows, func(a, b Row) int {
		if byFigure := cmp.Compare(order.figure(&b), order.figure(&a)); byFigure != 0 {
			return byFigure
		}
		return cmp.Or(cmp.Compare(b.Requests, a.Requests), cmp.Compare(a.Name, b.Name), cmp.Compare(a.ProjectID, b.ProjectID))
	})
	t.Rows, t.Rest = r.split(rows, limit)
	t.Streams = r.streamTable(rows, order, limit)
	return t
}

// split returns the first rows, and the sum of the others, which is nil if there are none.
func (r *Report) split(rows []Row, limit int) (first []Row, rest *Row) {
	if len(rows) <= limit {
		return rows, nil
	}

	var sum tally
	for _, row := range rows[limit:] {
		sum.merge(r.rows[row.Label])
	}
	label := Label{Name: "(" + humanize.Quantity(int64(len(rows)-limit), "more row") + ")", IsRemark: true}
	return slices.Clone(rows[:limit]), new(r.rowAmongOthers(label, &sum)) // a cached table would otherwise keep all rows
}

// longestFilled is the longest span whose empty minutes are shown.
const longestFilled = 24 * 60

// Minutes returns a row for each minute, the oldest first. It needs ByMinute or HasChart. A row's name has MinuteLayout.
func (r *Report) Minutes() (rows []Row) {
	minutes := slices.Sorted(maps.Keys(r.minutes))
	if len(minutes) == 0 {
		return nil
	}

	first := minutes[0]
	last := r.lastMinute(first, minutes[len(minutes)-1])
	if int64(last)-int64(first) <= longestFilled {
		minutes = minutes[:0]
		for i := range last - first + 1 {
			minutes = append(minutes, first+i)
		}
	}

	for _, minute := range minutes {
		rows = append(rows, r.minuteRow(minute, cmp.Or(r.minutes[minute], &tally{})))
	}
	return rows
}

// lastMinute returns the last minute to show, given the first and the last one with events. It goes on to the end of the
// search, because a silence until now is worth seeing.
func (r *Report) lastMinute(first, last int32) int32 {
	if searched := int32(r.end.Add(-1).Unix() / 60); !r.end.IsZero() && searched-first <= longestFilled { //nolint:gosec // see minuteOf
		return max(last, searched)
	}
	return last
}

func (r *Report) minuteRow(minute int32, t *tally) Row {
	row := r.row(minuteLabel(minute), t)
	if r.hasSampled && !r.countsSampled {
		row.FailedShare = Unknown
	}
	return row
}

// rowAmongOthers is like row, but leaves out the share of failures if some of the row's requests may be in summaries.
func (r *Report) rowAmongOthers(label Label, t *tally) Row {
	row := r.row(label, t)

	hasCredential := r.By.needsCredential() && !label.IsRemark
	hasItsSummaries := r.countsSampled && r.By.takesSummaries()
	if r.hasSampled && !hasCredential && !hasItsSummaries {
		row.FailedShare = Unknown
	}
	return row
}

func (r *Report) row(label Label, t *tally) Row {
	row := Row{
		Label: label, Requests: t.requests, Status4xx: t.status4xx, Status5xx: t.status5xx, Failed: t.failed, BrokeOff: t.brokeOff,
		First: t.first, Last: t.last, Streams: r.streams(t.streams),

		FailedShare: Unknown, TimeShare: Unknown, Peak: Unknown,
		P50: Unknown, P95: Unknown, P99: Unknown, OverheadP95: Unknown, QueueP95: Unknown, TotalTime: Unknown,
	}
	if !r.hasSuccesses { // figures of errors alone would mislead
		return row
	}

	row.Peak = t.minutes.highest()
	if !r.hasStatusFilter { // otherwise "100 %" would read as if every request failed
		row.FailedShare = shareOf(t.failed, t.requests)
	}

	timed := t.durations.count()
	if timed == 0 {
		return row
	}

	row.P50 = t.durations.percentile(50)
	row.P95 = t.durations.percentile(95)
	row.P99 = t.durations.percentile(99)
	row.OverheadP95 = t.overheads.percentile(95, t.overheads.sum())
	row.QueueP95 = t.waits.percentile(95, timed)
	row.TotalTime = t.durations.sum()
	row.TimeShare = shareOf(t.durations.micros, r.total.durations.micros)
	row.SlowestID = t.durations.longestID
	return row
}

func (r *Report) columns() Columns {
	return Columns{
		Project:  r.By == ByKey || r.By == ByUser,
		Results:  r.By != ByStatus,
		BrokeOff: r.total.brokeOff > 0,
		Times:    r.hasSuccesses,
		Queue:    r.hasSuccesses && len(r.total.waits.counts) > 0,
		Peak:     r.hasSuccesses && r.By != ByMinute,
		Last:     r.By != ByMinute,
	}
}

// IsEmpty reports whether no event was counted.
func (r *Report) IsEmpty() bool { return !r.HasRequests() && r.total.streams == nil }

// HasRequests is false if the report is empty, or has only the ends of streams that began before its span.
func (r *Report) HasRequests() bool { return !r.total.first.IsZero() }

// Heading says in one or two sentences how many requests the report has, and of which span.
func (r *Report) Heading(now time.Time) string {
	t := &r.total
	switch {
	case !r.HasRequests():
		return "No forwarded requests found."
	case !r.hasSuccesses:
		return humanize.Quantity(t.requests, "recorded request") + " " + spanText(t.first, t.last, now) + "."
	}

	return humanize.Quantity(t.requests, "request") + " " + spanText(t.first, t.last, now) + rateText(t.requests, t.last.Sub(t.first)) +
		r.silenceText(now) + ". Latency is measured up to the response headers."
}

// silenceText returns a text like ", but none since 03:25" if the search ends about now, and its last minute was silent.
// Otherwise the heading's rate would pass for the current one.
func (r *Report) silenceText(now time.Time) string {
	last := r.total.last
	endsNow := now.Sub(r.end) < time.Minute
	if !endsNow || r.end.Sub(last) < time.Minute {
		return ""
	}

	layout := "15:04"
	if !isSameDay(last, now) {
		layout = MinuteLayout
	}
	return ", but none since " + last.UTC().Format(layout)
}
