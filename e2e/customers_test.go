package e2e

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

func TestCustomers_RemovalEndsEverythingAtBothGateways(t *testing.T) {
	t.Parallel()
	customer, other := uuid.New(), uuid.New()
	remaining := "unlisted_projects: deny\nprojects:\n  " + other.String() + ": {}\n"
	policy := writeFile(t, "policy.yaml", remaining+"  "+customer.String()+": {revoked_keys: [leaked]}\n")
	shared := settings{
		"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": startRedis(t).URL(),
		"GATEWAY_POLICY_FILE": policy, "GATEWAY_UPSTREAM": startSilentUpstream(t),
	}
	first, second := start(t, shared), start(t, shared)

	worker := first.client(t, customer)
	worker.do(acquire("report", uuid.New(), 600).with(jobHeader, "start; overdue=1")).want(http.StatusCreated, "")
	second.wantOverdue(t, true)
	socket := openWebSocket(t, first, worker.credential)
	waiter := startWaiting(t, second.client(t, customer), "report")

	rewrite(t, policy, remaining)

	if got, err := io.ReadAll(socket); err != nil || !strings.HasSuffix(string(got), "project no longer listed") {
		t.Errorf("the WebSocket ends with %q, %v", got, err)
	}
	(<-waiter).want(http.StatusForbidden, "forbidden").mentions("isn't listed")

	for _, g := range []*gateway{first, second} {
		for _, grant := range []auth.Grant{
			{Kind: auth.ServiceRole, KeyID: "worker"}, {Kind: auth.ServiceRole, KeyID: "leaked"}, {Kind: auth.Anon},
			{Kind: auth.AuthUser, UserID: "ada", ExpiresAt: time.Now().Add(time.Hour)},
		} {
			grant.Project = customer
			c := g.clientWith(t, g.mint(t, grant))
			c.read("report").want(http.StatusForbidden, "forbidden")
			line := c.do(get("/orders")).want(http.StatusForbidden, "forbidden").auditLine(t)
			if !strings.Contains(line.text("reason"), "isn't listed") {
				t.Errorf("audited as %v", line)
			}
		}
		g.client(t, other).read("report").free()
		g.wantOverdue(t, false)
	}

	// Only the WebSocket was admitted to the API.
	testkit.Eventually(t, "no refusal is usage", func() bool {
		_, rows := first.adminGet("/usage?project=" + customer.String())
		return strings.Contains(rows, `"requests":1,"failed":0,"limited":0`)
	})
}

// wantOverdue waits until the gateway lists one job, and the metric for the alert says whether it's overdue.
func (g *gateway) wantOverdue(t *testing.T, want bool) {
	t.Helper()
	alerting := regexp.MustCompile(`gateway_job_overdue{.*} 1`)
	testkit.Eventually(t, fmt.Sprint("the job is listed, and overdue is ", want), func() bool {
		rows, _ := g.jobs(t)
		_, metrics := g.adminGet("/metrics")
		return len(rows) == 1 && rows[0].Overdue == want && alerting.MatchString(metrics) == want
	})
}

// openWebSocket returns what arrives after the handshake.
func openWebSocket(t *testing.T, g *gateway, credential string) *bufio.Reader {
	t.Helper()
	conn := connect(t, g)
	if _, err := io.WriteString(conn, webSocketRequest+"Authorization: Bearer "+credential+"\r\n\r\n"); err != nil {
		t.Fatal(err)
	}

	in := bufio.NewReader(conn)
	if r, err := http.ReadResponse(in, nil); err != nil || r.StatusCode != http.StatusSwitchingProtocols {
		t.Fatalf("got %v, %v", r, err)
	}
	return in
}

// startWaiting returns once the client waits for a lock that is held. The channel gets the response.
func startWaiting(t *testing.T, c *client, key string) <-chan response {
	t.Helper()
	ended := make(chan response, 1)
	go func() {
		r, _ := c.send(acquire(key, uuid.New(), 60).with("Prefer", "wait=55")) // an error leaves the status 0
		ended <- r
	}()

	testkit.Eventually(t, "the client is waiting", func() bool {
		_, metrics := c.gateway.adminGet("/metrics")
		return regexp.MustCompile(`{operation="acquire",verdict="lock_held"} [1-9]`).MatchString(metrics)
	})
	return ended
}

// TestCustomers_PathOfTheManual runs all commands of docs/customers.md in one shell, with other ports. The page
// starts its own Redis and API.
func TestCustomers_PathOfTheManual(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"redis-server", "psql", "python3", "openssl", "curl"} {
		testkit.Program(t, name)
	}
	server := pgtest.Start(t)
	server.Exec(t, "ALTER DATABASE postgres OWNER TO postgres; DROP USER gateway") // the page creates it

	script := strings.Join(codeBlocks(t, "../docs/customers.md", "sh"), "")
	script = withFreePorts(t, script, "3000", "6380", "8080", "8081", "9090", "9091")
	script = strings.ReplaceAll(script, "127.0.0.1:5432", server.Addr)

	runShell(t, withChecks(t, script, 30), "GATEWAY_STORE_TIMEOUT=20s")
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
