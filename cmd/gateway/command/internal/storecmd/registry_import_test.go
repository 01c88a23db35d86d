package storecmd

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/registry/changes"
)

// Once projects are imported and removed from the policy file, the gateway treats them as it did before.
func TestRegistryImport_ReplacesPolicyFileEntries(t *testing.T) {
	manager, staff, acme, frozen := uuid.New(), uuid.New(), uuid.New(), uuid.New()
	pasted := issuedkey.New(issuedkey.ServicePrefix)
	remaining := fmt.Sprintf(`
unlisted_projects: deny
plans: {pro: {locks_per_minute: 777}}
routes: {/staff: {upstream: "http://127.0.0.1:1", auth: {roles: [service_role], projects: [%[2]s]}}}
projects:
  %[1]s: {}
  %[2]s: {}
`, manager, staff)
	whole := clitest.WritePolicy(t, remaining+fmt.Sprintf("  %s: {name: acme, plan: pro, revoked_keys: [leaked, %s]}\n  %s: {suspended: true}\n", acme, pasted, frozen))
	path := t.TempDir() + "/registry.db"
	environ := map[string]string{"GATEWAY_REGISTRY": "bolt://" + path, "GATEWAY_REGISTRY_MANAGERS": manager.String()}

	for _, want := range [][]string{
		{"(projects: 2, revocations: 2)", manager.String() + " in the file: it's a manager", staff.String() + " in the file: a route", "remove the imported projects from the file"},
		{"(projects: 0, revocations: 0)", "already registered: 2"},
	} {
		got, ok := runRegistryCommand(t, environ, "import", whole)
		for _, words := range want {
			if !ok || !strings.Contains(got, words) || strings.Contains(got, pasted) {
				t.Errorf("registry import: got %q and success=%t, want %q and no key", got, ok, words)
			}
		}
	}
	if file, err := os.ReadFile(path); err != nil || strings.Contains(string(file), pasted) {
		t.Errorf("the key that was pasted into the policy is in the registry, or its file is missing: %v", err)
	}

	environ["GATEWAY_POLICY_FILE"] = clitest.WritePolicy(t, remaining)
	g := clitest.StartGateway(t, environ)
	for _, c := range []struct {
		project uuid.UUID
		keyID   string
		status  int
		limit   string
	}{{acme, "worker", http.StatusOK, "777"}, {acme, "leaked", http.StatusUnauthorized, ""}, {frozen, "worker", http.StatusForbidden, ""}} {
		grant := auth.Grant{Kind: auth.ServiceRole, Project: c.project, KeyID: c.keyID, Permissions: []string{"*"}, IssuedAt: time.Now()}
		key, _ := auth.Mint([]byte(strings.Repeat("k", auth.MinSecretBytes)), grant) // an error would show as 401
		r, body := g.Send("GET /locks/report HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\n\r\n", key)
		if limit := r.Header.Get("X-RateLimit-Limit"); r.StatusCode != c.status || limit != c.limit {
			t.Errorf("key %s of project %s: got %d %s with limit %q, want %d with limit %q", c.keyID, c.project, r.StatusCode, body, limit, c.status, c.limit)
		}
	}
}

func TestRegistryImport_ExplainsFailures(t *testing.T) {
	url := "bolt://" + t.TempDir() + "/registry.db"
	complete := map[string]string{"GATEWAY_REGISTRY": url, "GATEWAY_REGISTRY_MANAGERS": uuid.NewString()}
	valid := fmt.Sprintf("projects:\n  %s: {name: acme}\n", uuid.New())
	wantFailure := func(without, policy, want string) {
		t.Helper()
		environ := maps.Clone(complete)
		delete(environ, without)
		if got, ok := runRegistryCommand(t, environ, "import", clitest.WritePolicy(t, policy)); ok || !strings.Contains(got, want) {
			t.Errorf("importing %q without %q: got %q, want a failure with %q", policy, without, got, want)
		}
	}

	wantFailure("GATEWAY_REGISTRY", valid, "GATEWAY_REGISTRY: not set")
	wantFailure("GATEWAY_REGISTRY_MANAGERS", valid, "GATEWAY_REGISTRY_MANAGERS: not set")
	wantFailure("", "projekts: {}", "invalid policy")
	wantFailure("", valid+fmt.Sprintf("  %s: {name: ACME}\n", uuid.New()), "another project has this name")

	withStorage(t, url, func(s changes.Storage) {
		wantFailure("", valid, "stop that process")
		if found, err := hasChangesFrom(t.Context(), s, 1); found || err != nil {
			t.Errorf("after the failed imports: found changes: %t, error: %v; want neither", found, err)
		}
	})
}
