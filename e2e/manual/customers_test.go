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

// TestCustomers_PathOfTheManual runs all commands of docs/customers.md in one shell, with other ports. The page
// starts its own Redis and API.
func TestCustomers_PathOfTheManual(t *testing.T) {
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

// withChecks turns each comment beside a command into a check that the command prints it. Usage, the audit history and
// the list of keys may need some seconds. So may a command after a sleep, which is repeated instead of the sleep.
// Everything else has to be right at once.
func withChecks(t *testing.T, script string, atLeast int) string {
	t.Helper()
	checks := regexp.MustCompile(`(?m)^( *\S.*?) +# (.*)$`)
	if n := len(checks.FindAllString(script, -1)); n < atLeast {
		t.Fatalf("only %d commands say what they print, want %d or more", n, atLeast)
	}

	late := regexp.MustCompile(`(?m)^(?:sleep \d+\n(.*?)|(gateway (?:usage|audit|key list|project show) .*?)) +# (.*)$`)
	script = late.ReplaceAllString(script, `until $1$2 | grep -F -- '$3'; do sleep 0.5; done`)
	return checks.ReplaceAllString(script, `$1 | grep -F -- '$2'`)
}
