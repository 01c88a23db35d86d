package middleware

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// newObservedFixture returns a fixture whose Observer can identify callers, as a real gateway's can.
func newObservedFixture(t *testing.T) *fixture {
	t.Helper()
	f := newFixture(t, released)
	f.app = NewApp(Observer{Audit: f.records.Audit, Admission: f.locks.Admission}, nil)
	f.locks.AddRoutes(f.app)
	return f
}

func TestAudit_RecordsUnmatchedPathWithoutChargingIt(t *testing.T) {
	f := newObservedFixture(t)
	id := uuid.NewString()
	f.sendAs(id, http.MethodPost, "/locks/reports/daily/lease", "")
	f.send(http.MethodPost, "/locksmith", "")

	events := f.records.archive.Recent()
	if len(events) != 1 {
		t.Fatalf("got %s, want one event, for the path below /locks", f.records.Recent())
	}

	e := events[0]
	got := [...]any{e.RequestID, e.ProjectID, e.Operation, e.Method, e.Path, e.Status, e.Code}
	want := [...]any{id, f.project.String(), telemetry.None, "POST", "/locks/reports/daily/lease", 404, protocol.CodeNotFound}
	if got != want {
		t.Errorf("event for an unmatched path: got %v, want %v", got, want)
	}
	if len(f.store.commands) > 0 {
		t.Errorf("the store got %v, want no commands", f.store.commands)
	}
}

func TestAudit_MasksSecretsInUnmatchedPath(t *testing.T) {
	const adopted = "legacy/key+0123456789=="
	long := "/locks/" + strings.Repeat("x", maxAuditedPath-40) + "/"
	rest := strings.Repeat("/x", 50)

	for path, want := range map[string]string{
		"/locks/job/lease/" + uuid.NewString():   "/locks/job/lease/[uuid]",
		"/locks/job/renew?password=secret":       "/locks/job/renew",
		"/locks/job/" + issuedkey.New("sk-"):     "/locks/job/sk-[token]",
		"/locks/job/" + adopted:                  "/locks/job/[token]",
		"/locks/job/" + url.PathEscape(adopted):  "/locks/job/[token]",
		"/locks/job/" + url.QueryEscape(adopted): "/locks/job/[token]",
		long + uuid.NewString() + rest:           humanize.Truncate(long+"[uuid]"+rest, maxAuditedPath),
	} {
		f := newObservedFixture(t)
		f.key = adopted
		f.send(http.MethodDelete, path, "")
		if events := f.records.archive.Recent(); len(events) != 1 || events[0].Path != want {
			t.Errorf("%s: got %s, want one event with the path %s", path, f.records.Recent(), want)
		}
	}
}

func TestAudit_CapsUnmatchedPathsDespiteValidKey(t *testing.T) {
	f := newObservedFixture(t)
	f.records.Strict = true // raises the cap for a valid key's other refusals
	for range 2 * cappedLines {
		f.send(http.MethodGet, "/locks/a/b", "")
	}
	if got := len(f.records.Recent()); got != cappedLines {
		t.Errorf("got %d events for %d requests, want %d", got, 2*cappedLines, cappedLines)
	}

	f.key = "invalid"
	f.send(http.MethodGet, "/locks/a", "")
	if got := len(f.records.Recent()); got != cappedLines+1 {
		t.Errorf("got %d events after a 401, want %d: the 404s must not hide it", got, cappedLines+1)
	}
}

func TestUnmatchedPath_IsOmittedIfTooLongToSearchForTheCredential(t *testing.T) {
	key := strings.Repeat("x", auth.MaxLength+1)
	var h fasthttp.RequestHeader
	h.SetRequestURI("/locks/job/" + key)
	h.Set("Authorization", "Bearer "+key)

	if got := unmatchedPath(&h); got != "" {
		t.Errorf("with a credential of %d bytes in the path: got the path %q, want none", len(key), got)
	}
}
