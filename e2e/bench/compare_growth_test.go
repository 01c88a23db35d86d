package bench

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareGrowth prints what a request costs with 100,000 customers, and with 1,000. It measures for two minutes, because
// some background work runs only once a minute.
func TestCompareGrowth(t *testing.T) {
	if !*compare {
		t.Skip("takes minutes; run it with make compare")
	}
	needTools(t, "nginx")
	b := newCountingBench(t)
	keys := b.newKeys(100_000)

	var names []string
	var loads []steadyLoad
	eachBinary(func(name, path string) {
		names = append(names, name)
		for _, some := range [][]string{keys, keys[:1000]} {
			loads = append(loads, b.newSteadyLoad(path, some, func(int) harness.Request { return anyCustomer(some) }))
		}
	})
	costs := measureSteadily(t, loads, 150, 2*time.Minute)

	printRow("CPU time at 150 requests a second", "100,000 projects", "1,000 projects")
	printPair := func(title string, many, few float64) {
		printRow(title, fmt.Sprintf("%.0f µs (%.2f)", many, many/few), fmt.Sprintf("%.0f µs", few))
	}
	for i, name := range names {
		many, few := costs[2*i], costs[2*i+1]
		printPair(name, many.gateway, few.gateway)
		printPair("its Redis", many.redis, few.redis)
	}
}

// TestComparePauses prints what a request costs if its customer then pauses for so long that the settlement needs a call of
// its own. Customers take turns, so each of 10,000 pauses for ten seconds.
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

// steadyLoad is a gateway with the usual plan, which has seen all keys of its customers.
type steadyLoad struct {
	server  server
	client  loadClient
	request func(i int) harness.Request
}

func (b countingBench) newSteadyLoad(path string, keys []string, next func(int) harness.Request) steadyLoad {
	s := b.startWithUsualPlan(copyOfBinary(b.t, path))
	l := steadyLoad{server: s, client: newLoadClient(b.t, s), request: next}

	var senders sync.WaitGroup
	for some := range slices.Chunk(keys, len(keys)/10) {
		senders.Go(func() {
			for _, key := range some {
				if err := l.client.send(harness.Get("/").With(harness.AuthorizationHeader, key), harness.MaxWait); err != nil {
					b.t.Error(err)
					return
				}
			}
		})
	}
	senders.Wait()
	return l
}

// cpuCost is CPU time in microseconds.
type cpuCost struct{ gateway, redis float64 }

func (l steadyLoad) spent(t *testing.T) cpuCost {
	return cpuCost{sumOverThreads(t, l.server.pid, "schedstat", "") / 1000, sumOverThreads(t, l.server.storePID, "schedstat", "") / 1000}
}

// measureSteadily returns the cost of a request at each gateway. They get their requests in turn, so they share the
// machine's noise.
func measureSteadily(t *testing.T, loads []steadyLoad, perSecond int, length time.Duration) (costs []cpuCost) {
	order := rand.Perm(len(loads))
	send := func(i int) {
		l := loads[order[i%len(loads)]]
		if err := l.client.send(l.request(i/len(loads)), harness.MaxWait); err != nil {
			t.Error(err)
		}
	}
	steadily(perSecond*len(loads), time.Minute, send) // until the usage and the callers of the first requests are written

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
