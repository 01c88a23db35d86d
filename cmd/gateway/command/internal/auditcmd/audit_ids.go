package auditcmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/internal/table"
	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/audit/requestid"
)

// idMatches wraps an eventPrinter and records which kinds of ID matched the search.
type idMatches struct {
	eventPrinter
	id string // value of the "id" filter, if any

	matchedRequestID bool     // whether id matched the gateway's own request ID in any event
	otherKinds       []string // other kinds of ID that matched, such as the trace ID
	first            *audit.Entry
	spansProjects    bool // whether the events belong to more than one project
}

func (m *idMatches) print(e *audit.Entry) {
	m.eventPrinter.print(e)
	if m.id == "" {
		return
	}

	m.first = cmp.Or(m.first, e)
	m.spansProjects = m.spansProjects || e.ProjectID != m.first.ProjectID
	m.matchedRequestID = m.matchedRequestID || requestid.Matches(m.id, e.RequestID)
	for _, id := range auditlog.OtherIDs(e) {
		if requestid.Matches(m.id, id.Value) && !slices.Contains(m.otherKinds, id.Name) {
			m.otherKinds = append(m.otherKinds, id.Name)
		}
	}
}

// explain warns if the printed events may include other customers' requests. The elsewhere argument tells the user
// where else to look for the request.
func (m *idMatches) explain(notes io.Writer, elsewhere string) {
	switch {
	case !m.matchedRequestID && len(m.otherKinds) > 0:
		fmt.Fprintf(notes, "Found by %s, not by the gateway's own request id. %s\n", strings.Join(m.otherKinds, " and "), auditlog.SharedIDs)
		fmt.Fprintln(notes, elsewhere)
	case m.spansProjects:
		fmt.Fprintln(notes, "Not all of these events belong to the same project.", auditlog.SharedIDs)
	}
}

// explainMiss reports that an ID wasn't found and lists the possible causes, most likely first. On a terminal, it
// prints the summary argument instead of the list.
//
// It also says that a missing event proves nothing. Otherwise users might read "successes aren't recorded" and conclude
// that their request succeeded.
func explainMiss(notes io.Writer, miss, summary string, causes []string) {
	if table.IsTerminal(notes) {
		fmt.Fprintln(notes, miss, summary)
		fmt.Fprintln(notes, auditlog.NoProof)
		return
	}

	fmt.Fprintln(notes, miss, causes[0])
	fmt.Fprintln(notes, "\nOther possible causes:")
	for _, cause := range causes[1:] {
		fmt.Fprintln(notes, "  -", cause)
	}
	fmt.Fprintln(notes, auditlog.NoProof)
}

// searchedIDs describes which kinds of ID the search covers.
func (f auditFlags) searchedIDs() string {
	switch filters := f.search.Filters; {
	case filters.Has("request_id"):
		return "The search covers only X-Volcano-Request-Id. For an X-Request-Id or a trace id, use --id."
	case filters.Has("proxy_request_id"):
		return "The search covers only a load balancer's X-Request-Id on forwarded requests. For any other id, use --id."
	}
	return auditlog.SearchedIDs
}
