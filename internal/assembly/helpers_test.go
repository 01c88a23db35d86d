package assembly_test

import (
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

const secret = "0123456789abcdef0123456789abcdef"

// host is a Fiber app that embeds a gateway. Each test mounts the gateway's handlers itself.
type host struct {
	*gateway.Gateway
	t       testing.TB
	app     *fiber.App
	audit   *testkit.Log
	project uuid.UUID
	key     string
}

func newHost(t *testing.T, config fiber.Config) *host {
	t.Helper()
	return newHostWith(t, config, "default: {requests_per_minute: 5}")
}

// newHostWith returns a host with the given policy, in which PROJECT is replaced with the ID of the host's project.
func newHostWith(t testing.TB, config fiber.Config, policy string) *host {
	t.Helper()
	project := uuid.New()
	settings, err := configs.Load(map[string]string{
		"GATEWAY_JWT_SECRET": secret, "GATEWAY_STORE_TIMEOUT": "30s",
		"GATEWAY_POLICY_FILE": writePolicy(t, strings.ReplaceAll(policy, "PROJECT", project.String())),
	})
	must(t, err)
	h := &host{t: t, app: fiber.New(config), audit: &testkit.Log{}, project: project}
	h.Gateway = open(t, gateway.Config{Store: newStore(t), Settings: &settings, AuditLog: h.audit, Logger: slog.New(slog.DiscardHandler)})
	h.key, err = auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: h.project, KeyID: "worker", IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(t, err)
	return h
}

func open(t testing.TB, config gateway.Config) *gateway.Gateway {
	t.Helper()
	g, err := gateway.New(config)
	must(t, err)
	t.Cleanup(func() { must(t, g.Close()) })
	return g
}

func newStore(t testing.TB) store.Opener { return boltstore.At(filepath.Join(t.TempDir(), "locks.db")) }

func writePolicy(t testing.TB, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "policy.yaml")
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

const ttl = `{"ttl_seconds":600}`

// request returns a request with the host's key and a new lock token. headers holds name-value pairs, with lowercase names.
func (h *host) request(line, body string, headers ...string) *http.Request {
	method, target, _ := strings.Cut(line, " ")
	r := httptest.NewRequestWithContext(h.t.Context(), method, target, strings.NewReader(body))
	r.Header = http.Header{"authorization": {"Bearer " + h.key}, "x-volcano-lock-token": {uuid.NewString()}}
	for pair := range slices.Chunk(headers, 2) {
		r.Header[pair[0]] = pair[1:]
	}
	return r
}

// send sends a request and returns the response and its body. It checks the response's status unless status is 0.
func (h *host) send(status int, line, body string, headers ...string) (*http.Response, string) {
	h.t.Helper()
	response, err := h.app.Test(h.request(line, body, headers...), -1)
	must(h.t, err)
	text, err := io.ReadAll(response.Body)
	must(h.t, err)
	if status != 0 && response.StatusCode != status {
		h.t.Errorf("%s: got status %d, want %d: %s", line, response.StatusCode, status, text)
	}
	return response, string(text)
}

// anyRole is a guard's requirement that admits anon keys too.
var anyRole = policy.Requirement{Roles: []auth.Kind{auth.ServiceRole, auth.AuthUser, auth.Guest, auth.Anon}}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
