package bench

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

const (
	usageInterval = 5 * time.Second // how often a gateway writes its usage
	noBlocks      = 1000            // a per-minute limit too low for requests to be counted in blocks
)

// TestCompareCustomers prints the cost of requests spread over many low-traffic projects, which aren't counted in blocks.
func TestCompareCustomers(t *testing.T) {
	if !*compare {
		t.Skip("takes minutes; run it with make compare")
	}
	needTools(t, "nginx", "wrk")
	t.Run("cpu", compareCustomersCPU)
	t.Run("steady", compareCustomersSteadyCPU)
	t.Run("latency", compareCustomersLatency)
}

// TestCompareUsualPlan prints the cost of a request under a typical plan. The limits are too low for counting in blocks,
// so each request waits for Redis. The baseline is haproxy, which tracks one limit in its own memory.
func TestCompareUsualPlan(t *testing.T) {
	if !*compare {
		t.Skip("takes half a minute; run it with make compare")
	}
	needTools(t, "nginx", "wrk", "haproxy")
	b := newCountingBench(t)
	keys := b.newKeys(1000)

	var names []any
	var servers []server
	eachBinary(func(name, path string) {
		s := b.startWithUsualPlan(path)
		useEachKey(t, s, keys)
		names = append(names, name)
		servers = append(servers, s)
	})
	names = append(names, "haproxy")
	servers = append(servers, startHAProxy(t, b.upstream, b.shared["GATEWAY_JWT_SECRET"]))

	printRow("", names...)
	printRow("CPU time with Redis, three limits, 1,000 projects", cpuForCustomers(t, servers, keys)...)
}

// startWithUsualPlan starts a gateway that has three limits for each project, and audits every request.
func (b countingBench) startWithUsualPlan(path string) server {
	plan := harness.WriteFile(b.t, "policy.yaml", fmt.Sprintf(`
default: {requests_per_minute: %d, requests_per_hour: 50000, credits_per_month: 100000}
routes: {/: {auth: required, cost: 1}}`, noBlocks))
	return b.start(path, 0, harness.Settings{"GATEWAY_POLICY_FILE": plan, "GATEWAY_AUDIT_FORWARDED": "all"})
}

// useEachKey sends one request with each key, so that no measurement includes a key's first use.
func useEachKey(t *testing.T, s server, keys []string) {
	c := newLoadClient(t, s)
	for _, key := range keys {
		if err := c.send(harness.Get("/").With(harness.AuthorizationHeader, key), harness.MaxWait); err != nil {
			t.Fatal(err)
		}
	}
}

// newKeys returns a key for each of the given number of new projects, formatted as an Authorization header value.
func (b countingBench) newKeys(projects int) (keys []string) {
	issuer := harness.New(b.t, b.shared)
	for range projects {
		keys = append(keys, "Bearer "+issuer.Mint(b.t, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), KeyID: uuid.NewString()}))
	}
	return keys
}

// startForCustomers starts a gateway and uses each key once. Like a plan, its policy has per-minute and monthly limits.
func (b countingBench) startForCustomers(path string, keys []string, perMinute int) server {
	policy := fmt.Sprintf("default: {requests_per_minute: %d, requests_per_month: 1000000000, locks_per_minute: 1000000}", perMinute)
	s := b.start(path, 0, harness.Settings{"GATEWAY_POLICY_FILE": harness.WriteFile(b.t, "policy.yaml", policy)})
	useEachKey(b.t, s, keys)
	return s
}

func compareCustomersCPU(t *testing.T) {
	b := newCountingBench(t)
	keys := b.newKeys(1000)

	var names []any
	var servers []server
	eachBinary(func(name, path string) {
		names = append(names, name)
		servers = append(servers, b.startForCustomers(path, keys, noBlocks))
	})

	printRow("", names...)
	printRow("CPU time with Redis, 1,000 projects", cpuForCustomers(t, servers, keys)...)
}

// cpuForCustomers returns the CPU time of each server and its Redis, for requests with random keys.
func cpuForCustomers(t *testing.T, servers []server, keys []string) (cells []any) {
	script := fmt.Sprintf(`
		local requests = {}
		function init()
			for key in io.lines(%q) do requests[#requests + 1] = wrk.format("GET", "/", {Host = "api", Authorization = key}) end
		end
		function request() return requests[math.random(#requests)] end`, harness.WriteFile(t, "keys", strings.Join(keys, "\n")))
	return cpuWithRedis(t, servers, script)
}

