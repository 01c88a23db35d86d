package bench

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// quotaPolicies holds a small quota, and one that is just too large to be tracked as a total in Redis. No
// project exhausts either.
var quotaPolicies = []string{
	"default: {requests_per_month: 100000, locks_per_minute: 1000000}",
	"default: {requests_per_month: 100001, locks_per_minute: 1000000}",
}

// TestCompareSmallQuotas prints the cost of enforcing a quota exactly, and how that traffic affects locks.
func TestCompareSmallQuotas(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	needTools(t, "nginx")
	t.Run("versions", compareSmallQuotasVersions)
	t.Run("starved", compareSmallQuotasStarved)

	printRow("", "small quota", "larger quota")
	t.Run("cpu", compareSmallQuotasCPU)
	t.Run("near", func(t *testing.T) { compareSmallQuotasLatency(t, 0, "2s") })

	// After each new connection, lock requests wait for a data-loss check. With this delay, the check can outlast the
	// default timeout.
	for _, timeout := range []string{"2s", "4s"} {
		t.Run("far,timeout="+timeout, func(t *testing.T) { compareSmallQuotasLatency(t, 300*time.Millisecond, timeout) })
	}
}

// smallQuota is the largest quota that is tracked as a total in Redis.
const smallQuota = 100_000

// startWithPlan starts a gateway whose projects have a rate limit and a credit quota. It also returns its Redis.
func (b countingBench) startWithPlan(path string, quota int) (server, *redistest.Server) {
	policy := fmt.Sprintf("default: {requests_per_minute: 60000, credits_per_month: %d, locks_per_minute: 1000000}\n"+
		"routes: {/: {auth: required, cost: 1}}", quota)
	redis := harness.StartVolatileRedis(b.t)
	given := harness.Settings{
		"GATEWAY_STORE":         redis.URL(),
		"GATEWAY_POLICY_FILE":   harness.WriteFile(b.t, "policy.yaml", policy),
		"GATEWAY_STORE_TIMEOUT": "2s",
	}
	maps.Copy(given, b.shared)

	s := startMeasured(b.t, path, given)
	s.storePID = pidOf(b.t, redis)
	return s, redis
}

// compareSmallQuotasVersions prints the cost of a request under a plan. All versions are under load concurrently.
func compareSmallQuotasVersions(t *testing.T) {
	const perSecond, seconds = 500, 10
	b := newCountingBench(t)
	keys := b.newKeys(100)

	printRow("for each request with a plan", "scripts", "commands", "CPU with Redis")
	var loads sync.WaitGroup
	eachBinary(func(name, path string) {
		s, redis := b.startWithPlan(path, smallQuota)
		c := newLoadClient(t, s)
		client := redis.Client(t)
		send := func(int) { _ = c.send(anyCustomer(keys), harness.MaxWait) } // a failure would show in the number of scripts

		loads.Go(func() {
			steadily(perSecond, time.Second, send)
			client.ConfigResetStat(t.Context())
			before := s.cpuTime(t) + s.storeTime(t)
			steadily(perSecond, seconds*time.Second, send)
			used := s.cpuTime(t) + s.storeTime(t) - before

			stats := client.InfoMap(t.Context(), "all").Val()
			var scripts, commands float64
			_, _ = fmt.Sscanf(stats["Commandstats"]["cmdstat_evalsha"], "calls=%f", &scripts)
			_, _ = fmt.Sscan(stats["Stats"]["total_commands_processed"], &commands)

			const requests = perSecond * seconds
			printRow(name, fmt.Sprintf("%.2f", scripts/requests), fmt.Sprintf("%.1f", commands/requests), used/requests)
		})
	})
	loads.Wait()
}

