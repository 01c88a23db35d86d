package bench

import (
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareRateLimits prints what each kind of rate limit costs. No limit is reached.
func TestCompareRateLimits(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	needTools(t, "nginx", "wrk")
	t.Run("versions", compareRateLimitVersions)
	t.Run("windows", compareRateLimitWindows)
}

// newVisitorBench returns a bench that uses an anon key, because per-caller limits don't apply to service-role keys.
func newVisitorBench(t *testing.T) countingBench {
	b := newCountingBench(t)
	t.Setenv("CREDENTIAL", harness.New(t, b.shared).Mint(t, auth.Grant{Kind: auth.Anon, Project: uuid.New()}))
	return b
}

func (b countingBench) startWithLimits(path, limits string) server {
	return b.startWithPolicy(path, "default: {when_store_unavailable: refuse, "+limits+"}\nroutes: {/: {auth: optional}}")
}

func compareRateLimitVersions(t *testing.T) {
	if *against == "" {
		t.Skip("compares two versions; give the other with AGAINST")
	}

	const caller = "caller_requests_per_minute: 900000000, caller_requests_per_day: 900000000"
	const route = "routes: {/: {requests_per_minute: 900000000}}"
	b := newVisitorBench(t)
	printRow("CPU time per request, with Redis", "gateway", "other gateway")
	for _, c := range []struct{ name, limits string }{
		{"a project's minute", "requests_per_minute: 900000000"},
		{"a caller's minute and day", caller},
		{"a route's minute", route},
		{"a caller and a route", caller + ", " + route},
	} {
		servers := []server{b.startWithLimits(harness.Binary(), c.limits), b.startWithLimits(*against, c.limits)}
		printRow(c.name, inRounds("%.1f µs", func() (costs []float64) {
			for _, result := range takeTurns(t, servers, 64, setCredential) {
				costs = append(costs, float64((result.cpuTime+result.storeTime).Microseconds())/result.requests)
			}
			return costs
		})...)
	}
}

func compareRateLimitWindows(t *testing.T) {
	const hour = "requests_per_hour: 900000000"
	b := newVisitorBench(t)
	servers := []server{
		b.startWithLimits(harness.Binary(), hour+", requests_per_second: 900000000, caller_requests_per_15m: 900000000"),
		b.startWithLimits(harness.Binary(), hour),
	}

	printRow("CPU time per request", "three windows", "one window")
	printRow("the gateway", cpuPerRequest(t, servers, setCredential)...)
	printRow("Redis", inRounds("%.1f µs", func() (costs []float64) {
		for _, result := range takeTurns(t, servers, 64, setCredential) {
			costs = append(costs, float64(result.storeTime.Microseconds())/result.requests)
		}
		return costs
	})...)
}
