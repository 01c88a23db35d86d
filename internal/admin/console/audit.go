package console

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/adminapi"
	"github.com/project-locks/gateway/internal/records/auditlog"
	"github.com/project-locks/gateway/internal/shell"
	"github.com/project-locks/gateway/internal/spelling"
)

const (
	pageEvents   = 100 // events on one page
	minuteLayout = "2006-01-02 15:04"
)

// Field is an input of the audit search.
type Field struct{ Name, Label, Example, Value string }

var auditFields = []Field{
	{Name: "project", Label: "Project", Example: "name or id"},
	{Name: "since", Label: "Since", Example: "2h, yesterday, 2026-12-17 14:00"},
	{Name: "until", Label: "Until", Example: "now"},
	{Name: "status", Label: "Status", Example: "429 or 5xx"},
	{Name: "user", Label: "User"},
	{Name: "key", Label: "Key id"},
	{Name: "path", Label: "Path starts with", Example: "/orders"},
	{Name: "lock", Label: "Lock", Example: "report:*"},
	{Name: "request_id", Label: "Request id"},
	{Name: "proxy_request_id", Label: "Load balancer's request id"},
}

type auditData struct {
	Fields  []Field
	Invalid error
	History *History
	Events  []EventRow // the latest first
	Older   string     // path of the page with older events; empty if there are none
	Omitted []string   // sentences about the kinds of requests that aren't recorded
	Command string     // command line that exports all events of this search
}

// audit serves the search form of the audit history, with a page of the events that match.
func (c *Console) audit(w http.ResponseWriter, r *http.Request) {
	data := auditData{Fields: slices.Clone(auditFields), History: c.history()}
	values, err := adminapi.ParseQuery(r.URL.RawQuery, auditlog.Parameters...)
	filters := data.fillIn(values)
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
	data.Omitted = auditlog.Omitted(c.AuditForwarded(), q, page)
	data.Command = exportCommand(filters)

	if !page.Next.IsZero() {
		filters.Set("cursor", auditlog.FormatCursor(page.Next))
		data.Older = "/requests?" + filters.Encode()
	}
	c.render(w, r, http.StatusOK, "audit", data)
}

// fillIn puts the values into the form. It returns those that aren't empty, because a browser also sends the empty fields.
func (data *auditData) fillIn(values url.Values) url.Values {
	filters := url.Values{}
	for i, field := range data.Fields {
		value := strings.TrimSpace(values.Get(field.Name))
		data.Fields[i].Value = value
		if value != "" {
			filters.Set(field.Name, value)
		}
	}
	return filters
}

// auditQuery returns the query for one page. Without filters, it finds the latest events. all has all parameters of the
// request, of which it uses the limit and the cursor.
func (c *Console) auditQuery(filters, all url.Values) (audit.Query, error) {
	values := url.Values{"limit": {cmp.Or(all.Get("limit"), strconv.Itoa(pageEvents))}, "cursor": {all.Get("cursor")}}
	maps.Copy(values, filters)
	if len(filters) == 0 {
		values.Set("since", "1970-01-02") // ParseQuery requires a filter, and this one matches every event
	}
	return auditlog.ParseQuery(values, c.Policy())
}

// exportCommand returns the command line for a search, or "" if it has no filters.
func exportCommand(filters url.Values) string {
	if len(filters) == 0 {
		return ""
	}

	words := []string{"gateway audit"}
	for _, field := range auditFields {
		// A link can put any text into a filter, and none of it may run when the command is pasted.
		value := shell.Quote(printable(filters.Get(field.Name)))
		switch {
		case !filters.Has(field.Name):
		case field.Name == "request_id":
			words = append(words, value)
		default:
			words = append(words, "--"+strings.ReplaceAll(field.Name, "_", "-"), value)
		}
	}
	return strings.Join(words, " ") + " --all --csv >audit.csv"
}

// printable replaces control characters, which a terminal would act on even within quotes.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if spelling.IsPrint(r) {
			return r
		}
		return '?'
	}, text)
}
