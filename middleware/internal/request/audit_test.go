package request_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

func TestRecord_LineIsJSON(t *testing.T) {
	for _, text := range []string{"plain", `"quoted\"`, "<&>", "a\r\n{}", "\x00\x7f", "k\u00e9\u2028", "\xff"} {
		r := request.Record{Event: audit.Event{LockKey: text, KeyID: text, Time: time.Now(), TakenOver: true}, Duration: 1500 * time.Microsecond}
		line := audit.NewEntry(r.MainEvent()).Line
		var got struct {
			LockKey  string    `json:"lock_key"`
			KeyID    string    `json:"key_id"`
			Time     time.Time `json:"time"`
			Duration float64   `json:"duration_ms"`
		}
		if err := json.Unmarshal(line, &got); err != nil || strings.Count(string(line), "\n") != 1 {
			t.Errorf("got line %q (decoding error: %v), want a single line of JSON", line, err)
		}
		want := strings.ToValidUTF8(text, "\ufffd")
		if got.LockKey != want || got.KeyID != want || !got.Time.Equal(r.Time) || got.Duration != 1.5 {
			t.Errorf("decoding %q: got %+v, want lock key and key ID %q, the record's time and 1.5 ms", line, got, want)
		}
	}
}

func TestRecord_LineHasStableFieldsAndOrder(t *testing.T) {
	r := request.Record{
		Event: audit.Event{
			RequestID: "id", Time: time.Unix(1, 5).UTC(), ProjectID: "p", KeyID: "k", CredentialKind: "anon", OldSecret: true, Operation: "acquire",
			LockKey: "l", Owner: "o", Holder: "<a&b>", Requester: "r", AcquiredAt: "then", TTLSeconds: 5, Status: 409,
			Code: "c", Outcome: "unknown", FencingToken: 7, ExpiresAt: "soon", TakenOver: true, QuotaUsed: 1, QuotaLimit: 2,
			Client: "::1", Gateway: "g",
			Method: "POST", Route: "/", Upstream: "api", Plan: "pro", // not in the line of a lock request
		},
		Duration: 1500 * time.Microsecond,
	}
	want := `{"request_id":"id","time":"1970-01-01T00:00:01.000000005Z","project_id":"p","key_id":"k","credential_kind":"anon","old_secret":true,` +
		`"operation":"acquire","lock_key":"l","owner":"o","holder":"<a&b>","acquired_at":"then","requested_by":"r","ttl_seconds":5,` +
		`"status":409,"code":"c","outcome":"unknown","fencing_token":7,"expires_at":"soon","taken_over":true,"quota_used":1,"quota_limit":2,` +
		`"duration_ms":1.5,"client":"::1","gateway":"g"}` + "\n"
	if got := audit.NewEntry(r.MainEvent()).Line; string(got) != want {
		t.Errorf("audit line:\ngot  %swant %s", got, want)
	}
}

// Requests from a caller that may not use locks aren't attributed to a project, so their lines are capped.
func TestAudit_CapsLinesForUnauthorizedRequests(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	for range request.CappedLines {
		f.Send(http.MethodDelete, "/locks/a", "")
	}
	f.Key = "none"
	for range 2 * request.CappedLines {
		if response, _ := f.Send(http.MethodDelete, "/locks/a", ""); response.StatusCode != fiber.StatusUnauthorized {
			t.Fatalf("force release with an invalid key: got status %d, want 401", response.StatusCode)
		}
	}
	if got := len(f.Records.Recent()); got != 2*request.CappedLines {
		t.Errorf("got %d audit lines, want %d", got, 2*request.CappedLines)
	}
}

func TestAudit_BrokenLogDoesNotRefuseRequests(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	f.AuditLog.Full.Store(true)
	defer f.AuditLog.Full.Store(false) // closing the log waits until its lines are written
	f.Send(http.MethodDelete, "/locks/a", "")
	testkit.Eventually(t, "the log is known to be broken", func() bool { return f.Records.Err() != nil })

	if response, body := f.Send(http.MethodDelete, "/locks/a", ""); response.StatusCode != http.StatusNoContent {
		t.Errorf("force release while the log is broken: got %d %v, want 204", response.StatusCode, body)
	}
}

func TestAudit_MasksACredentialInPlaceOfALockName(t *testing.T) {
	f := newFixture(t, nil)
	f.Send(http.MethodGet, "/locks/"+f.Key, "")
	if line := string(f.Records.Recent()[0]); !strings.Contains(line, `"lock_key":"sk-[token]"`) {
		t.Errorf("credential used as a lock name: got audit line %s, want lock_key sk-[token]", line)
	}
}

func TestAudit_MasksAnIssuedKeyInAValidName(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	key := issuedkey.New("sk-")
	f.Send(http.MethodDelete, "/locks/sync:"+key, "")

	want := `"lock_key":"sync:{` + issuedkey.HashOf([]byte(key)).ID() + `}"`
	if line := string(f.Records.Recent()[0]); !strings.Contains(line, want) {
		t.Errorf("issued key in a lock name: got audit line %s, want it to contain %s", line, want)
	}
	if got := f.store.Commands[0].Key; got != "sync:"+key {
		t.Errorf("the store got %s, want the real name", got)
	}
}

func TestAudit_SaysWhoseRenewalWasRefusedAndWhy(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	f.Send(http.MethodPatch, "/locks/a%3Ab/lease", `{"ttl_seconds":3}`)
	f.Key, _ = auth.Mint(requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: f.Project, IssuedAt: time.Now(), Permissions: []string{"other"}})
	f.Send(http.MethodPatch, "/locks/a%3Ab/lease", `{"ttl_seconds":30}`)

	for i, reason := range []string{"ttl_seconds must be", "lacks that permission"} {
		line := string(f.Records.Recent()[i])
		if !strings.Contains(line, `"lock_key":"a:b","owner":`) || !strings.Contains(line, reason) {
			t.Errorf("got %s, want the lock a:b, its owner, and %q", line, reason)
		}
	}
}
