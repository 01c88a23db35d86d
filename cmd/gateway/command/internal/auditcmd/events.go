package auditcmd

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"sync"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/adminclient"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/report"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// eventPrinter prints events in one format. If print fails, flush and close return the error.
type eventPrinter interface {
	print(*audit.Entry)
	flush() error // writes buffered events to free their memory
	close() error // writes the remaining events and ends the output
}

// eventTable prints events as a human-readable table. It prints nothing if there are no events.
type eventTable struct {
	out   io.Writer
	table *table.Table
	names func() adminclient.ProjectNames

	hasDetails bool     // whether to print each request's timings and other IDs below the table
	details    []string // detail lines not yet printed
}

// newEventTable returns a table for a search with the given filters. The table calls the names function once, when it
// prints its first event.
func newEventTable(out io.Writer, filters url.Values, names func() adminclient.ProjectNames) *eventTable {
	project := table.Required
	if filters.Has("project") { // Column.Filter won't work here: the filter may be a UUID, but the cells show names
		project = table.Redundant
	}

	columns := []table.Column{
		{Heading: "ARRIVED (UTC)"},
		{Heading: "REQUEST ID", NoLabel: true},
		{Heading: "GATEWAY", Priority: table.Detail},
		{Heading: "PROJECT", Priority: project, NoLabel: true},
		{Heading: "OPERATION", Filter: filters.Get("operation"), NoLabel: true},
		{Heading: "LOCK OR PATH", Filter: mask.Name(filters.Get("lock")), NoLabel: true},
		{Heading: "CALLER", NoLabel: true},
		{Heading: "TIME TO HEADERS", Priority: table.RequiredIf(filters.Has("slower_than")), NoLabel: true},
		{Heading: "STATUS", Filter: filters.Get("status"), NoLabel: true},
		{Heading: "RESULT", NoLabel: true},
	}
	return &eventTable{out: out, table: table.New(out, columns), names: sync.OnceValue(names)}
}

func (t *eventTable) print(e *audit.Entry) {
	e = withMaskedNames(e)
	cells := []string{
		report.Arrival(&e.Event).UTC().Format(arrivalLayout), e.RequestID, e.Gateway, t.names().Label(e.ProjectID),
		cmp.Or(e.Operation, e.Begins), eventTarget(e), eventCaller(e), eventDuration(e),
		unlessZero(int64(e.Status)), auditlog.Result(e) + eventLease(e) + eventQuota(e) + eventCharge(e),
	}
	t.table.Add(cells...)

	if t.hasDetails {
		t.details = append(t.details, eventTimes(e), eventIDs(e))
	}
}

func (t *eventTable) flush() error { return errors.Join(t.table.Flush(), t.printDetails()) }

func (t *eventTable) close() error { return errors.Join(t.table.Close(), t.printDetails()) }

func (t *eventTable) printDetails() error {
	_, err := io.WriteString(t.out, strings.Join(t.details, ""))
	t.details = nil
	return err
}

const arrivalLayout = "2006-01-02 15:04:05.000"

func eventDuration(e *audit.Entry) string { return report.Duration(&e.Event).String() }

// eventTimes returns a line with the request's timing breakdown, or "" if the event has none.
func eventTimes(e *audit.Entry) string {
	times := report.Times(&e.Event)
	if times == "" {
		return ""
	}
	if e.Upstream != "" {
		times += " at instance " + spelling.Printable(e.Upstream)
	}
	return fmt.Sprintf("The request at %s took %s: %s.\n", e.Time.UTC().Format("15:04:05.000"), eventDuration(e), times)
}

// eventIDs returns a line listing the IDs that identify the request in other systems' logs, or "" if there are none.
func eventIDs(e *audit.Entry) string {
	var ids []string
	for _, id := range auditlog.OtherIDs(e) {
		ids = append(ids, fmt.Sprintf("%s %q", id.Name, id.Value))
	}
	repeatsUsualLine := e.Begins != "" || e.Operation == audit.Stream
	if len(ids) == 0 || repeatsUsualLine {
		return ""
	}
	return fmt.Sprintf("The request at %s has %s.\n", e.Time.UTC().Format("15:04:05.000"), strings.Join(ids, ", "))
}

func eventTarget(e *audit.Entry) string {
	if e.Method != "" {
		return e.Method + " " + e.Path
	}
	return e.LockKey
}

// eventCaller returns the request's user or key ID, followed by the client address.
func eventCaller(e *audit.Entry) string {
	return strings.TrimPrefix(cmp.Or(e.UserID, e.KeyID)+" at "+e.Client, " at ")
}

func eventLease(e *audit.Entry) string {
	if e.FencingToken == 0 {
		return ""
	}
	return fmt.Sprintf(" (lease %d of %s)", e.FencingToken, cmp.Or(e.Holder, "an unnamed holder"))
}

// eventQuota formats the used and allowed amounts of the limit that refused the request, if any.
func eventQuota(e *audit.Entry) string {
	hasNoCount := e.Limit == "" || e.Limit == limitdef.MaxLeases // if QuotaUsed and QuotaLimit are set, they describe another limit
	if hasNoCount || e.QuotaLimit == 0 {
		return ""
	}
	return fmt.Sprintf(" (%d of %d)", e.QuotaUsed, e.QuotaLimit)
}

func eventCharge(e *audit.Entry) string {
	switch {
	case e.CostEstimated:
		return fmt.Sprintf(" (charged an estimate of %d)", e.Credits)
	case e.Credits == 0:
		return ""
	}
	return fmt.Sprintf(" (charged %d %s)", e.Credits, humanize.Plural(e.Credits, "credit"))
}

// eventLines prints events as JSON lines, in the audit log's format.
type eventLines struct{ out *bufio.Writer }

func newEventLines(out io.Writer) eventLines { return eventLines{bufio.NewWriter(out)} }

func (l eventLines) print(e *audit.Entry) { table.WritePrintableJSON(l.out, string(e.Line)) }

func (l eventLines) flush() error { return l.out.Flush() }

func (l eventLines) close() error { return l.flush() }

// withMaskedNames returns a copy of e with names masked for display. Gateways up to 0.16.0 logged them unmasked.
func withMaskedNames(e *audit.Entry) *audit.Entry {
	masked := *e
	auditlog.MaskNames(&masked.Event)
	return &masked
}