// cpuWithRedis runs a wrk script and returns each server's CPU time per request, including Redis.
func cpuWithRedis(t *testing.T, servers []server, script string) (cells []any) {
	return inRounds("%.1f µs", func() (costs []float64) {
		for _, result := range takeTurns(t, servers, 64, script) {
			costs = append(costs, float64((result.cpuTime+result.storeTime).Microseconds())/result.requests)
		}
		return costs
	})
}

// compareCustomersSteadyCPU measures at a moderate rate, where writing usage is a larger part of the cost.
func compareCustomersSteadyCPU(t *testing.T) {
	b := newCountingBench(t)
	keys := b.newKeys(10_000)
	var servers []server
	eachBinary(func(_, path string) { servers = append(servers, b.startForCustomers(path, keys, noBlocks)) })

	printRow("the same, 10,000 at 1,000 requests a second", inRounds("%.1f µs", func() []float64 { return steadyCosts(t, servers, keys) })...)
}

// steadyCosts returns the CPU time of each server and its Redis, in microseconds per request. All servers are under load
// concurrently, for one usageInterval.
func steadyCosts(t *testing.T, servers []server, keys []string) []float64 {
	const perSecond = 1000
	costs := make([]float64, len(servers))
	var loads sync.WaitGroup
	for i, s := range servers {
		c := newLoadClient(t, s)
		before := s.cpuTime(t) + s.storeTime(t)
		loads.Go(func() {
			c.p99Latency(t, perSecond, func() harness.Request { return anyCustomer(keys) })
			used := s.cpuTime(t) + s.storeTime(t) - before
			costs[i] = float64(used.Microseconds()) / usageInterval.Seconds() / perSecond
		})
	}
	loads.Wait()
	return costs
}

func anyCustomer(keys []string) harness.Request {
	return harness.Get("/").With(harness.AuthorizationHeader, keys[rand.IntN(len(keys))])
}

// compareCustomersLatency prints the p99 latency of forwarded requests and of renewals. One gateway is under load at a
// time, for one usageInterval.
func compareCustomersLatency(t *testing.T) {
	printRow("99th percentile at 1,000 requests a second", "10,000 projects", "one project")
	eachBinary(func(name, path string) {
		t.Run(name, func(t *testing.T) { // stops the gateways before the next ones start
			b := newCountingBench(t)
			loads := []customersLoad{b.newCustomersLoad(path, 10_000), b.newCustomersLoad(path, 1)}

			var renewals [][]float64 // by round
			printRow(name+": forwarded requests", inRounds("%.1f ms", func() (forwarded []float64) {
				var renewed []float64
				for _, load := range loads {
					f, r := load.measure(t)
					forwarded = append(forwarded, f)
					renewed = append(renewed, r)
				}
				renewals = append(renewals, renewed)
				return forwarded
			})...)
			printRow(name+": renewals", inRounds("%.1f ms", func() (renewed []float64) {
				renewed, renewals = renewals[0], renewals[1:]
				return renewed
			})...)
		})
	})
}

// customersLoad is a gateway with its customers, one of which also holds a lock.
type customersLoad struct {
	server  server
	client  loadClient
	keys    []string
	renewal harness.Request
}

func (b countingBench) newCustomersLoad(path string, projects int) customersLoad {
	l := customersLoad{keys: b.newKeys(projects)}
	l.server = b.startForCustomers(path, l.keys, 1_000_000)
	l.client = newLoadClient(b.t, l.server)

	owner := uuid.New()
	if err := l.client.send(harness.Acquire("job", owner, 3600).With(harness.AuthorizationHeader, l.keys[0]), harness.MaxWait); err != nil {
		b.t.Fatal(err)
	}
	l.renewal = harness.Renew("job", owner, 3600).With(harness.AuthorizationHeader, l.keys[0])
	return l
}

// measure returns the p99 latencies in milliseconds.
func (l customersLoad) measure(t *testing.T) (forwarded, renewed float64) {
	var renewing sync.WaitGroup
	renewing.Go(func() {
		renewed = l.client.p99Latency(t, 100, func() harness.Request { return l.renewal })
	})
	forwarded = l.client.p99Latency(t, 1000, func() harness.Request { return anyCustomer(l.keys) })
	renewing.Wait()
	return forwarded, renewed
}
