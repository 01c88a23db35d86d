// Package apptest builds the public listener's app for tests that send whole requests.
package apptest

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
)

// Fixture is the public listener's app, without routes. It keeps the app's logs and metrics.
type Fixture struct {
	T         *testing.T
	App       *fiber.App
	Admission *admission.Admission
	Project   uuid.UUID
	Key       string
	Log       *bytes.Buffer

	AuditLog requesttest.Disk
	Records  requesttest.KeptAudit
	Refusals *telemetry.Refusals
	Requests *telemetry.Requests
}

// New returns an app that admits one project's key and counts requests in s.
func New(t *testing.T, s store.Store) *Fixture {
	t.Helper()
	verifier, err := auth.NewVerifier(auth.Config{Secrets: [][]byte{requesttest.Secret}, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	cache, err := auth.NewCache(verifier, time.Now)
	if err != nil {
		t.Fatal(err)
	}

	f := &Fixture{T: t, Project: uuid.New(), Log: &bytes.Buffer{}, Refusals: telemetry.NewRefusals(time.Now), Requests: telemetry.NewRequests()}
	f.Key = requesttest.Mint(t, requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: f.Project})

	previous := slog.Default()
	slog.SetDefault(slog.New(slog.NewJSONHandler(f.Log, nil)))
	t.Cleanup(func() { slog.SetDefault(previous) })

	records := requesttest.NewKeptAudit(&f.AuditLog, request.AuditConfig{Gateway: "test"})
	f.Records = records // a strict fixture replaces the field
	t.Cleanup(func() {
		if err := records.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})

	f.Admission = &admission.Admission{
		Store: s, StoreTimeout: time.Second, Credentials: cache,
		Policy: func() *policy.Policy { return nil }, Refusals: f.Refusals, Leases: telemetry.NewLeases(), QuotaUse: telemetry.NewQuotaUse(),
	}
	f.App = server.NewApp(server.Observer{Requests: f.Requests}, nil)
	return f
}

// Send makes a request with a service-role key and decodes the JSON response.
func (f *Fixture) Send(method, path, body string) (*http.Response, map[string]any) {
	f.T.Helper()
	return f.SendAs(uuid.NewString(), method, path, body)
}

// SendAs is like Send, with the given request id.
func (f *Fixture) SendAs(requestID, method, path, body string) (*http.Response, map[string]any) {
	f.T.Helper()
	response, text := f.do(method, path, body, protocol.HeaderRequestID+": "+requestID)

	fields := map[string]any{}
	if len(text) > 0 {
		if err := json.Unmarshal(text, &fields); err != nil {
			f.T.Fatalf("%s is not JSON: %v", text, err)
		}
	}
	return response, fields
}

// Acquire asks for a five-second lease on the lock "a".
func (f *Fixture) Acquire() (*http.Response, map[string]any) {
	return f.Send(http.MethodPost, "/locks/a/lease", `{"ttl_seconds": 5}`)
}

// Response sends a request with extra headers, and returns the status, the ETag and the body.
func (f *Fixture) Response(method, path, body string, headers ...string) (status int, etag, text string) {
	f.T.Helper()
	response, read := f.do(method, path, body, headers...)
	return response.StatusCode, response.Header.Get("ETag"), string(read)
}

// do sends a request with the fixture's key, a lock token and extra headers. It reads and closes the response's body.
func (f *Fixture) do(method, path, body string, headers ...string) (*http.Response, []byte) {
	f.T.Helper()
	req := httptest.NewRequestWithContext(f.T.Context(), method, path, strings.NewReader(body))
	req.Header.Set("Authorization", "Bearer "+f.Key)
	req.Header.Set(protocol.HeaderLockToken, requesttest.LockTokenText)
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		req.Header.Set(name, value)
	}

	response, err := f.App.Test(req, -1)
	if err != nil {
		f.T.Fatal(err)
	}
	defer response.Body.Close() //nolint:errcheck // read to its end

	text, err := io.ReadAll(response.Body)
	if err != nil {
		f.T.Fatal(err)
	}
	return response, text
}
