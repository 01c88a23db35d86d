package manual

import (
	"regexp"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// TestQuickStart_LeadsToARefusalAndItsAuditEvent runs the page's numbered steps in one shell, on free ports.
func TestQuickStart_LeadsToARefusalAndItsAuditEvent(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"redis-server", "python3", "openssl", "curl"} {
		testkit.Program(t, name)
	}

	const page = "../../docs/quickstart.md"
	const alreadyBuilt = `make() { test "$*" = build; }` + "\n"
	const beforeStopping = `
test -n "$ID"
echo "without a key: $(curl -s -o /dev/null -w '%{http_code}' http://$GATEWAY_ADDR)"
echo 'routes: {/upload: {max_body: 1MB}}' >> policy.yaml
until curl -s http://$GATEWAY_ADMIN_ADDR/routes | grep /upload > /dev/null; do sleep 0.2; done
echo "on a new route: $(curl -s -o /dev/null -w '%{http_code}' http://$GATEWAY_ADDR/upload)"
`
	steps, _, _ := strings.Cut(harness.ReadFile(t, page), "## With Docker\n")
	script := alreadyBuilt + strings.Replace(commandsOf(t, harness.WriteFile(t, "steps.md", steps)), "\nkill %", beforeStopping+"kill %", 1)

	event := regexp.MustCompile("refused by [^`]+").FindString(steps)
	if event == "" {
		t.Fatal("the page doesn't quote the audit event")
	}

	inEachShell(t, func(t *testing.T, paste func(string) string) {
		commands := withFreePorts(t, script, "3000", "6380", "8080", "9090")
		out := harness.RunShell(t, paste(commands), "TMPDIR="+t.TempDir(), "GATEWAY_STORE_TIMEOUT=20s")

		for _, want := range []string{
			`{"status":"ok"`, "Hello from the API\nHello from the API\n", "error: 429", event, "\nGET / ", "without a key: 401", "on a new route: 401",
		} {
			if !strings.Contains(out, want) {
				t.Errorf("the page's commands printed\n%swant the output to contain %q", out, want)
			}
		}
	})
}
