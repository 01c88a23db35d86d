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
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestCustomers_RemovalEndsAllAccessOnBothGateways(t *testing.T) {
	t.Parallel()
	customer, other := uuid.New(), uuid.New()
	remaining := "unlisted_projects: deny\nprojects:\n  " + other.String() + ": {}\n"
	policy := harness.WriteFile(t, "policy.yaml", remaining+"  "+customer.String()+": {revoked_keys: [leaked]}\n")
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.StartRedis(t).URL(),
		"GATEWAY_POLICY_FILE": policy, "GATEWAY_UPSTREAM": fixture.StartSilentAPI(t),
	}
	first, second := harness.Start(t, shared), harness.Start(t, shared)

	worker := first.Client(t, customer)
	worker.Do(harness.Acquire("report", uuid.New(), 600).With(fixture.JobHeader, "start; overdue=1")).Want(http.StatusCreated, "")
	wantOverdue(t, second, true)
	socket := openWebSocket(t, first, worker.Credential)
	waiter := startWaiting(t, second.Client(t, customer), "report")

	harness.Rewrite(t, policy, remaining)

	if got, err := io.ReadAll(socket); err != nil || !strings.HasSuffix(string(got), "project no longer listed") {
		t.Errorf("the WebSocket ended with %q, %v, want the reason \"project no longer listed\"", got, err)
	}
	(<-waiter).Want(http.StatusForbidden, "forbidden").Mentions("list of allowed projects")

	for _, g := range []*harness.Gateway{first, second} {
		for _, grant := range []auth.Grant{
			{Kind: auth.ServiceRole, KeyID: "worker"}, {Kind: auth.Anon},
			{Kind: auth.AuthUser, UserID: "ada", ExpiresAt: time.Now().Add(time.Hour)},
		} {
			grant.Project = customer
			c := g.ClientWith(t, g.Mint(t, grant))
			c.Read("report").Want(http.StatusForbidden, "forbidden")
			line := c.Do(harness.Get("/orders")).Want(http.StatusForbidden, "forbidden").AuditLine(t)
			if !strings.Contains(line.Text("reason"), "list of allowed projects") {
				t.Errorf("got audit line %v, want a reason that says the project isn't listed", line)
			}
		}
		leaked := g.ClientWith(t, fixture.KeyOf(t, g, customer, "leaked"))
		leaked.Read("report").Want(http.StatusUnauthorized, "unauthorized").Mentions("revoked")

		g.Client(t, other).Read("report").Free()
		wantOverdue(t, g, false)
	}

	// Only the WebSocket was admitted to the API.
	testkit.Eventually(t, "usage counts none of the refused requests", func() bool {
		_, rows := first.AdminGet("/usage?project=" + customer.String())
		return strings.Contains(rows, `"requests":1,"failed":0,"limited":0`)
	})
}

// wantOverdue waits until the gateway lists exactly one job, and both the list and the alert's metric report its
// overdue state as want.
func wantOverdue(t *testing.T, g *harness.Gateway, want bool) {
	t.Helper()
	alerting := regexp.MustCompile(`gateway_job_overdue{.*} 1`)
	testkit.Eventually(t, fmt.Sprint("the job is listed, and overdue is ", want), func() bool {
		rows, _ := fixture.Jobs(t, g)
		_, metrics := g.AdminGet("/metrics")
		return len(rows) == 1 && rows[0].Overdue == want && alerting.MatchString(metrics) == want
	})
}

// openWebSocket opens a WebSocket and returns a reader for the data that follows the handshake.
func openWebSocket(t *testing.T, g *harness.Gateway, credential string) *bufio.Reader {
	t.Helper()
	conn := harness.Connect(t, g)
	if _, err := io.WriteString(conn, fixture.WebSocketRequest+"Authorization: Bearer "+credential+"\r\n\r\n"); err != nil {
		t.Fatal(err)
	}

	in := bufio.NewReader(conn)
	if r, err := http.ReadResponse(in, nil); err != nil || r.StatusCode != http.StatusSwitchingProtocols {
		t.Fatalf("WebSocket handshake: got %v, %v, want 101", r, err)
	}
	return in
}

// startWaiting sends an acquire for a held lock and returns once the client is waiting. The channel receives the
// response.
func startWaiting(t *testing.T, c *harness.Client, key string) <-chan harness.Response {
	t.Helper()
	ended := make(chan harness.Response, 1)
	go func() {
		r, _ := c.Send(harness.Acquire(key, uuid.New(), 60).With("Prefer", "wait=55")) // on error, the status is 0
		ended <- r
	}()

	testkit.Eventually(t, "the client is waiting", func() bool {
		_, metrics := c.Gateway.AdminGet("/metrics")
		return regexp.MustCompile(`{operation="acquire",verdict="lock_held"} [1-9]`).MatchString(metrics)
	})
	return ended
}
