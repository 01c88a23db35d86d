package bench

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// BenchmarkKeyImport imports 10,000 keys through a gateway on PostgreSQL. Each key has its own project, so the import
// makes 20,000 registry changes. The target is under a minute.
func BenchmarkKeyImport(b *testing.B) {
	const keys = 10_000
	server := pgtest.Start(b, "fsync=on")
	manager := uuid.New()
	g := harness.Start(b, harness.Settings{
		"GATEWAY_STORE":             server.URL(),
		"GATEWAY_REGISTRY":          server.URL(),
		"GATEWAY_REGISTRY_MANAGERS": manager.String(),
	})
	managerKey := g.Mint(b, auth.Grant{Kind: auth.ServiceRole, Project: manager, KeyID: "move", Permissions: []string{"registry.manage"}})

	for b.Loop() {
		file := []byte("project,key\n")
		for range keys {
			file = fmt.Appendf(file, "user-%s,%s\n", uuid.New(), uuid.New())
		}

		command := exec.CommandContext(b.Context(), harness.Binary(), "key", "import", harness.WriteFile(b, "keys.csv", string(file))) //nolint:gosec // our own program
		command.Env = []string{"LOCKS_URL=" + g.URL, "LOCKS_KEY=" + managerKey}
		if out, err := command.CombinedOutput(); err != nil || !strings.Contains(string(out), fmt.Sprint(keys, " to adopt")) {
			b.Fatalf("gateway key import: got error %v, want all keys adopted:\n%s", err, out)
		}
	}
}
