package checkcmd

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
)

func TestCheckOffline_ContactsNoServer(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.Config.ConnState = func(net.Conn, http.ConnState) { t.Error("check --offline connected to a server") }
	server.Start()
	defer server.Close()

	address := server.Listener.Addr().String()
	redis, postgres := "redis://"+address, "postgres://"+address+"/locks"
	s := clitest.CheckTerminal(t, app, map[string]string{
		"GATEWAY_REGISTRY": postgres, "GATEWAY_UPSTREAM": server.URL, "GATEWAY_JWKS_URL": server.URL,
		"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, issuerWith("jwks_url: "+server.URL)),
		"GATEWAY_ADDR":        address, // as if the old process were still listening
	})

	s.With("GATEWAY_STORE", redis).With("GATEWAY_AUDIT_HISTORY", postgres).Succeeds("check --offline")
	s.With("GATEWAY_STORE", postgres).With("GATEWAY_RATE_LIMIT_STORE", redis).Succeeds("check --offline")
}

// issuerWith returns a policy whose only issuer has the given field.
func issuerWith(field string) string {
	return "issuers: {https://login.example: {audience: api, project_claim: tid, " + field + "}}"
}

func TestCheckOffline_CreatesNoFile(t *testing.T) {
	dir := t.TempDir()
	clitest.CheckTerminal(t, app, map[string]string{
		"GATEWAY_REGISTRY": "bolt://" + filepath.Join(dir, "registry.db"), "GATEWAY_AUDIT_LOG": filepath.Join(dir, "audit.jsonl"),
	}).With("GATEWAY_STORE", "bolt://"+filepath.Join(dir, "new", "locks.db")).Succeeds("check --offline")

	if created, err := os.ReadDir(dir); err != nil || len(created) > 0 {
		t.Errorf("after check --offline: got the files %v and error %v, want an empty directory", created, err)
	}
}

func TestCheckOffline_FailsIfTheGatewayWouldNotStart(t *testing.T) {
	s := clitest.CheckTerminal(t, app, map[string]string{"GATEWAY_UPSTREAM": "http://127.0.0.1:3000"})
	withPolicy := func(text string) clitest.Terminal { return s.With("GATEWAY_POLICY_FILE", clitest.WritePolicy(t, text)) }

	s.With("GATEWAY_PROXY_AUTH", "maybe").Fails("check --offline", "GATEWAY_PROXY_AUTH")
	withPolicy("unknown: 1").Fails("check --offline", "policy.yaml:1")
	withPolicy("routes: {/: {auth: required, send_secret: true}}").Fails("check --offline", "GATEWAY_UPSTREAM_SECRET isn't set")

	dir, notKeys := t.TempDir(), clitest.WritePolicy(t, "not keys")
	missing := filepath.Join(dir, "missing")
	withPolicy(issuerWith("jwks_file: "+missing)).Fails("check --offline", "jwks_file", missing)
	withPolicy(issuerWith("jwks_file: "+notKeys)).Fails("check --offline", "jwks_file", "neither a JSON Web Key Set nor PEM")

	danglingLink := filepath.Join(dir, "link")
	if err := os.Symlink(missing, danglingLink); err != nil {
		t.Fatal(err)
	}

	withoutCA := "postgres://127.0.0.1:1/locks?sslmode=verify-full&sslrootcert=" + missing
	for _, c := range []struct{ setting, value, want string }{
		{"GATEWAY_STORE", "redis://127.0.0.1:1/first", "database"},
		{"GATEWAY_STORE", "redis://127.0.0.1:1?unknown=1", "option"},
		{"GATEWAY_STORE", "postgres://127.0.0.1:1/locks?sslmode=maybe", "sslmode"},
		{"GATEWAY_STORE", withoutCA, "CA file"},
		{"GATEWAY_STORE", "bolt://" + dir, "directory"},
		{"GATEWAY_STORE", "bolt://" + filepath.Join(notKeys, "locks.db"), "directory"},
		{"GATEWAY_STORE", "bolt://" + filepath.Join(danglingLink, "locks.db"), "missing directory"},
		{"GATEWAY_REGISTRY", withoutCA, "CA file"},
		{"GATEWAY_REGISTRY", "bolt://" + dir, "directory"},
		{"GATEWAY_AUDIT_HISTORY", withoutCA, "CA file"},
		{"GATEWAY_AUDIT_HISTORY", "redis://127.0.0.1:1?unknown=1", "option"},
		{"GATEWAY_RATE_LIMIT_STORE", "redis://127.0.0.1:1?unknown=1", "option"},
		{"GATEWAY_AUDIT_LOG", dir, "directory"},
		{"GATEWAY_AUDIT_LOG", filepath.Join(missing, "audit.jsonl"), "directory"},
	} {
		s.With(c.setting, c.value).Fails("check --offline", c.setting, c.want)
	}
}
