package lockapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/internal/testkit/bolttest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/apptest"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// fixture is the public listener's app, with lock endpoints.
type fixture struct {
	*apptest.Fixture
	locks Locks
	store *requesttest.Stub
}

func newFixture(t *testing.T, decide func() (store.Decision, error)) *fixture {
	t.Helper()
	s := &requesttest.Stub{Reply: decide}
	f := newFixtureOn(t, s, NewQueues(0))
	f.store = s
	return f
}

func newFixtureOn(t *testing.T, s store.Store, queues *Queues) *fixture {
	t.Helper()
	f := &fixture{Fixture: apptest.New(t, s)}
	f.locks = Locks{Admission: f.Admission, Audit: f.Records.Audit, Queues: queues, Lines: backend.Of(s)}
	f.locks.AddRoutes(f.App)
	return f
}

func TestLocks_RefuseEveryCredentialThatCantManageLocks(t *testing.T) {
	f := newFixture(t, requesttest.Released)
	for kind, permission := range map[auth.Kind]string{
		auth.Anon: "*", auth.AuthUser: "*", auth.Guest: "*", auth.Platform: "*", auth.ServiceRole: "files.read",
	} {
		f.Key = requesttest.Mint(t, requesttest.Secret, auth.Grant{
			Kind: kind, Project: f.Project, Permissions: []string{permission}, ExpiresAt: time.Now().Add(time.Hour),
		})

		for _, request := range []string{
			"POST /locks/a/lease", "PATCH /locks/a/lease", "DELETE /locks/a/lease", "GET /locks/a", "DELETE /locks/a", "GET /locks",
		} {
			method, path, _ := strings.Cut(request, " ")
			if response, body := f.Send(method, path, `{"ttl_seconds": 5}`); response.StatusCode != http.StatusForbidden {
				t.Errorf("%s as %s with the permission %s: got %d %v, want 403", request, kind, permission, response.StatusCode, body)
			}
		}
	}
	if len(f.store.Commands) > 0 {
		t.Errorf("the store got %d commands, want none", len(f.store.Commands))
	}
}

func TestLocks_StoreFailures(t *testing.T) {
	for name, c := range map[string]struct {
		decide  func() (store.Decision, error)
		status  int
		code    string
		outcome any
	}{
		"not applied": {
			decide: func() (store.Decision, error) { return store.Decision{}, fmt.Errorf("%w: dial", store.ErrNotApplied) },
			status: 503, code: protocol.CodeUnavailable, outcome: "not_applied",
		},
		"unknown": {
			decide: func() (store.Decision, error) { return store.Decision{}, fmt.Errorf("%w: read", store.ErrUnknown) },
			status: 503, code: protocol.CodeUnavailable, outcome: "unknown",
		},
		"any other error": {
			decide: func() (store.Decision, error) { return store.Decision{}, errors.New("unexpected") },
			status: 503, code: protocol.CodeUnavailable, outcome: "unknown",
		},
		"a lease that has already ended": {
			decide: func() (store.Decision, error) {
				now := time.Now()
				time.Sleep(2 * time.Millisecond)
				return store.Decision{At: now, Lease: lockcore.Result{
					Verdict: lockcore.Granted, FencingToken: 7, ExpiresAt: now.Add(time.Millisecond),
				}}, nil
			},
			status: 503, code: protocol.CodeUnavailable, outcome: "unknown",
		},
		"a decision without a result": {
			decide: func() (store.Decision, error) { return store.Decision{At: time.Now()}, nil },
			status: 500, code: protocol.CodeInternal, outcome: nil,
		},
		"a panic": {
			decide: func() (store.Decision, error) { panic("hidden detail") },
			status: 500, code: protocol.CodeInternal, outcome: nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, c.decide)
			response, body := f.Acquire()
			if response.StatusCode != c.status || body["code"] != c.code || body["outcome"] != c.outcome {
				t.Errorf("acquire: got %d %v, want %d with code %s and outcome %v", response.StatusCode, body, c.status, c.code, c.outcome)
			}
			if text, _ := body["error"].(string); text == "" || strings.Contains(text, "hidden") {
				t.Errorf("got error text %q, want a message that doesn't reveal the panic", text)
			}
			var line map[string]any
			if err := json.Unmarshal(f.Records.Recent()[0], &line); err != nil || line["code"] != c.code {
				t.Errorf("got audit line %v (decoding error: %v), want code %s", line, err, c.code)
			}
			id := response.Header.Get(protocol.HeaderRequestID)
			if line["request_id"] != id || !strings.Contains(f.Log.String(), id) {
				t.Errorf("the response has request ID %q, the audit line has %v, and the log is %s; want the same ID in all three",
					id, line["request_id"], f.Log)
			}
		})
	}
}

