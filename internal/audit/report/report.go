package report

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/text/humanize"
)

// Report holds a Builder's results. It's immutable, so it's safe for concurrent use.
type Report struct {
	By      Dimension
	Caveats []string // a sentence for each way in which the report is incomplete, most serious first

	rows    map[Label]*tally
	minutes map[int32]*tally
	total   tally

	start, end  time.Time // the searched time range; either may be zero
	isTruncated bool      // true if the search stopped early and only got back as far as start

	hasSuccesses    bool // false if only errors were recorded
	hasStatusFilter bool
	hasSampled      bool // true if some requests without a credential appear only in summaries
	countsSampled   bool // true if the total includes the sampled requests
}

// Row is a row of a report. Values that can't be derived from the events are Unknown.
type Row struct {
	Label

	Requests, Status4xx, Status5xx int64
	Failed                         int64
	FailedShare                    Share // the share of the row's requests that failed
	Interrupted                    int64 // number of responses interrupted after their headers

	P50, P95, P99 MS // nearest-rank duration percentiles, accurate to 2%
	OverheadP95   MS
	QueueP95      MS    // a request that didn't wait counts as 0
	TotalTime     MS    // sum of the durations
	TimeShare     Share // the row's share of the report's total time
	Peak          int64 // number of requests that arrived in the busiest clock minute

	First, Last time.Time // first and last arrival times; zero if the row has no requests
	SlowestID   string    // id of the slowest request; may be empty

	Streams Streams
}

// Other4xx returns the number of 4xx responses that don't count as failures. Tables show it instead of Status4xx so
// that no request appears in two columns.
func (r *Row) Other4xx() int64 { return r.Status4xx + r.Status5xx - r.Failed }

// Order is the metric by which rows are sorted, highest first.
type Order string

// The supported sort orders.
const (
	OrderRequests Order = "requests"
	OrderTime     Order = "time"
	OrderP95      Order = "p95"
	OrderFailed   Order = "failed"
	OrderPeak     Order = "peak"
)

// Orders lists the sort orders, starting with the default.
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

// Table holds the top rows of a report.
type Table struct {
	Rows  []Row
	Rest  *Row // the sum of the other rows; nil if there are none
	Total Row
	Shows Columns

	Streams *StreamTable // nil if no stream has ended
}

// Columns specifies which columns to display. The others would be empty or redundant.
type Columns struct {
	Project     bool // the project of a key or a user
	Results     bool // Other4xx and Failed
	Interrupted bool
	Times       bool // P50, P95, OverheadP95 and TimeShare
	Queue       bool
	Peak        bool
	Last        bool
}

// Table returns up to limit rows in the given order. With ByMinute, it ignores both arguments and returns every minute
// in chronological order.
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

// split returns the first limit rows and the total of the rest, which is nil if there are none.
func (r *Report) split(rows []Row, limit int) (first []Row, rest *Row) {
	if len(rows) <= limit {
		return rows, nil
	}

	var sum tally
	for _, row := range rows[limit:] {
		sum.merge(r.rows[row.Label])
	}
	label := Label{Name: "(" + humanize.Quantity(int64(len(rows)-limit), "more row") + ")", IsRemark: true}
	return slices.Clone(rows[:limit]), new(r.rowAmongOthers(label, &sum)) // clone so that a cached table doesn't retain every row
}

// longestFilled is the longest time range, in minutes, for which empty minutes are shown.
const longestFilled = 24 * 60

// Minutes returns one row per minute, oldest first, named in MinuteLayout format. It requires ByMinute or HasChart.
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

// lastMinute returns the last minute to show, given the first and last minutes with events. It extends the range to the
// end of the search so that users can see if traffic has stopped.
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

// rowAmongOthers is like row, but omits FailedShare if some of the row's requests may be hidden in summaries.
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
		Label: label, Requests: t.requests, Status4xx: t.status4xx, Status5xx: t.status5xx, Failed: t.failed, Interrupted: t.interrupted,
		First: t.first, Last: t.last, Streams: r.streams(t.streams),

		FailedShare: Unknown, TimeShare: Unknown, Peak: Unknown,
		P50: Unknown, P95: Unknown, P99: Unknown, OverheadP95: Unknown, QueueP95: Unknown, TotalTime: Unknown,
	}
	if !r.hasSuccesses { // statistics based only on errors would be misleading
		return row
	}

	row.Peak = t.minutes.highest()
	if !r.hasStatusFilter { // with a status filter, "100%" would suggest that every request failed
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
		Project:     r.By == ByKey || r.By == ByUser,
		Results:     r.By != ByStatus,
		Interrupted: r.total.interrupted > 0,
		Times:       r.hasSuccesses,
		Queue:       r.hasSuccesses && len(r.total.waits.counts) > 0,
		Peak:        r.hasSuccesses && r.By != ByMinute,
		Last:        r.By != ByMinute,
	}
}

// IsEmpty reports whether no event was counted.
func (r *Report) IsEmpty() bool { return !r.HasRequests() && r.total.streams == nil }

// HasRequests reports whether the report contains any requests or interrupted responses. It returns false if the report
// has only end events, from streams that began before its time range.
func (r *Report) HasRequests() bool { return !r.total.first.IsZero() }

// Heading returns one or two sentences that give the report's request count and time range.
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

// silenceText returns text like ", but none since 03:25" if the search runs up to the present and found no requests in
// the last minute. Without this text, readers could mistake the heading's average rate for the current rate.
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
