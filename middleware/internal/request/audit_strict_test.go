package request_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/calls"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/middleware/internal/embedded"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
)

// strictFixture is an app with the lock endpoints and a guarded handler. Its strict audit log blocks until out is opened.
type strictFixture struct {
	*fixture
	out     *testkit.GatedLog
	policy  atomic.Pointer[policy.Policy]
	fence   atomic.Int64 // fencing token of every lock in the store
	handled atomic.Int64 // number of requests that the guard let through
}

func newStrictFixture(t *testing.T) *strictFixture {
	f := &strictFixture{out: testkit.NewGatedLog()}
	f.fence.Store(7)
	f.fixture = newFixture(t, func() (store.Decision, error) {
		now := time.Now()
		return store.Decision{At: now, Lease: lockcore.Result{
			Verdict: lockcore.Granted, FencingToken: f.fence.Load(), AcquiredAt: now, ExpiresAt: now.Add(time.Hour),
		}}, nil
	})

	f.locks.Policy = f.policy.Load
	f.Records = requesttest.NewKeptAudit(f.out, request.AuditConfig{Strict: true, Logger: slog.New(slog.DiscardHandler)})
	f.locks.Audit = f.Records.Audit
	t.Cleanup(f.flush)

	embedded := embedded.New(server.Observer{Audit: f.locks.Audit, Admission: f.locks.Admission}, f.locks, configs.Settings{})
	f.App = fiber.New(fiber.Config{DisableStartupMessage: true})
	f.App.Use(embedded.Handler())
	f.App.Get("/guarded", embedded.GuardFor(nil, func(*fiber.Ctx, *request.Record) { f.handled.Add(1) }), func(*fiber.Ctx) error { return nil })
	return f
}

// flush unblocks the log and writes all pending lines.
func (f *strictFixture) flush() {
	f.out.Open()

	if err := f.locks.Audit.Close(context.Background()); err != nil {
		f.T.Error(err)
	}
}

// status sends a request like "GET /locks/a" with a fence, and returns the status and the body of its response.
func (f *strictFixture) status(line string) string {
	method, path, _ := strings.Cut(line, " ")
	body := ""
	if method == http.MethodPost || method == http.MethodPatch {
		body = `{"ttl_seconds":60}`
	}

	request := httptest.NewRequestWithContext(f.T.Context(), method, path, strings.NewReader(body))
	request.Header.Set("Authorization", "Bearer "+f.Key)
	request.Header.Set(protocol.HeaderLockToken, requesttest.LockTokenText)
	request.Header.Set(protocol.HeaderFence, "a=7")
	response, err := f.App.Test(request, -1)
	if err != nil {
		return err.Error()
	}

	defer response.Body.Close() //nolint:errcheck // read to its end
	text, _ := io.ReadAll(response.Body)
	return fmt.Sprintf("%d %s", response.StatusCode, text)
}

func TestStrict_StuckLogBlocksOnlyAcquiresForceReleasesAndGuards(t *testing.T) {
	f := newStrictFixture(t)
	meter := usage.Start(usage.Config{Storage: usage.InMemory()})
	defer meter.Close(t.Context())
	f.locks.Usage = meter

	for _, line := range []string{"POST /locks/a/lease", "DELETE /locks/a"} {
		got := f.status(line)
		if !strings.HasPrefix(got, "503") || !strings.Contains(got, `"code":"lock_service_unavailable","outcome":"not_applied"`) {
			t.Errorf("%s: got %s, want 503 and not_applied", line, got)
		}
	}
	if len(f.store.Commands) > 0 {
		t.Errorf("the store got %+v, want nothing", f.store.Commands)
	}

	got := f.status("GET /guarded")
	if !strings.Contains(got, `"code":"audit_unavailable","outcome":"not_applied"`) || f.handled.Load() > 0 {
		t.Errorf("a guarded request got %s, and %d were handled; want audit_unavailable, and none", got, f.handled.Load())
	}

	for _, line := range []string{"PATCH /locks/a/lease", "DELETE /locks/a/lease", "GET /locks/a", "GET /locks"} {
		if got := f.status(line); !strings.HasPrefix(got, "20") {
			t.Errorf("%s: got %s, want a success", line, got)
		}
	}

	f.flush()
	if refusals, first := f.out.Count(`"status":503`), f.out.Count(`"begins"`); refusals != 3 || first != 1 {
		t.Errorf("the log has %d refusals and %d first lines; want 3, and the one that timed out:\n%s", refusals, first, f.out)
	}

	used, err := meter.Read(t.Context(), usage.Query{Since: time.Now().Add(-time.Hour)})
	if err != nil || len(used.Rows) != 1 || used.Rows[0].Counts != (usage.Counts{LockRequests: 4}) {
		t.Errorf("the usage is %+v, %v; want only the four successful lock requests", used.Rows, err)
	}
}

