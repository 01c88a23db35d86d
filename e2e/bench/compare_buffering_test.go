package bench

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareBufferBody prints the cost of buffering request bodies. The baseline is a gateway that streams them, which
// runs the -against binary if one is given.
func TestCompareBufferBody(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	needTools(t, "wrk")
	api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // nginx would respond first, which ends a streamed upload early
	}))
	defer api.Close()

	start := func(program, fields string) server {
		policy := harness.WriteFile(t, "policy.yaml", "routes: {/: {auth: off"+fields+"}}")
		return startMeasured(t, program, harness.Settings{"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": policy})
	}
	servers := []server{
		start(harness.Binary(), ", buffer_body: true"),
		start(harness.Binary(), ""),
		start(cmp.Or(*against, harness.Binary()), ""),
	}

	printRow("CPU time per request", "buffered", "streamed", "other gateway")
	for _, c := range []struct {
		name              string
		size, connections int
	}{
		{name: "PUT 1 KiB", size: 1 << 10, connections: 64},
		{name: "PUT 64 KiB", size: 64 << 10, connections: 64},
		{name: "PUT 4 MiB", size: 4 << 20, connections: 4}, // with more, many uploads would be unfinished when a round ends
	} {
		script := fmt.Sprintf(`wrk.method = "PUT"; wrk.body = string.rep("x", %d)`, c.size)
		printRow(c.name, inRounds("%.0f µs", func() (costs []float64) {
			for _, result := range takeTurns(t, servers, c.connections, script) {
				costs = append(costs, float64(result.cpuTime.Microseconds())/result.requests)
			}
			return costs
		})...)
	}
}
