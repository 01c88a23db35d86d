package request_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/audit/auditlog"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// lookup queries the audit lines.
func lookup(f *fixture, query string) (status int, contentType, body string) {
	recorder := httptest.NewRecorder()
	auditlog.Search{Archive: f.Records.Archive}.ServeHTTP(recorder, httptest.NewRequestWithContext(f.T.Context(), http.MethodGet, "/audit?"+query, nil))
	return recorder.Code, recorder.Header().Get("Content-Type"), recorder.Body.String()
}

func TestAuditQuery_FindsLinesByRequestID(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	const id = "6BA7B810-9dad-41d1-80b4-00c04fd430c9"
	f.Send(http.MethodDelete, "/locks/other", "")
	for _, key := range []string{"first", "second"} {
		f.SendAs(id, http.MethodDelete, "/locks/"+key, "")
	}
	for name, query := range map[string]string{"as sent": id, "in lower case": strings.ToLower(id), "in upper case": strings.ToUpper(id)} {
		t.Run(name, func(t *testing.T) {
			status, contentType, body := lookup(f, "request_id="+query)
			var lines []struct {
				RequestID string `json:"request_id"`
				LockKey   string `json:"lock_key"`
			}
			if err := json.Unmarshal([]byte(body), &lines); err != nil || status != http.StatusOK || contentType != "application/json" {
				t.Fatalf("lookup: got %d %s %s (decoding error: %v), want 200 with JSON", status, contentType, body, err)
			}
			if len(lines) != 2 || lines[0].LockKey != "first" || lines[1].LockKey != "second" || lines[0].RequestID != id {
				t.Errorf("lookup: got %s, want the lines for locks first and second, with request ID %s", body, id)
			}
		})
	}
}

func TestAuditQuery_UnknownOrInvalidRequestID(t *testing.T) {
	f := newFixture(t, nil)
	for name, c := range map[string]struct {
		query  string
		status int
		body   string
	}{
		"an unused id":    {"request_id=" + uuid.NewString(), 200, "[\n]\n"},
		"no id":           {"", 400, protocol.CodeInvalidRequest},
		"an empty id":     {"request_id=", 400, protocol.CodeInvalidRequest},
		"part of an id":   {"request_id=6ba7b810", 400, protocol.CodeInvalidRequest},
		"an id in braces": {"request_id={6ba7b810-9dad-41d1-80b4-00c04fd430c9}", 400, protocol.CodeInvalidRequest},
		"a quote":         {`request_id=6ba7b810-9dad-41d1-80b4-00c04fd430c"`, 400, protocol.CodeInvalidRequest},
		"two ids":         {"request_id=" + uuid.NewString() + "&request_id=" + uuid.NewString(), 400, protocol.CodeInvalidRequest},
	} {
		t.Run(name, func(t *testing.T) {
			status, contentType, body := lookup(f, c.query)
			if status != c.status || contentType != "application/json" || !strings.Contains(body, c.body) || !json.Valid([]byte(body)) {
				t.Errorf("query %q: got %d %s %s, want %d with JSON containing %q", c.query, status, contentType, body, c.status, c.body)
			}
		})
	}
}

func TestAudit_RemembersLatestProjects(t *testing.T) {
	a := request.NewAudit(io.Discard, request.AuditConfig{})
	defer a.Close(t.Context()) //nolint:errcheck // wrote nothing
	busy, last := uuid.New(), uuid.Nil
	for range 2 * request.ServedProjects {
		last = uuid.New()
		a.Served.Add(last, struct{}{})
		a.Served.Add(busy, struct{}{})
	}
	if got := a.Projects(); len(got) != request.ServedProjects || got[0] != busy || got[1] != last {
		t.Errorf("Projects() = %v, want %d projects starting with %v and %v", got, request.ServedProjects, busy, last)
	}
}
