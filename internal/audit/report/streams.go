package report

import (
	"cmp"
	"slices"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// Streams has the figures of a row's streams that have ended in the report's span. Their times begin when the request
// arrives. A figure that the events don't give is Unknown.
type Streams struct {
	Ends

	FirstByteP95   MS
	P50, P95       MS    // times until the end
	TotalTime      MS    // sum of the times until the end
	TimeShare      Share // the row's share of all streams' time
	Sent, Received int64 // bytes
	LongestID      string
}

// Ends counts streams, and the sides that have ended them.
type Ends struct {
	Count                                 int64
	ByAPI, ByClient, ByPolicy, ByShutdown int64
}

// streamTally adds up the streams of one row.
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

// streams returns the figures of a tally, which may be nil.
func (r *Report) streams(t *streamTally) Streams {
	s := Streams{FirstByteP95: Unknown, P50: Unknown, P95: Unknown, TotalTime: Unknown, TimeShare: Unknown, Sent: Unknown, Received: Unknown}
	if t == nil {
		return s
	}

	s.Ends = t.ends
	if !r.hasSuccesses || t.totals.count() == 0 { // figures of the streams that were cut off alone would mislead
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

// StreamTable is the first rows of a report that have streams. Its total is that of the Table.
type StreamTable struct {
	Note string // says what the figures cover
	Rows []Row
	Rest *Row // the sum of the other rows; nil if there are none
}

// streamTable returns nil if no stream has ended. Minutes stay in order. Other rows are sorted by their streams' time,
// because a few long streams outweigh many short ones, or with OrderP95 by their p95.
func (r *Report) streamTable(all []Row, order Order, limit int) *StreamTable {
	if r.total.streams == nil {
		return nil
	}

	t := &StreamTable{Note: "Durations are measured from the arrival of the request."}
	if !r.hasSuccesses {
		t.Note = "These are only the recorded streams, such as those that were cut off."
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
