package console

import (
	"slices"

	"github.com/project-locks/gateway/internal/audit/report"
)

// StreamTable is the Traffic page's second table, which summarizes streams that have ended.
type StreamTable struct {
	Note  string
	Table *ReportTable
}

// streamColumn defines a column of stream statistics.
type streamColumn struct {
	name, hint string
	isShown    bool
	cell       func(s *report.Streams) Cell
}

func streamColumns(hasTimes bool, total *report.Streams) []streamColumn {
	const untilEnd = "Time from request arrival to the end of the stream"
	all := []streamColumn{
		{"Streams", "", true, func(s *report.Streams) Cell { return countCell(s.Count, "") }},
		{"Ended by API", "The API completed or aborted the stream", true, func(s *report.Streams) Cell { return countCell(s.ByAPI, "") }},
		{"Client closed", "", true, func(s *report.Streams) Cell { return countCell(s.ByClient, "") }},
		{"Cut by policy", "For example, by a revocation or suspension", true, func(s *report.Streams) Cell { return countCell(s.ByPolicy, "") }},
		{"By shutdown", "Closed by a gateway shutdown", total.ByShutdown > 0, func(s *report.Streams) Cell { return countCell(s.ByShutdown, "") }},
		{"First byte p95", "Time from request arrival to the first byte of the body", hasTimes, func(s *report.Streams) Cell { return Cell{Text: s.FirstByteP95.String()} }},
		{"Total p50", untilEnd, hasTimes, func(s *report.Streams) Cell { return Cell{Text: s.P50.String()} }},
		{"Total p95", untilEnd, hasTimes, func(s *report.Streams) Cell { return Cell{Text: s.P95.String()} }},
		{"Time share", "Share of total stream time", hasTimes, func(s *report.Streams) Cell { return shareCell(s.TimeShare) }},
		{"Sent", "Bytes sent to clients", hasTimes, func(s *report.Streams) Cell { return bytesCell(s.Sent) }},
		{"Received", "Bytes received from WebSocket clients", total.Received > 0, func(s *report.Streams) Cell { return bytesCell(s.Received) }},
	}
	return slices.DeleteFunc(all, func(column streamColumn) bool { return !column.isShown })
}

func bytesCell(n int64) Cell {
	cell := countCell(n, "")
	cell.Text = report.Bytes(n)
	return cell
}

// streamTable builds the table of ended streams. It returns nil if there are none.
func (c *Console) streamTable(v view, result *reportResult, table report.Table) *StreamTable {
	streams := table.Streams
	if streams == nil {
		return nil
	}

	t := &ReportTable{Name: rowName(v.by())}
	if v.by() != report.ByMinute { // a by-minute table always shows every row
		t.More = v.moreLink(len(streams.Rows), streams.Rest != nil)
	}
	columns := streamColumns(table.Shows.Times, &table.Total.Streams)
	for _, column := range columns {
		t.Headers = append(t.Headers, Header{Name: column.name, Hint: column.hint})
	}

	for _, row := range streams.Rows {
		shown, rowView := c.namedRow(v, result, v.by(), row.Label)
		if rowView != nil {
			shown.Events = result.inSpan(v).only(v.by(), row.Label).streamsPath()
		}
		t.Rows = append(t.Rows, withStreams(shown, &row.Streams, columns))
	}

	for _, sum := range []*report.Row{streams.Rest, &table.Total} {
		if sum != nil {
			t.Sums = append(t.Sums, withStreams(ReportRow{Name: sum.Name, IsRemark: true}, &sum.Streams, columns))
		}
	}
	return &StreamTable{streams.Note, t}
}

// withStreams appends one cell of stream statistics per column to the row and returns the row.
func withStreams(shown ReportRow, s *report.Streams, columns []streamColumn) ReportRow {
	for _, column := range columns {
		cell := column.cell(s)
		cell.Label = column.name
		shown.Cells = append(shown.Cells, cell)
	}

	shown.Longest = requestPath(s.LongestID)
	return shown
}
