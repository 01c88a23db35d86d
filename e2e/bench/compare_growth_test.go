package bench

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
	meter "github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
)

// TestCompareGrowth compares a gateway's costs with 100,000 customers and with 1,000. It measures for two minutes, because
// some background work runs only once a minute.
func TestCompareGrowth(t *testing.T) {
	if !*compare {
		t.Skip("takes minutes; run it with make compare")
	}
	needTools(t, "nginx")
	b := newCountingBench(t)
	keys, used := b.newCustomersWithUsage(100_000)
	regulars := keys[:1000]

	var names []string
	var loads []steadyLoad // for each binary, one with all customers, and one with only the regulars
	eachBinary(func(name, path string) {
		names = append(names, name)
		for _, customers := range []int{len(keys), len(regulars)} {
			l := b.newSteadyLoad(path, regulars, func(int) harness.Request { return anyCustomer(regulars) })
			storeUsage(t, usageIn(t, l.server.store.URL()), time.Now(), used[:customers]...)
			loads = append(loads, l)
		}
	})

	printPairs := func(title, format string, value func(load int) float64) {
		printRow(title, "100,000 projects", "1,000 projects")
		for i, name := range names {
			many, few := value(2*i), value(2*i+1)
			printRow(name, fmt.Sprintf(format+" (%.2f)", many, many/few), fmt.Sprintf(format, few))
		}
	}
	printCosts := func(who string) {
		costs := measureSteadily(t, loads, 150, 2*time.Minute)
		printPairs("CPU time at 150 requests a second, "+who, "%.0f µs", func(i int) float64 { return costs[i].gateway })
		printPairs("Redis's CPU time", "%.0f µs", func(i int) float64 { return costs[i].redis })
	}

	printCosts("1,000 call")

	b.printLateRefusals(names, loads)
	traffic := idleTraffic(t, loads)
	printPairs("an idle gateway's traffic to Redis", "%.1f KB/s", func(i int) float64 { return traffic[i] / 1000 })

	// This comes last, because the counters for so many callers take minutes to expire.
	for i := range names {
		many := &loads[2*i]
		many.useKeys(t, keys)
		many.request = func(int) harness.Request { return anyCustomer(keys) }
	}
	printCosts("all call")
}

// newCustomersWithUsage returns a key and a one-request usage entry for each of the given number of new projects.
func (b countingBench) newCustomersWithUsage(projects int) (keys []string, used []meter.Entry) {
	issuer := harness.New(b.t, b.shared)
	for range projects {
		e := usagetest.Requests(uuid.New(), 1)
		e.Credits = 1
		used = append(used, e)
		keys = append(keys, "Bearer "+issuer.Mint(b.t, auth.Grant{Kind: auth.ServiceRole, Project: e.Project, KeyID: uuid.NewString()}))
	}
	return keys, used
}

// printLateRefusals stores usage that exhausts a customer's quota, as another gateway would up to 5 seconds after the
// requests. It prints how many such customers are still served 10 seconds later.
func (b countingBench) printLateRefusals(names []string, loads []steadyLoad) {
	const customers = 55 // one for each second between two scans
	issuer := harness.New(b.t, b.shared)
	var stores []meter.Storage
	for _, l := range loads {
		stores = append(stores, usageIn(b.t, l.server.store.URL()))
	}

	served := make([]atomic.Int64, len(loads))
	steadily(len(loads), customers*time.Second, func(n int) {
		i := n % len(loads)
		e := usagetest.Requests(uuid.New(), 1)
		e.Credits = 1e9
		storeUsage(b.t, stores[i], time.Now(), e)
		time.Sleep(10 * time.Second)

		key := "Bearer " + issuer.Mint(b.t, auth.Grant{Kind: auth.ServiceRole, Project: e.Project})
		if err := loads[i].client.send(anyCustomer([]string{key}), harness.MaxWait); err == nil {
			served[i].Add(1)
		} else if !strings.Contains(err.Error(), "status 429") {
			b.t.Error(err)
		}
	})

	printRow(fmt.Sprint("served 10 s later, of ", customers, " exhausted customers"), "100,000 projects", "1,000 projects")
	for i, name := range names {
		printRow(name, served[2*i].Load(), served[2*i+1].Load())
	}
}