func TestLocks_InvalidRequestsAreCountedButNotExecuted(t *testing.T) {
	f := newFixture(t, func() (store.Decision, error) { return store.Decision{At: time.Now()}, nil })
	for _, r := range []struct {
		method, path, body string
		status             int
	}{
		{http.MethodPost, "/locks/a/lease", `{"ttl_seconds": 4}`, 400},
		{http.MethodPost, "/locks/%00/lease", `{"ttl_seconds": 5}`, 400},
		{http.MethodPost, "/locks/a/lease", strings.Repeat(" ", protocol.MaxBody+1), 413},
		{http.MethodPut, "/locks/a", "", 405},
	} {
		if response, body := f.Send(r.method, r.path, r.body); response.StatusCode != r.status {
			t.Errorf("%s %s: got %d %v, want %d", r.method, r.path, response.StatusCode, body, r.status)
		}
	}
	if len(f.store.Commands) != 4 {
		t.Fatalf("the store counted %d requests, want 4", len(f.store.Commands))
	}
	for _, command := range f.store.Commands {
		if command != (lockcore.Command{}) {
			t.Errorf("the store got %+v, want an empty command", command)
		}
	}
}

// Hundreds of concurrent requests for large pages would tie up the store and delay other projects.
func TestLocks_ListCapsThePageSizeSentToTheStore(t *testing.T) {
	f := newFixture(t, func() (store.Decision, error) { return store.Decision{}, errors.New("not needed") })
	f.Response("GET", "/locks?limit=1000", "", "")
	if got := f.store.Commands[0].Limit; got != pageSizeCap {
		t.Errorf("listing with limit=1000 asked the store for %d locks, want %d", got, pageSizeCap)
	}
}

