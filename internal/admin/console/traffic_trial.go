package console

import (
	"net/netip"
	"slices"
	"time"

	"github.com/project-locks/gateway/internal/audit/report"
	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// TrialForm is the form for a dry run of a limit against recorded traffic.
type TrialForm struct {
	Fields        []string // limits that can be tested
	Field, Number string
	Kept          []Field // the view's other parameters, submitted as hidden fields
	Obstacle      error   // why the outcome can't be determined from the events
}

// trialForm returns the dry-run form, or nil if v isn't a dry run.
func (v view) trialForm() *TrialForm {
	if !v.has("try") {
		return nil
	}
	return &TrialForm{
		Fields: v.trialFields(), Field: v.get("try"), Number: v.get("per_minute"), Kept: v.without("try", "per_minute", "rows").hiddenFields(),
	}
}

// trialFields returns the limits offered in the form. A limit with any other period can be specified in the URL.
func (v view) trialFields() []string {
	fields := slices.Clone(report.LimitFields)
	for _, field := range []string{limitdef.RequestsPerDay, limitdef.CallerPerDay, v.get("try")} {
		if report.CanTry(field, v.has("route")) && !slices.Contains(fields, field) {
			fields = append(fields, field)
		}
	}
	return fields
}

func trialHeaders(limit report.Limit) []Header {
	peak := Header{Name: "Peak", Hint: "Requests in the busiest window"}
	over := Header{Name: "Windows over"}
	if limit.IsPerMinute() {
		peak = Header{Name: "Peak/min", Hint: "Requests in the busiest minute"}
		over = Header{Name: "Minutes over"}
	}
	return []Header{{Name: "Requests", Hint: "Requests that count toward the limit"}, peak, {Name: "Would refuse", IsSorted: true}, over}
}

func (c *Console) showTrial(data *trafficData, v view, result *reportResult) {
	if data.Trial.Obstacle = result.outcomeErr; result.outcomeErr != nil {
		return
	}

	data.Caveats = result.outcome.Caveats
	data.Heading = result.outcome.Totals(time.Now())
	all := result.outcome.Rows
	if len(all) == 0 {
		return
	}

	headers := trialHeaders(result.outcome.Limit)
	shown := all[:min(len(all), v.rows())]
	data.Table = &ReportTable{Name: capitalized(result.outcome.Limit.Sender()), Headers: headers, More: v.moreLink(len(shown), len(all) > len(shown))}
	for _, sender := range shown {
		row, _ := c.namedRow(v, result, kindOf(result.outcome.Limit, sender.Name), sender.Label)
		row.Cells = []Cell{countCell(sender.Requests, ""), countCell(sender.Peak, ""), countCell(sender.WouldRefuse, "over"), countCell(sender.WindowsOver, "")}
		for i, header := range headers {
			row.Cells[i].Label = header.Name
		}
		data.Table.Rows = append(data.Table.Rows, row)
	}
}

// kindOf determines whether a row of a dry run names a project, a client address or a user. The rows for a per-caller
// limit mix users and visitors, but a visitor's name is always an IP address or network.
func kindOf(limit report.Limit, name string) report.Dimension {
	_, addressErr := netip.ParseAddr(name)
	_, networkErr := netip.ParsePrefix(name)
	switch {
	case limit.Sender() == report.SenderProject:
		return report.ByProject
	case addressErr == nil || networkErr == nil:
		return report.ByClient
	}
	return report.ByUser
}
