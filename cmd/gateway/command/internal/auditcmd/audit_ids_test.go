package auditcmd

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/audit/auditlog"
)

// IDs that a customer might quote in a support ticket.
const (
	ticketID    = "7f3c0e52-b7a9-4d38-85e2-a0917b3d4f86"
	ticketTrace = "4bf92f3577b34da6a3ce929d0e0e4736"
)

// ticketEvents returns one request from each of three projects. The second reuses the first one's load balancer ID as its request ID.
func ticketEvents() []audit.Event {
	events := []audit.Event{
		{RequestID: uuid.NewString(), Path: "/victim", ProxyRequestID: ticketID},
		{RequestID: ticketID, Path: "/copycat"},
		{RequestID: uuid.NewString(), Path: "/orders", ClientRequestID: "Import-7", UpstreamRequestID: "req_81", TraceID: ticketTrace},
	}
	for i := range events {
		e := &events[i]
		e.Time = time.Now()
		e.ProjectID = uuid.NewString()
		e.Operation = audit.Forward
		e.Method = http.MethodGet
		e.Status = http.StatusInternalServerError
	}
	return events
}

func ticketSearch() auditlog.Search {
	search := auditlog.Search{Archive: auditlog.InMemory(), Forwarded: configs.AuditErrors}
	for _, e := range ticketEvents() {
		search.Archive.Add(audit.NewEntry(e))
	}
	return search
}

// auditCommandFor serves admin and returns the start of a "gateway audit" command line that queries it.
func auditCommandFor(t *testing.T, admin http.Handler) string {
	server := httptest.NewServer(admin)
	t.Cleanup(server.Close)
	return "audit --admin " + server.URL + " "
}

// fileFlagFor writes the events to a new log file and returns a --file flag for it.
func fileFlagFor(t *testing.T, events ...audit.Event) string {
	var lines []byte
	for _, e := range events {
		lines = append(lines, audit.NewEntry(e).Line...)
	}

	path := filepath.Join(t.TempDir(), "audit.jsonl")
	if err := os.WriteFile(path, lines, 0o600); err != nil {
		t.Fatal(err)
	}
	return " --file " + path + " "
}

func TestAuditCommand_FindsEventsByAnyKindOfID(t *testing.T) {
	s := clitest.Terminal{T: t, App: app}
	for _, command := range []string{auditCommandFor(t, ticketSearch()), "audit" + fileFlagFor(t, ticketEvents()...)} {
		s.Succeeds(command+"import-7", "/orders", "Found by the client's X-Request-Id", `the trace id "`+ticketTrace, "GATEWAY_AUDIT_FORWARDED")
		s.Succeeds(command+"00-"+ticketTrace+"-00f067aa0ba902b7-01", "/orders", "Found by the trace id")
		s.Succeeds(command+"--csv --id req_81", ",Import-7,req_81,"+ticketTrace)
		s.Succeeds(command+ticketID, "/victim", "/copycat", "Not all of these events")
		s.Succeeds(command+"import-8", "No events found", "Other possible causes: - ", auditlog.NoProof, auditlog.SearchedIDs)

		if got := s.Run(strings.Fields(command + "--json " + ticketID)...); strings.Count(got.Stdout, "\n") != 1 || !strings.Contains(got.Stdout, "/copycat") {
			t.Errorf("%s--json: want only the event with that request id, but got\n%s", command, got)
		}
	}
}

func TestAuditCommand_SuggestsSearchingLogFilesInStrictMode(t *testing.T) {
	search := ticketSearch()
	search.IsStrict = true
	s := clitest.Terminal{T: t, App: app}

	for _, id := range []string{"import-8", "import-7"} { // the second ID has a match, but it may be another customer's request
		s.Succeeds(auditCommandFor(t, search)+id, "that succeed are in the audit log", "history begins at", "--file")
	}
}

func TestAuditCommand_ShowsRequestsInterruptedByACrash(t *testing.T) {
	project := uuid.NewString()
	var started, finished [3]audit.Event // start and result lines of three attempts with the same request ID
	for i := range started {
		e := audit.Event{RequestID: ticketID, Time: time.Unix(int64(i), 0), ProjectID: project, CredentialKind: "service_role", Method: "PUT", Path: fmt.Sprint("/pay/", i)}
		started[i] = e
		started[i].Begins = audit.Forward
		finished[i] = e
		finished[i].Operation = audit.Forward
		finished[i].Status = http.StatusOK
	}

	// The log was rotated during the second request, and the newer file is passed first.
	command := "audit" + fileFlagFor(t, finished[1], started[2]) + fileFlagFor(t, started[0], finished[0], started[1])
	const count = "no result in these files: 1."
	s := clitest.Terminal{T: t, App: app}

	s.Succeeds(command+"--path /pay/2", "PUT /pay/2", "begun", count)
	s.Succeeds(command+"--path /other", "No events found")
	for _, filter := range []string{"--path /pay", "--all --project " + project} {
		if got := s.Run(strings.Fields(command + filter)...); strings.Count(got.Stdout, "PUT /pay/") != 3 {
			t.Errorf("%s: want one row for each of three requests, but got\n%s", filter, got)
		}
		for _, format := range []string{" --json", " --csv"} {
			if got := s.Run(strings.Fields(command + filter + format)...); strings.Contains(got.Stdout, "/pay/2") || !strings.Contains(got.Stderr, count) {
				t.Errorf("%s: want the unfinished request counted but not listed, but got\n%s", filter+format, got)
			}
		}
	}
}
