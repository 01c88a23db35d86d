package console

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"strconv"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/requestid"
)

const (
	pageEvents   = 100 // events per page
	minuteLayout = "2006-01-02 15:04"
)

type auditData struct {
	Form     Form
	Invalid  error
	History  *History
	Events   []EventRow // newest first
	Older    string     // path of the page with older events; empty if there are none
	Omitted  OmittedRequests
	Coverage string
	Command  string // CLI command that exports all matching events
}

// audit serves the audit search form and one page of matching events.
func (c *Console) audit(w http.ResponseWriter, r *http.Request) {
	values, err := adminapi.ParseQuery(r.URL.RawQuery, auditlog.Parameters...)
	filters := auditFilters(values)
	data := auditData{Form: newForm(auditlog.Filters, filters), History: c.history()}

	var q audit.Query
	if err == nil {
		q, err = c.auditQuery(filters, values)
	}
	if err != nil {
		data.Invalid = err
		c.render(w, r, http.StatusBadRequest, "audit", data)
		return
	}

	page := data.History.find(r.Context(), q)
	data.History.readCoverage(r.Context())
	data.Events = c.eventRows(page.Entries)
	data.Omitted = c.omitted(r.Context(), data.History, q, page)
	data.Coverage = data.History.coverageFor(q, page)
	data.Command = exportCommand(filters)

	if !page.Next.IsZero() {
		filters.Set("cursor", auditlog.FormatCursor(page.Next))
		data.Older = "/requests?" + filters.Encode()
	}
	c.render(w, r, http.StatusOK, "audit", data)
}

// auditFilters extracts the audit filters from values. It reduces a pasted error to its request ids.
func auditFilters(values url.Values) url.Values {
	filters := nonEmptyValues(values, auditlog.Filters)
	if filters.Has("id") {
		filters.Set("id", requestid.Redact(filters.Get("id")))
	}
	return filters
}

// auditQuery builds the query for one page of results. With no filters, the query matches the latest events. The limit
// and cursor come from the last argument, which holds all of the request's query parameters.
func (c *Console) auditQuery(filters, all url.Values) (audit.Query, error) {
	values := url.Values{"limit": {cmp.Or(all.Get("limit"), strconv.Itoa(pageEvents))}, "cursor": {all.Get("cursor")}}
	maps.Copy(values, filters)
	if len(filters) == 0 {
		values.Set("since", "1970-01-02") // ParseQuery requires a filter, and this one matches every event
	}
	return auditlog.ParseQuery(values, c.Policy())
}

// exportCommand returns the CLI command that exports the events matching filters, or "" if there are no filters.
func exportCommand(filters url.Values) string {
	if len(filters) == 0 {
		return ""
	}
	return "gateway audit" + flagsOf(filters) + " --all --csv >audit.csv"
}
