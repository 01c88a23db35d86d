package bench

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareQuiet prints the cost of a request far below saturation, where most gateways run. At that load, much of the
// CPU time goes into waking threads.
func TestCompareQuiet(t *testing.T) {
	if !*compare {
		t.Skip("takes a minute; run it with make compare")
	}
	needTools(t, "nginx")

	b := newCountingBench(t)
	b.shared["GATEWAY_AUDIT_FORWARDED"] = "all"
	keys := b.newKeys(100)

	var names []any
	var servers []server
	eachBinary(func(name, path string) {
		b.shared["GATEWAY_AUDIT_LOG"] = filepath.Join(t.TempDir(), "audit.jsonl")
		names = append(names, name)
		servers = append(servers, b.startForCustomers(copyOfBinary(t, path), keys, noBlocks))
	})

	var switches, withRedis [][]float64 // by round, then by server
	for range rounds {
		s, c := quietCosts(t, servers, keys)
		switches = append(switches, s)
		withRedis = append(withRedis, c)
	}

	printRow("200 requests a second, 100 projects, all audited", names...)
	printRow("voluntary context switches per request", inRounds("%.1f", replay(switches))...)
	printRow("CPU time per request, with Redis", inRounds("%.0f µs", replay(withRedis))...)
	printRow("its ratio in the best and the worst round", ratioRanges(withRedis)...)
}

// copyOfBinary returns the path of a fresh copy of a program. A binary can run 10% faster or slower if its pages are
// shared with another process or were cached differently.
func copyOfBinary(t *testing.T, path string) string {
	t.Helper()
	copied := filepath.Join(t.TempDir(), "gateway")
	if err := os.WriteFile(copied, []byte(harness.ReadFile(t, path)), 0o700); err != nil { //nolint:gosec // a program has to be executable
		t.Fatal(err)
	}
	return copied
}

// quietCosts returns two per-request figures for each server: the gateway's voluntary context switches, and the CPU time
// of the gateway and its Redis in microseconds. Requests go to the servers round-robin, so they see the same noise without
// competing for cores. A round lasts one usageInterval.
func quietCosts(t *testing.T, servers []server, keys []string) (switches, cpuTimes []float64) {
	const perSecond = 200

	var clients []loadClient
	var before []resourceUse
	for _, s := range servers {
		clients = append(clients, newLoadClient(t, s))
		before = append(before, s.resourceUse(t))
	}

	order := rand.Perm(len(servers))
	steadily(perSecond*len(servers), usageInterval, func(i int) {
		if err := clients[order[i%len(order)]].send(anyCustomer(keys), harness.MaxWait); err != nil {
			t.Error(err)
		}
	})

	requests := perSecond * usageInterval.Seconds()
	for i, s := range servers {
		after := s.resourceUse(t)
		switches = append(switches, (after.switches-before[i].switches)/requests)
		cpuTimes = append(cpuTimes, (after.nanoseconds-before[i].nanoseconds)/1000/requests)
	}
	return switches, cpuTimes
}

// resourceUse is what a server has consumed since it started.
type resourceUse struct {
	switches    float64 // voluntary context switches of the gateway
	nanoseconds float64 // CPU time of the gateway and its Redis; the 10 ms steps of server.cpuTime are too coarse here
}

func (s server) resourceUse(t *testing.T) resourceUse {
	t.Helper()
	return resourceUse{
		switches:    sumOverThreads(t, s.pid, "status", "\nvoluntary_ctxt_switches:"),
		nanoseconds: sumOverThreads(t, s.pid, "schedstat", "") + sumOverThreads(t, s.storePID, "schedstat", ""),
	}
}

// sumOverThreads reads the named /proc file for each thread of a process, and sums the numbers that follow label.
func sumOverThreads(t *testing.T, pid int, file, label string) (sum float64) {
	t.Helper()
	paths, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/%s", pid, file))
	if len(paths) == 0 {
		t.Fatalf("found no %s for the threads of process %d (%v): this comparison needs Linux", file, pid, err)
	}

	for _, path := range paths {
		_, rest, _ := strings.Cut(harness.ReadFile(t, path), label)
		n, err := strconv.ParseFloat(strings.Fields(rest)[0], 64)
		if err != nil {
			t.Fatal(err)
		}
		sum += n
	}
	return sum
}

// replay returns a measure function for inRounds that replays recorded results, one round per call.
func replay(byRound [][]float64) func() []float64 {
	return func() (next []float64) {
		next, byRound = byRound[0], byRound[1:]
		return next
	}
}

// ratioRanges returns the lowest and the highest ratio of each server to the last one. They show how noisy the machine was.
func ratioRanges(byRound [][]float64) (cells []any) {
	for i := range byRound[0] {
		var ratios []float64
		for _, round := range byRound {
			ratios = append(ratios, round[i]/round[len(round)-1])
		}
		cells = append(cells, fmt.Sprintf("%.2f to %.2f", slices.Min(ratios), slices.Max(ratios)))
	}
	return cells
}
