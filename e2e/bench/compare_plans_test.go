package bench

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestComparePlans prints the cost of credits, burst limits and billing days. Each row's last column is its baseline.
func TestComparePlans(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	needTools(t, "nginx", "wrk")
	t.Run("unused", comparePlansUnused)
	t.Run("cost", comparePlansCost)
	t.Run("burst", comparePlansBurst)
	t.Run("days", comparePlansBillingDays)
}

// monthlyRequests is a policy without a per-minute limit, because waiting for Redis would hide the differences.
const monthlyRequests = "default: {requests_per_month: 1000000000000}\nroutes: {/: {auth: required}}"

func (b countingBench) startWithPolicy(path, policy string) server {
	return b.start(path, 0, harness.Settings{"GATEWAY_POLICY_FILE": harness.WriteFile(b.t, "policy.yaml", policy)})
}

func comparePlansUnused(t *testing.T) {
	if *against == "" {
		t.Skip("compares two versions; give the other with AGAINST")
	}

	b := newCountingBench(t)
	servers := []server{b.startWithPolicy(harness.Binary(), monthlyRequests), b.startWithPolicy(*against, monthlyRequests)}
	printRow("CPU time per request", "gateway", "other gateway")
	printRow("a monthly quota, without credits", cpuPerRequest(t, servers, setCredential)...)
}

func comparePlansCost(t *testing.T) {
	const monthlyCredits = "default: {requests_per_month: 1000000000000, credits_per_month: 1000000000000}\nroutes: {/: {auth: required, cost: 5}}"

	b := newCountingBench(t)
	servers := []server{b.startWithPolicy(harness.Binary(), monthlyCredits), b.startWithPolicy(harness.Binary(), monthlyRequests)}
	printRow("CPU time per request", "with a cost", "without")
	printRow("a cost, and a limit on credits", cpuPerRequest(t, servers, setCredential)...)
}

func comparePlansBurst(t *testing.T) {
	b := newCountingBench(t)
	servers := []server{
		b.startWithPolicy(harness.Binary(), "default: {requests_per_minute: 1000000000, burst: 1000000}"),
		b.startWithPolicy(harness.Binary(), "default: {requests_per_minute: 1000000000}"),
	}
	printRow("CPU time per request", "with a burst", "without")
	printRow("a quota per minute", cpuPerRequest(t, servers, setCredential)...)
}

func comparePlansBillingDays(t *testing.T) {
	b := newCountingBench(t)
	loads := []customersLoad{b.newSubscribers(10_000), b.newSubscribers(1)}

	printRow("99th percentile at 1,000 requests a second", "10,000 projects", "one project")
	printRow("credits, and months on billing days", inRounds("%.1f ms", func() (slowest []float64) {
		for _, l := range loads {
			slowest = append(slowest, l.client.p99Latency(t, 1000, func() harness.Request { return anyCustomer(l.keys) }))
		}
		return slowest
	})...)
}

// newSubscribers starts a gateway whose projects have credits, and billing days from the 2nd to the 31st. It uses each
// key once, so that no measurement includes a key's first use.
func (b countingBench) newSubscribers(projects int) (l customersLoad) {
	var policy strings.Builder
	policy.WriteString("default: {requests_per_minute: 1000000, credits_per_month: 1000000000}\nroutes: {/: {auth: required, cost: 5}}\nprojects:\n")

	issuer := harness.New(b.t, b.shared)
	for i := range projects {
		id := uuid.New()
		fmt.Fprintf(&policy, "  %s: {billing_day: %d}\n", id, 2+i%30)
		l.keys = append(l.keys, "Bearer "+issuer.Mint(b.t, auth.Grant{Kind: auth.ServiceRole, Project: id, KeyID: uuid.NewString()}))
	}

	l.server = b.startWithPolicy(harness.Binary(), policy.String())
	l.client = newLoadClient(b.t, l.server)
	for _, key := range l.keys {
		if err := l.client.send(harness.Get("/").With(harness.AuthorizationHeader, key), harness.MaxWait); err != nil {
			b.t.Fatal(err)
		}
	}
	return l
}
