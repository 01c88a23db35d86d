package console

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/project-locks/gateway/internal/admin/internal/display"
	"github.com/project-locks/gateway/internal/audit/report"
)

const (
	minBars  = 16 // charts with fewer bars are padded on the left so that the bars aren't too wide
	maxBars  = 75
	maxTicks = 5
)

// TitledChart is a chart with its heading.
type TitledChart struct {
	Title string
	Chart Chart
}

var (
	resultSeries   = []Series{{"used", "OK"}, {"refused", "4xx"}, {"failed", "failed"}}
	durationSeries = []Series{{"used", "p50"}, {"tail", "p95"}}
)

// plot holds the data for a report's charts.
type plot struct {
	view   view
	steps  []report.Step
	unread *UnreadArea // nil if the report covers its whole time range; Width isn't set yet
}

// charts returns a chart of requests by result and, if hasTimes is true, a chart of their durations.
func (p plot) charts(hasTimes bool) []TitledChart {
	steps := p.steps
	if len(steps) == 0 {
		return nil
	}

	unit := " by minute"
	if length := steps[0].End.Sub(steps[0].Start); length > time.Minute {
		unit = " in " + stepText(length) + " intervals"
	}

	results := func(s *report.Step) []int64 {
		return []int64{s.Requests - s.Other4xx() - s.Failed, s.Other4xx(), s.Failed}
	}
	if !hasTimes {
		title := "Recorded requests" + unit
		return []TitledChart{{title, p.chart(title, resultSeries, results)}}
	}

	requests := "Requests" + unit
	durations := "Duration" + unit
	return []TitledChart{{requests, p.chart(requests, resultSeries, results)}, {durations, p.percentileChart(durations)}}
}

// chart draws a bar for each step. Any unread time range is shown as a shaded area to the left of the bars. That area
// isn't drawn to scale, because it could crowd out the bars.
func (p plot) chart(label string, series []Series, values func(*report.Step) []int64) Chart {
	space := max(0, minBars-len(p.steps))
	if p.unread != nil {
		space = max(space, (len(p.steps)+2)/3) // reserve a quarter of the chart so that the label fits
	}

	columns := append(make([]Column, space), stepColumns(p.view, p.steps, values)...)
	chart := newChart(label, series, columns, 0, "")
	if p.unread != nil {
		chart.Unread = &UnreadArea{Width: chart.Bars[space].X, Text: p.unread.Text, Link: p.unread.Link}
	}
	return chart
}

// percentileChart draws each step's p95 as a bar, with the part below p50 in a darker shade.
func (p plot) percentileChart(label string) Chart {
	micros := func(ms report.MS) int64 { return int64(max(0, ms) * 1000) }
	chart := p.chart(label, durationSeries, func(s *report.Step) []int64 { return []int64{micros(s.P50), micros(s.P95) - micros(s.P50)} })

	// The default labels and tooltips show counts, so replace them with durations.
	top := report.MS(chart.top) / 1000
	chart.Grid[0].Text = top.String()
	chart.Grid[1].Text = (top / 2).String()
	bars := chart.Bars[len(chart.Bars)-len(p.steps):]
	for i, step := range p.steps {
		if step.P50 != report.Unknown {
			bars[i].Title = fmt.Sprintf("%s: p50 %s, p95 %s", bars[i].Name, step.P50, step.P95)
		}
	}
	return chart
}

// stepColumns returns a chart column for each step. Each column links to the same view, narrowed to that step's time range.
func stepColumns(v view, steps []report.Step, values func(*report.Step) []int64) (columns []Column) {
	length := steps[0].End.Sub(steps[0].Start)
	every := tickInterval(length, len(steps))

	layout := "15:04"
	if steps[len(steps)-1].End.Sub(steps[0].Start) > day+length {
		layout = "2 Jan 15:04"
	}
	tickLayout := "15:04"
	if every >= day {
		tickLayout = "2 Jan"
	}

	for _, step := range steps {
		column := Column{Name: step.Start.Format(layout), Link: v.during(step.Start, step.End).path(), Values: values(&step), IsPartial: step.IsPartial}
		if step.Start.Truncate(every).Equal(step.Start) {
			column.Tick = step.Start.Format(tickLayout)
		}
		columns = append(columns, column)
	}

	if !slices.ContainsFunc(columns, func(c Column) bool { return c.Tick != "" }) {
		columns[0].Tick = steps[0].Start.Format(tickLayout)
	}
	return columns
}

// tickInterval returns the interval between axis labels: a round multiple of the step length, chosen so that only a few
// steps are labeled.
func tickInterval(length time.Duration, steps int) time.Duration {
	shortest := length * time.Duration(max(steps, minBars)) / maxTicks
	for _, minutes := range []time.Duration{5, 10, 15, 30, 60, 120, 180, 360, 720} {
		if every := minutes * time.Minute; every >= shortest && every%length == 0 {
			return every
		}
	}

	unit := max(length, day)
	return (shortest + unit - 1) / unit * unit
}

// stepText formats a whole number of minutes, hours or days.
func stepText(length time.Duration) string {
	text, _, _ := strings.Cut(display.Span(length), " 0 ") // "5 min 0 s" becomes "5 min"
	return text
}
