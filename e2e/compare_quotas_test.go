package e2e

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
)

// quotaPolicies have a small quota, and one that is just too large for totals in Redis. No project uses either up.
var quotaPolicies = []string{
	"default: {requests_per_month: 100000, locks_per_minute: 1000000}",
	"default: {requests_per_month: 100001, locks_per_minute: 1000000}",
}

// TestCompareSmallQuotas prints what it costs to keep a quota exact, and what such traffic does to locks.
func TestCompareSmallQuotas(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	needTools(t, "nginx", "wrk")

	printRow("", "small quota", "larger quota")
	t.Run("cpu", compareSmallQuotasCPU)
	t.Run("near", func(t *testing.T) { compareSmallQuotasLatency(t, 0, "2s") })

	// After each new connection, locks wait for a check for lost data. At this distance, that can outlast the default timeout.
	for _, timeout := range []string{"2s", "4s"} {
		t.Run("far,timeout="+timeout, func(t *testing.T) { compareSmallQuotasLatency(t, 300*time.Millisecond, timeout) })
	}
}

func compareSmallQuotasCPU(t *testing.T) {
	b := newCountingBench(t)
	servers := []server{b.startWithPolicy(binary, quotaPolicies[0]), b.startWithPolicy(binary, quotaPolicies[1])}
	printRow("CPU time with Redis, 1,000 projects", cpuForCustomers(t, servers, b.newKeys(1000))...)
}

// compareSmallQuotasLatency forwards 500 requests a second for 100 projects, which also acquire 20 locks a second.
func compareSmallQuotasLatency(t *testing.T, delay time.Duration, timeout string) {
	b := newCountingBench(t)
	keys := b.newKeys(100)

	var forwarded, acquired []any
	for _, policy := range quotaPolicies {
		given := settings{"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", policy), "GATEWAY_STORE_TIMEOUT": timeout}
		c := newLoadClient(t, b.start(binary, delay, given))

		var traffic sync.WaitGroup
		traffic.Go(func() {
			forwarded = append(forwarded, c.warmLatency(t, 500, func(int) request { return anyCustomer(keys) }))
		})
		acquired = append(acquired, c.warmLatency(t, 20, func(i int) request {
			return acquire(fmt.Sprint("key-", i), uuid.New(), 60).with(authorization, keys[i%len(keys)])
		}))
		traffic.Wait()
	}

	printRow(fmt.Sprint("forwarded, Redis slowed by ", delay, ": p50/p99"), forwarded...)
	printRow("an acquire meanwhile", acquired...)
}

// warmLatency sends requests steadily, and returns the median and the 99th percentile of their latency. Those leave out
// the first seconds, in which connections are opened. It also names the number of failures, if there are any.
func (c loadClient) warmLatency(t *testing.T, perSecond int, next func(i int) request) string {
	const warmUp, measured = 5, 10 // seconds
	var failed atomic.Int64
	millis := make([]float64, (warmUp+measured)*perSecond)
	steadily(perSecond, (warmUp+measured)*time.Second, func(i int) {
		sent := time.Now()
		if err := c.send(next(i), maxWait); err != nil && failed.Add(1) == 1 {
			t.Log("the first failure:", err)
		}
		millis[i] = time.Since(sent).Seconds() * 1000
	})

	millis = millis[warmUp*perSecond:]
	slices.Sort(millis)
	text := fmt.Sprintf(" %.1f/%.1f ms", median(millis), millis[len(millis)*99/100])
	if failed.Load() > 0 {
		text += fmt.Sprintf(", %d failed", failed.Load())
	}
	return text
}