// compareSmallQuotasStarved prints what happens to locks while Redis is starved of CPU time. A quota too large to be
// tracked as a total is the control: it shows the effect of the starvation alone.
func compareSmallQuotasStarved(t *testing.T) {
	b := newCountingBench(t)
	keys := b.newKeys(100)

	measure := func(name, path string, quota int) {
		s, _ := b.startWithPlan(path, quota)
		c := newLoadClient(t, s)

		var forwarded string
		var traffic sync.WaitGroup
		traffic.Go(func() { forwarded = c.warmLatency(t, 500, func(int) harness.Request { return anyCustomer(keys) }) })
		traffic.Go(func() {
			time.Sleep(2 * time.Second)
			starve(t, s.storePID, 13*time.Second)
		})
		acquired := c.warmLatency(t, 20, func(i int) harness.Request {
			return harness.Acquire(fmt.Sprint("key-", i), uuid.New(), 60).With(harness.AuthorizationHeader, keys[i%len(keys)])
		})
		traffic.Wait()
		printRow(name, acquired, forwarded)
	}

	printRow("Redis is short of CPU time: p50/p99", "acquires", "forwarded")
	eachBinary(func(name, path string) { measure(name, path, smallQuota) })
	measure("gateway, with a larger quota", harness.Binary(), smallQuota+1)
}

// starve limits a process to 2% of a core for the given time. Like a container's CPU limit, it freezes the process
// whenever it exceeds that share.
func starve(t *testing.T, pid int, length time.Duration) {
	cpuTime := func() (used time.Duration) {
		_, _ = fmt.Sscan(harness.ReadFile(t, fmt.Sprintf("/proc/%d/schedstat", pid)), &used) // the first field is CPU time in nanoseconds
		return used
	}

	before := cpuTime()
	for began := time.Now(); time.Since(began) < length; time.Sleep(time.Millisecond) {
		if earnedAt := began.Add(50 * (cpuTime() - before)); time.Until(earnedAt) > 0 {
			_ = syscall.Kill(pid, syscall.SIGSTOP) // the process exists until the test ends
			time.Sleep(time.Until(earnedAt) + 50*time.Millisecond)
			_ = syscall.Kill(pid, syscall.SIGCONT)
		}
	}
}

func compareSmallQuotasCPU(t *testing.T) {
	needTools(t, "wrk")
	b := newCountingBench(t)
	servers := []server{b.startWithPolicy(harness.Binary(), quotaPolicies[0]), b.startWithPolicy(harness.Binary(), quotaPolicies[1])}
	printRow("CPU time with Redis, 1,000 projects", cpuForCustomers(t, servers, b.newKeys(1000))...)
}

// compareSmallQuotasLatency forwards 500 requests a second for 100 projects, which also acquire 20 locks a second.
func compareSmallQuotasLatency(t *testing.T, delay time.Duration, timeout string) {
	b := newCountingBench(t)
	keys := b.newKeys(100)

	var forwarded, acquired []any
	for _, policy := range quotaPolicies {
		given := harness.Settings{"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy), "GATEWAY_STORE_TIMEOUT": timeout}
		c := newLoadClient(t, b.start(harness.Binary(), delay, given))

		var traffic sync.WaitGroup
		traffic.Go(func() {
			forwarded = append(forwarded, c.warmLatency(t, 500, func(int) harness.Request { return anyCustomer(keys) }))
		})
		acquired = append(acquired, c.warmLatency(t, 20, func(i int) harness.Request {
			return harness.Acquire(fmt.Sprint("key-", i), uuid.New(), 60).With(harness.AuthorizationHeader, keys[i%len(keys)])
		}))
		traffic.Wait()
	}

	printRow(fmt.Sprint("forwarded, Redis slowed by ", delay, ": p50/p99"), forwarded...)
	printRow("an acquire meanwhile", acquired...)
}

// warmLatency sends requests at a fixed rate and returns their median and p99 latency, plus the number of failures if
// there are any. The latencies exclude the first seconds, when connections are being opened.
func (c loadClient) warmLatency(t *testing.T, perSecond int, next func(i int) harness.Request) string {
	const warmUp, measured = 5, 10 // seconds
	var failed atomic.Int64
	millis := make([]float64, (warmUp+measured)*perSecond)
	steadily(perSecond, (warmUp+measured)*time.Second, func(i int) {
		sent := time.Now()
		if err := c.send(next(i), harness.MaxWait); err != nil && failed.Add(1) == 1 {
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
