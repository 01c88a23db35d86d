package request_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
)

// newObservedFixture returns a fixture whose Observer can identify callers, as a real gateway's can.
func newObservedFixture(t *testing.T) *fixture {
	t.Helper()
	f := newFixture(t, requesttest.Released)
	f.App = server.NewApp(server.Observer{Audit: f.Records.Audit, Admission: f.locks.Admission}, nil)
	f.locks.AddRoutes(f.App)
	return f
}

func TestAudit_RecordsUnmatchedPathWithoutChargingIt(t *testing.T) {
	f := newObservedFixture(t)
	id := uuid.NewString()
	f.SendAs(id, http.MethodPost, "/locks/reports/daily/lease", "")
	f.Send(http.MethodPost, "/locksmith", "")

	events := f.Records.Archive.Recent()
	if len(events) != 1 {
		t.Fatalf("got %s, want one event, for the path below /locks", f.Records.Recent())
	}

	e := events[0]
	got := [...]any{e.RequestID, e.ProjectID, e.Operation, e.Method, e.Path, e.Status, e.Code}
	want := [...]any{id, f.Project.String(), telemetry.None, "POST", "/locks/reports/daily/lease", 404, protocol.CodeNotFound}
	if got != want {
		t.Errorf("event for an unmatched path: got %v, want %v", got, want)
	}
	if len(f.store.Commands) > 0 {
		t.Errorf("the store got %v, want no commands", f.store.Commands)
	}
}

func TestAudit_MasksSecretsInUnmatchedPath(t *testing.T) {
	const adopted = "legacy/key+0123456789=="
	long := "/locks/" + strings.Repeat("x", request.MaxAuditedPath-40) + "/"
	rest := strings.Repeat("/x", 50)

	for path, want := range map[string]string{
		"/locks/job/lease/" + uuid.NewString():   "/locks/job/lease/[uuid]",
		"/locks/job/renew?password=secret":       "/locks/job/renew",
		"/locks/job/" + issuedkey.New("sk-"):     "/locks/job/sk-[token]",
		"/locks/job/" + adopted:                  "/locks/job/[token]",
		"/locks/job/" + url.PathEscape(adopted):  "/locks/job/[token]",
		"/locks/job/" + url.QueryEscape(adopted): "/locks/job/[token]",
		long + uuid.NewString() + rest:           humanize.Truncate(long+"[uuid]"+rest, request.MaxAuditedPath),
	} {
		f := newObservedFixture(t)
		f.Key = adopted
		f.Send(http.MethodDelete, path, "")
		if events := f.Records.Archive.Recent(); len(events) != 1 || events[0].Path != want {
			t.Errorf("%s: got %s, want one event with the path %s", path, f.Records.Recent(), want)
		}
	}
}

func TestAudit_CapsUnmatchedPathsDespiteValidKey(t *testing.T) {
	f := newObservedFixture(t)
	f.Records.Strict = true // raises the cap for a valid key's other refusals
	for range 2 * request.CappedLines {
		f.Send(http.MethodGet, "/locks/a/b", "")
	}
	if got := len(f.Records.Recent()); got != request.CappedLines {
		t.Errorf("got %d events for %d requests, want %d", got, 2*request.CappedLines, request.CappedLines)
	}

	f.Key = "invalid"
	f.Send(http.MethodGet, "/locks/a", "")
	if got := len(f.Records.Recent()); got != request.CappedLines+1 {
		t.Errorf("got %d events after a 401, want %d: the 404s must not hide it", got, request.CappedLines+1)
	}
}