func TestLocks_ResponsesIdentifyTheHolder(t *testing.T) {
	s, err := bolttest.Open(filepath.Join(t.TempDir(), "locks.db"), func(uuid.UUID, string) {})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // only read from here on
	f := newFixtureOn(t, s, NewQueues(0))
	const ttl, other = `{"ttl_seconds": 60}`, protocol.HeaderLockToken + ": 6ba7b811-9dad-41d1-80b4-00c04fd430c8"
	times := regexp.MustCompile(`"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z"`)
	var token string
	for _, c := range []struct {
		request string // method and path
		body    string
		header  string
		status  int
		want    string // T is a time, N the fencing token
	}{
		{
			request: "POST /locks/a/lease", body: ttl, header: protocol.HeaderHolder + ": cron-3 pid 4711",
			status: 201, want: `{"expires_at":T,"fencing_token":N}`,
		},
		{
			request: "GET /locks/a",
			status:  200, want: `{"held":true,"expires_at":T,"fencing_token":N,"holder":"cron-3 pid 4711","acquired_at":T}`,
		},
		{
			request: "POST /locks/a/lease", body: ttl, header: other,
			status: 409,
			want:   `{"error":"Another owner holds this lock.","code":"lock_held","available_at":T,"holder":"cron-3 pid 4711","acquired_at":T}`,
		},
		{request: "POST /locks/b/lease", body: ttl, header: protocol.HeaderHolder + ": " + strings.Repeat("x", protocol.MaxHolder+1), status: 400},
		{request: "POST /locks/b/lease", body: ttl, header: protocol.HeaderHolder + ": caf\u00e9", status: 400},
		{
			request: "GET /locks?prefix=a&limit=1",
			status:  200,
			want:    `{"locks":[{"key":"a","held":true,"expires_at":T,"fencing_token":N,"holder":"cron-3 pid 4711","acquired_at":T}],"next_cursor":"a"}`,
		},
		{request: "GET /locks?limit=1&cursor=a", status: 200, want: `{"locks":[],"next_cursor":""}`},
		{request: "GET /locks?limit=0", status: 400},
		{request: "GET /locks?limit=1001", status: 400},
		{request: "GET /locks?cursor=%2f", status: 400},
		{request: "GET /locks?prefix=%00", status: 400},
		{
			request: "DELETE /locks/a", header: `If-Match: "1"`,
			status: 412,
			want:   `{"error":"This lease has ended or the lock now has another owner, so nothing was freed.","code":"lock_changed"}`,
		},
		{request: "DELETE /locks/a", header: `If-Match: *`, status: 400},
		{request: "DELETE /locks/a", header: `If-Match: "N"`, status: 204},
		{request: "DELETE /locks/a", header: `If-Match: "N"`, status: 412},
		{request: "POST /locks/a/lease", body: ttl, status: 201, want: `{"expires_at":T,"fencing_token":N}`},
		{
			request: "GET /locks/a",
			status:  200, want: `{"held":true,"expires_at":T,"fencing_token":N,"holder":"0.0.0.0","acquired_at":T}`,
		},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		status, etag, body := f.Response(method, path, c.body, strings.ReplaceAll(c.header, "N", token))
		if etag != "" {
			token = strings.Trim(etag, `"`)
		}
		if token != "" {
			body = strings.ReplaceAll(body, token, "N")
		}
		if body = times.ReplaceAllString(body, "T"); status != c.status || c.want != "" && body != c.want {
			t.Errorf("%s with header %q: got %d %s, want %d %s", c.request, c.header, status, body, c.status, c.want)
		}
	}
}

func TestLocks_OnlyARenewalCanOverrideItsMethod(t *testing.T) {
	for _, c := range []struct {
		request, header string
		want            lockcore.Op
	}{
		{"POST /locks/a/lease", "X-HTTP-Method-Override: PATCH", lockcore.Renew},
		{"POST /locks/a/lease", "x-http-method-override: PATCH", lockcore.Renew},
		{"POST /locks/a/lease", "X-HTTP-Method-Override: DELETE", lockcore.Acquire},
		{"POST /locks/a/lease", "X-Method-Override: PATCH", lockcore.Acquire},
		{"PATCH /locks/a/lease", "X-HTTP-Method-Override: POST", lockcore.Renew},
		{"DELETE /locks/a/lease", "X-HTTP-Method-Override: PATCH", lockcore.Release},
		{"GET /locks/a/lease", "X-HTTP-Method-Override: PATCH", lockcore.NoOp},
		{"POST /locks/a", "X-HTTP-Method-Override: DELETE", lockcore.NoOp},
	} {
		f := newFixture(t, requesttest.Released)
		method, path, _ := strings.Cut(c.request, " ")
		name, value, _ := strings.Cut(c.header, ": ")
		request := httptest.NewRequestWithContext(t.Context(), method, path, strings.NewReader(`{"ttl_seconds": 5}`))
		request.Header = http.Header{"Authorization": {"Bearer " + f.Key}, protocol.HeaderLockToken: {requesttest.LockTokenText}, name: {value}}
		if _, err := f.App.Test(request, -1); err != nil {
			t.Fatal(err)
		}

		if got := f.store.Commands; len(got) != 1 || got[0].Op != c.want {
			t.Errorf("%s with %s sent the store %+v, want the operation %q", c.request, c.header, got, c.want)
		}
	}
}
