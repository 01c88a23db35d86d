package bench

import (
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// TestCompareOpenSnapshot prints PostgreSQL's CPU time for a request under an exact quota, with and without an open
// snapshot. A snapshot, like that of pg_dump, keeps PostgreSQL from removing old versions of the quota's row.
func TestCompareOpenSnapshot(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	needTools(t, "nginx")

	printRow("PostgreSQL's CPU time per request", "usual", "open snapshot", "ratio")
	for _, clients := range []int{64, 1} {
		t.Run(fmt.Sprint("clients=", clients), func(t *testing.T) {
			b := newCountingBench(t)
			eachBinary(func(name, path string) {
				usual := b.quotaMicrosInPostgres(path, clients, "SELECT")
				open := b.quotaMicrosInPostgres(path, clients, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT")
				printRow(fmt.Sprintf("%s, clients: %d", name, clients), fmt.Sprintf("%.0f µs", usual), fmt.Sprintf("%.0f µs", open), fmt.Sprintf("%.1f", open/usual))
			})
		})
	}
}

// quotaMicrosInPostgres runs sql in a session that stays open, sends one project's requests, and returns PostgreSQL's
// CPU time per request in microseconds.
func (b countingBench) quotaMicrosInPostgres(path string, clients int, sql string) float64 {
	const requests = 15_000
	t := b.t
	postgres := pgtest.Start(t)
	given := harness.Settings{"GATEWAY_STORE": postgres.URL(), "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", quotaPolicies[0])}
	maps.Copy(given, b.shared)
	g, s := startMeasuredGateway(t, path, given)
	defer g.Stop()

	c := newLoadClient(t, s)
	keys := b.newKeys(1)
	useEachKey(t, s, keys)
	if _, err := postgres.Connect(t).Exec(t.Context(), sql); err != nil {
		t.Fatal(err)
	}

	before := cpuMillis(t, postgres.PID())
	var sent atomic.Int64
	var running sync.WaitGroup
	for range clients {
		running.Go(func() {
			for sent.Add(1) <= requests {
				if err := c.send(anyCustomer(keys), harness.MaxWait); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	running.Wait()
	return 1000 * (cpuMillis(t, postgres.PID()) - before) / requests
}