func TestStrict_RechecksCallerAndFenceAfterALongWait(t *testing.T) {
	deny := func(f *strictFixture) {
		denying, err := policy.Parse("test", fmt.Appendf(nil, "projects: {%s: {suspended: fully}}", f.Project))
		if err != nil {
			f.T.Error(err)
		}
		f.policy.Store(denying)
	}

	for name, c := range map[string]struct {
		line      string
		meanwhile func(*strictFixture)
		want      string
	}{
		"an acquire":                     {"POST /locks/a/lease", func(*strictFixture) {}, "201"},
		"a suspended project's acquire":  {"POST /locks/a/lease", deny, "403"},
		"a guard":                        {"GET /guarded", func(*strictFixture) {}, "200"},
		"a guard, and an ended lease":    {"GET /guarded", func(f *strictFixture) { f.fence.Store(8) }, "412"},
		"a guard, and a suspended owner": {"GET /guarded", deny, "403"},
	} {
		f := newStrictFixture(t)
		go func() {
			<-f.out.Blocked()
			c.meanwhile(f)
			time.Sleep(request.LongLogWait)
			f.out.Open()
		}()

		got := f.status(c.line)
		f.flush()
		if !strings.HasPrefix(got, c.want) || f.out.Count(`"begins"`) != 1 || f.out.Count(`"status":`+c.want) != 1 {
			t.Errorf("%s: got %s; want %s, a first line and a regular line:\n%s", name, got, c.want, f.out)
		}
	}
}

func TestStrict_ChecksAManagerAgainAfterALongWait(t *testing.T) {
	f := newStrictFixture(t)
	f.Key = requesttest.Mint(t, requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: f.Project, KeyID: "signup", Permissions: []string{calls.Permission}})
	revoking, err := policy.Parse("test", fmt.Appendf(nil, "projects: {%s: {revoked_keys: [signup]}}", f.Project))
	if err != nil {
		t.Fatal(err)
	}

	file, err := boltstore.OpenRegistry(filepath.Join(t.TempDir(), "registry.db"), false)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close() //nolint:errcheck // only read
	storage, _ := file.(changes.Storage)
	if f.locks.Registry, err = registry.Load(t.Context(), storage, registry.Config{Managers: []uuid.UUID{f.Project}}); err != nil {
		t.Fatal(err)
	}
	f.App = server.NewApp(server.Observer{}, nil)
	f.locks.AddRoutes(f.App)

	go func() {
		<-f.out.Blocked()
		f.policy.Store(revoking)
		time.Sleep(request.LongLogWait)
		f.out.Open()
	}()
	if got := f.status("GET /registry/projects"); !strings.HasPrefix(got, "401") || !strings.Contains(got, "revoked") {
		t.Errorf("a manager whose key was revoked during the wait got %s, want 401 for that reason", got)
	}
}

func TestStrict_FirstLineIsShortAndOnlyInTheLog(t *testing.T) {
	f := newStrictFixture(t)
	f.out.Open()
	f.status("POST /locks/a/lease")
	f.flush()

	line, _, _ := strings.Cut(f.out.String(), "\n")
	first, err := audit.ParseEntry([]byte(line))
	if err != nil {
		t.Fatal(err)
	}

	kept := f.Records.Archive.Recent()
	if len(kept) != 1 {
		t.Fatalf("the history has %d events, want only the regular one", len(kept))
	}
	want := audit.Event{
		RequestID: kept[0].RequestID, Time: first.Time, ProjectID: f.Project.String(), KeyID: kept[0].KeyID, CredentialKind: "service_role",
		Begins: "acquire", LockKey: "a", Owner: protocol.Fingerprint(uuid.MustParse(requesttest.LockTokenText)), Client: kept[0].Client,
	}
	if first.Event != want {
		t.Errorf("the first line is %s, want %s", line, audit.NewEntry(want).Line)
	}
}

