package manual

import (
	"regexp"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// TestCustomers_ManualWalkthrough runs all commands in docs/customers.md in one shell, on free ports. The page starts its
// own Redis and API.
func TestCustomers_ManualWalkthrough(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"redis-server", "psql", "python3", "openssl", "curl"} {
		testkit.Program(t, name)
	}
	server := pgtest.Start(t)
	server.Exec(t, "ALTER DATABASE postgres OWNER TO postgres; DROP USER gateway") // the page creates it

	script := strings.Join(fixture.CodeBlocks(t, "../../docs/customers.md", "sh"), "")
	script = withFreePorts(t, script, "3000", "6380", "8080", "8081", "9090", "9091")
	script = strings.ReplaceAll(script, "127.0.0.1:5432", server.Addr)

	harness.RunShell(t, withChecks(t, script, 30), "GATEWAY_STORE_TIMEOUT=20s")
}

// withChecks turns each trailing comment in a script into a check that the command prints that text. Usage, the audit
// history and the key list can lag by a few seconds, so those commands are retried. A command after a sleep is also
// retried, and the sleep is dropped. Everything else must be right on the first try.
func withChecks(t *testing.T, script string, atLeast int) string {
	t.Helper()
	checks := regexp.MustCompile(`(?m)^( *\S.*?) +# (.*)$`)
	if n := len(checks.FindAllString(script, -1)); n < atLeast {
		t.Fatalf("only %d commands have a comment with their output, want at least %d", n, atLeast)
	}

	late := regexp.MustCompile(`(?m)^(?:sleep \d+\n(.*?)|(gateway (?:usage|audit|key list|project show) .*?)) +# (.*)$`)
	script = late.ReplaceAllString(script, `until $1$2 | grep -F -- '$3'; do sleep 0.5; done`)
	return checks.ReplaceAllString(script, `$1 | grep -F -- '$2'`)
}
