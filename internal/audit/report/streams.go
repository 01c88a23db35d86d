package report

import (
	"cmp"
	"slices"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// Streams holds statistics for a row's streams that ended within the report's time range. Durations are measured from
// the arrival of the request. Values that can't be derived from the events are Unknown.
type Streams struct {
	Ends

	FirstByteP95   MS
	P50, P95       MS    // stream duration percentiles
	TotalTime      MS    // sum of the stream durations
	TimeShare      Share // the row's share of the report's total stream time
	Sent, Received int64 // bytes
	LongestID      string
}

// Ends counts streams, both in total and by what ended them.
type Ends struct {
	Count                                 int64
	ByAPI, ByClient, ByPolicy, ByShutdown int64
}

// streamTally aggregates the streams in one row.
type streamTally struct {
	ends               Ends
	firstBytes, totals durations
	sent, received     int64
}

func (s *streamTally) add(e *audit.Event) {
	n := max(1, e.Requests)
	s.ends.Count += n
	switch e.EndedBy {
	case eventcode.ByAPI:
		s.ends.ByAPI += n
	case eventcode.ByClient:
		s.ends.ByClient += n
	case eventcode.ByPolicy:
		s.ends.ByPolicy += n
	case eventcode.ByShutdown:
		s.ends.ByShutdown += n
	}
	if isSummary(e) {
		return
	}

	s.sent += e.BytesSent
	s.received += e.BytesReceived
	s.totals.add(MS(e.TotalMS), e.RequestID)
	if e.FirstByteMS > 0 {
		s.firstBytes.add(MS(e.FirstByteMS), "")
	}
}

func (s *streamTally) merge(from *streamTally) {
	s.ends.Count += from.ends.Count
	s.ends.ByAPI += from.ends.ByAPI
	s.ends.ByClient += from.ends.ByClient
	s.ends.ByPolicy += from.ends.ByPolicy
	s.ends.ByShutdown += from.ends.ByShutdown

	s.sent += from.sent
	s.received += from.received
	s.totals.merge(&from.totals)
	s.firstBytes.merge(&from.firstBytes)
}

// streams returns the statistics for t, which may be nil.
func (r *Report) streams(t *streamTally) Streams {
	s := Streams{FirstByteP95: Unknown, P50: Unknown, P95: Unknown, TotalTime: Unknown, TimeShare: Unknown, Sent: Unknown, Received: Unknown}
	if t == nil {
		return s
	}

	s.Ends = t.ends
	if !r.hasSuccesses || t.totals.count() == 0 { // statistics based only on interrupted streams would be misleading
		return s
	}

	s.FirstByteP95 = t.firstBytes.percentile(95)
	s.P50 = t.totals.percentile(50)
	s.P95 = t.totals.percentile(95)
	s.TotalTime = t.totals.sum()
	s.TimeShare = shareOf(t.totals.micros, r.total.streams.totals.micros)
	s.Sent = t.sent
	s.Received = t.received
	s.LongestID = t.totals.longestID
	return s
}

// StreamTable holds the top rows among those with streams. Its total is in Table.Total.
type StreamTable struct {
	Note string // explains what the statistics cover
	Rows []Row
	Rest *Row // the sum of the other rows; nil if there are none
}

// streamTable builds the stream table, or returns nil if no stream ended. Minute rows stay in chronological order.
// Other rows are sorted by total stream time, because a few long streams outweigh many short ones. OrderP95 sorts them
// by p95 instead.
func (r *Report) streamTable(all []Row, order Order, limit int) *StreamTable {
	if r.total.streams == nil {
		return nil
	}

	t := &StreamTable{Note: "Durations are measured from the arrival of the request."}
	if !r.hasSuccesses {
		t.Note = "Only recorded streams are included, such as those that were cut off."
	}
	for _, row := range all {
		if row.Streams.Count > 0 {
			t.Rows = append(t.Rows, row)
		}
	}
	if r.By == ByMinute {
		return t
	}

	slices.SortStableFunc(t.Rows, func(a, b Row) int {
		if order == OrderP95 {
			return cmp.Compare(b.Streams.P95, a.Streams.P95)
		}
		return cmp.Or(cmp.Compare(b.Streams.TotalTime, a.Streams.TotalTime), cmp.Compare(b.Streams.Count, a.Streams.Count))
	})
	t.Rows, t.Rest = r.split(t.Rows, limit)
	return t
}