// idleTraffic returns the bytes per second that each gateway's Redis receives and sends.
func idleTraffic(t *testing.T, loads []steadyLoad) (perSecond []float64) {
	const length = 55 * time.Second // the time between two scans of 100,000 projects
	bytesSoFar := func(l steadyLoad) (sum float64) {
		stats := l.server.store.Client(t).InfoMap(t.Context(), "stats")
		for _, field := range []string{"total_net_input_bytes", "total_net_output_bytes"} {
			n, err := strconv.ParseFloat(stats.Item("Stats", field), 64)
			if err != nil {
				t.Fatal(err)
			}
			sum += n
		}
		return sum
	}

	time.Sleep(70 * time.Second) // wait for the last usage to be confirmed and the key list to be trimmed
	var before []float64
	for _, l := range loads {
		before = append(before, bytesSoFar(l))
	}

	time.Sleep(length)
	for i, l := range loads {
		perSecond = append(perSecond, (bytesSoFar(l)-before[i])/length.Seconds())
	}
	return perSecond
}

// TestComparePauses prints the cost of a request whose customer then stays idle for so long that the settlement needs its
// own Redis call. Customers send round-robin, so each of the 10,000 is idle for ten seconds.
func TestComparePauses(t *testing.T) {
	if !*compare {
		t.Skip("takes minutes; run it with make compare")
	}
	needTools(t, "nginx")
	b := newCountingBench(t)
	keys := b.newKeys(10_000)

	var loads []steadyLoad
	for _, some := range [][]string{keys[:1000], keys} {
		loads = append(loads, b.newSteadyLoad(harness.Binary(), some, func(i int) harness.Request {
			return harness.Get("/").With(harness.AuthorizationHeader, some[i%len(some)])
		}))
	}
	costs := measureSteadily(t, loads, 1000, time.Minute)

	printRow("CPU time at 1,000 requests a second", "gateway", "Redis", "per Redis core")
	for i, title := range []string{"a customer calls every second", "every ten seconds"} {
		cost := costs[i]
		printRow(title, fmt.Sprintf("%.0f µs", cost.gateway), fmt.Sprintf("%.0f µs", cost.redis), fmt.Sprintf("%.0f/s", 1e6/cost.redis))
	}
}

// steadyLoad is a gateway with a typical plan, warmed up with one request for each customer's key.
type steadyLoad struct {
	server  server
	client  loadClient
	request func(i int) harness.Request
}

func (b countingBench) newSteadyLoad(path string, keys []string, next func(int) harness.Request) steadyLoad {
	s := b.startWithUsualPlan(copyOfBinary(b.t, path))
	l := steadyLoad{server: s, client: newLoadClient(b.t, s), request: next}
	l.useKeys(b.t, keys)
	return l
}

// useKeys sends one request with each key.
func (l steadyLoad) useKeys(t *testing.T, keys []string) {
	var senders sync.WaitGroup
	for some := range slices.Chunk(keys, len(keys)/10) {
		senders.Go(func() {
			for _, key := range some {
				if err := l.client.send(harness.Get("/").With(harness.AuthorizationHeader, key), harness.MaxWait); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	senders.Wait()
}

// cpuCost is CPU time in microseconds.
type cpuCost struct{ gateway, redis float64 }

func (l steadyLoad) spent(t *testing.T) cpuCost {
	return cpuCost{sumOverThreads(t, l.server.pid, "schedstat", "") / 1000, sumOverThreads(t, l.server.storePID, "schedstat", "") / 1000}
}

// measureSteadily returns the cost of a request at each gateway. Requests go to the gateways round-robin, so noise on the
// machine affects them equally.
func measureSteadily(t *testing.T, loads []steadyLoad, perSecond int, length time.Duration) (costs []cpuCost) {
	order := rand.Perm(len(loads))
	send := func(i int) {
		l := loads[order[i%len(loads)]]
		if err := l.client.send(l.request(i/len(loads)), harness.MaxWait); err != nil {
			t.Error(err)
		}
	}
	steadily(perSecond*len(loads), time.Minute, send) // warm up until the first requests' usage and callers are stored

	var before []cpuCost
	for _, l := range loads {
		before = append(before, l.spent(t))
	}
	steadily(perSecond*len(loads), length, send)

	requests := float64(perSecond) * length.Seconds()
	for i, l := range loads {
		after := l.spent(t)
		costs = append(costs, cpuCost{(after.gateway - before[i].gateway) / requests, (after.redis - before[i].redis) / requests})
	}
	return costs
}