func TestStrict_SelectsLinesForCustomersAndUnauthenticatedClients(t *testing.T) {
	const sent = 2 * request.CappedLines
	const flooded = request.CappedLines + 1 // the cap, plus the summary line
	caller := func(kind auth.Kind) request.Caller { return request.Caller{Principal: auth.Principal{Kind: kind}} }

	for name, c := range map[string]struct {
		record              request.Record
		first               int
		errors, all, stored int // regular lines with each setting, and history events with the "errors" setting
	}{
		"a customer": {record: request.Record{Event: audit.Event{Status: 200}, Caller: caller(auth.AuthUser)}, first: sent, errors: sent, all: sent, stored: 0},
		"a customer's 404": {
			record: request.Record{Event: audit.Event{Status: 404}, Caller: caller(auth.ServiceRole)},
			first:  sent, errors: sent, all: sent, stored: flooded,
		},
		"a customer's 500": {
			record: request.Record{Event: audit.Event{Status: 500}, Caller: caller(auth.Guest)},
			first:  sent, errors: sent, all: sent, stored: sent,
		},
		"a fence, with auth: off": {
			record: request.Record{Event: audit.Event{Status: 200, ProjectID: "p", CredentialKind: string(auth.ServiceRole)}, Has: request.Headers{Fence: true}},
			first:  sent, errors: sent, all: sent, stored: sent,
		},
		"no credential": {record: request.Record{Event: audit.Event{Status: 200}}, first: 0, errors: 0, all: flooded, stored: 0},
		"the anon key": {
			record: request.Record{Event: audit.Event{Status: 200, ProjectID: "p", CredentialKind: string(auth.Anon)}, Caller: caller(auth.Anon)},
			first:  0, errors: 0, all: flooded, stored: 0,
		},
		"no credential, and 502": {
			record: request.Record{Event: audit.Event{Status: 502, Code: protocol.CodeUpstream}},
			first:  0, errors: flooded, all: flooded, stored: flooded,
		},
		"the anon key, and 500": {
			record: request.Record{Event: audit.Event{Status: 500, ProjectID: "p", CredentialKind: string(auth.Anon)}, Caller: caller(auth.Anon)},
			first:  0, errors: flooded, all: flooded, stored: flooded,
		},
	} {
		t.Run(name, func(t *testing.T) {
			for setting, want := range map[string]int{configs.AuditErrors: c.errors, configs.AuditAll: c.all} {
				var out testkit.Log
				a := requesttest.NewKeptAudit(&out, request.AuditConfig{Forwarded: setting, Strict: true})
				for range sent {
					r := c.record
					r.Operation = audit.Forward
					r.Client = "203.0.113.7"
					r.StrictAudit = a.Audit
					req := &fasthttp.RequestCtx{}
					request.SetRecord(req, &r)

					if _, err := r.WriteFirstLine(req); err != nil {
						t.Fatal(err)
					}
					a.Write(req, &r)
				}
				_ = a.Close(t.Context())

				if first, usual := out.Count(`"begins"`), out.Count(`"operation"`); first != c.first || usual != want {
					t.Errorf("with %s: %d first lines and %d others, want %d and %d", setting, first, usual, c.first, want)
				}
				if stored := len(a.Recent()); setting == configs.AuditErrors && stored != c.stored {
					t.Errorf("the history has %d events, want %d", stored, c.stored)
				}
			}
		})
	}
}

// The client's release doesn't wait for the log, so it may have overtaken the acquire.
func TestStrict_ClientThatDisconnectsDuringALongWaitGetsNoLock(t *testing.T) {
	f := newStrictFixture(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	testkit.ServeApp(t, f.App, listener)

	conn, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(conn, "POST /locks/a/lease HTTP/1.1\r\nHost: g\r\nAuthorization: Bearer %s\r\n%s: %s\r\nContent-Length: 18\r\n\r\n%s",
		f.Key, protocol.HeaderLockToken, requesttest.LockTokenText, `{"ttl_seconds":60}`)

	<-f.out.Blocked()
	_ = conn.Close()
	time.Sleep(request.LongLogWait)
	f.out.Open()

	testkit.Eventually(t, "the acquire has its regular audit line", func() bool { return f.out.Count(`"operation":"acquire"`) == 1 })
	if got := f.store.Commands; len(got) != 1 || got[0].Op != lockcore.NoOp {
		t.Errorf("the store got %+v, want only a no-op that counts the request", got)
	}
}
