package customers_test

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/gatewaytest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

var (
	managers = uuid.MustParse("0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22")
	inFile   = uuid.MustParse("11111111-1111-4111-8111-111111111111")
)

const shopPolicy = `
unlisted_projects: allow
plans:
  free: {credits_per_month: 5, requests_per_day: 100}
  pro: {credits_per_month: 1000}
projects:
  11111111-1111-4111-8111-111111111111: {name: initech, plan: pro}
routes:
  /: {auth: deny}
  /orders: {auth: required, cost: 2}
`

// shop is an app with an embedded gateway.
type shop struct {
	*gatewaytest.Embedded
	t     testing.TB
	app   *fiber.App
	audit *testkit.Log
}

func newShop(t testing.TB, policy string, config gateway.Config) *shop {
	t.Helper()
	s := &shop{t: t, app: fiber.New(fiber.Config{DisableStartupMessage: true}), audit: &testkit.Log{}}
	config.PolicyFile = filepath.Join(t.TempDir(), "policy.yaml")
	must(t, os.WriteFile(config.PolicyFile, []byte(policy), 0o600))
	if config.AuditLog == nil {
		config.AuditLog = s.audit
	}

	s.Embedded = gatewaytest.New(t, config)
	s.Protect(s.app)
	s.app.Get("/orders", func(*fiber.Ctx) error { return nil })
	return s
}

// withManagers returns the config of a shop that also serves /registry.
func withManagers(env ...string) gateway.Config {
	return gateway.Config{Env: append(env, "GATEWAY_REGISTRY_MANAGERS="+managers.String(), "GATEWAY_AUDIT_FORWARDED=all")}
}

// serve starts the app and returns its URL.
func (s *shop) serve() string {
	s.t.Helper()
	listener := listen(s.t)
	testkit.ServeApp(s.t, s.app, listener)
	return "http://" + listener.Addr().String()
}

// clientAt returns a client with a manager's key.
func (s *shop) clientAt(url string, permissions ...string) *customers.Client {
	s.t.Helper()
	c, err := customers.New(url, s.Key(auth.Grant{Project: managers, Permissions: permissions}))
	must(s.t, err)
	s.t.Cleanup(c.HTTPClient.CloseIdleConnections)
	return c
}

// order sends a request that costs two credits, and returns its id.
func (s *shop) order(key string, wantStatus int) (requestID string) {
	s.t.Helper()
	request := httptest.NewRequestWithContext(s.t.Context(), http.MethodGet, "/orders", nil)
	request.Header.Set("Authorization", "Bearer "+key)
	response, err := s.app.Test(request, -1)
	must(s.t, err)
	must(s.t, response.Body.Close())

	if response.StatusCode != wantStatus {
		s.t.Fatalf("GET /orders: got status %d, want %d", response.StatusCode, wantStatus)
	}
	return response.Header.Get("X-Volcano-Request-Id")
}

// inBothModes runs a test with the client of Gateway.Customers, and again over HTTP.
func inBothModes(t *testing.T, test func(*testing.T, *shop, *customers.Client)) {
	t.Parallel()
	t.Run("in memory", func(t *testing.T) {
		s := newShop(t, shopPolicy, gateway.Config{Env: []string{"GATEWAY_AUDIT_FORWARDED=all"}})
		test(t, s, s.Customers())
	})
	t.Run("over HTTP", func(t *testing.T) {
		s := newShop(t, shopPolicy, withManagers())
		test(t, s, s.clientAt(s.serve(), "registry.manage", "registry.reports"))
	})
}

// signUp adds a customer on the free plan, and issues a key.
func signUp(t testing.TB, c *customers.Client, name string) customers.Key {
	t.Helper()
	project, err := c.Add(t.Context(), uuid.New(), customers.Name(name), customers.Plan("free"))
	must(t, err)
	key, err := c.IssueKey(t.Context(), project.ID, customers.KeyOptions{Label: "first"})
	must(t, err)
	return key
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// errorOf drops a call's result.
func errorOf[T any](_ T, err error) error { return err }

var kinds = map[string]error{
	"ErrNotFound": customers.ErrNotFound, "ErrConflict": customers.ErrConflict, "ErrInvalid": customers.ErrInvalid,
	"ErrUnavailable": customers.ErrUnavailable, "ErrUnknownOutcome": customers.ErrUnknownOutcome, "ErrNoRegistry": customers.ErrNoRegistry,
}

// wantKind checks that err is an error that matches want and no other kind. If want is nil, it must match none.
func wantKind(t *testing.T, call string, err, want error) {
	t.Helper()
	if err == nil {
		t.Errorf("%s succeeded, want an error of the kind %v", call, want)
		return
	}

	for name, kind := range kinds {
		if got, isWanted := errors.Is(err, kind), errors.Is(want, kind); got != isWanted {
			t.Errorf("%s returned %q: matches %s is %v, want %v", call, err, name, got, isWanted)
		}
	}
}

func listen(t testing.TB) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	return listener
}

func deadURL(t *testing.T) string { return "http://" + redistest.FreeAddr(t) }
