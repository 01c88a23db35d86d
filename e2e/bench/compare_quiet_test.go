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

// TestCompareQuiet prints what a request costs far below saturation, where most gateways run. There, much of the CPU time
// goes into waking threads.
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
	printRow("voluntary context switches per request", inRounds("%.1f", recall(switches))...)
	printRow("CPU time per request, with Redis", inRounds("%.0f µs", recall(withRedis))...)
	printRow("its ratio in the best and the worst round", ratioRanges(withRedis)...)
}

// copyOfBinary returns the path of a new copy of a program. A file whose pages are shared with another process, or
// were cached in another way, can be a tenth faster or slower.
func copyOfBinary(t *testing.T, path string) string {
	t.Helper()
	copied := filepath.Join(t.TempDir(), "gateway")
	if err := os.WriteFile(copied, []byte(harness.ReadFile(t, path)), 0o700); err != nil { //nolint:gosec // a program has to be executable
		t.Fatal(err)
	}
	return copied
}

// quietCosts returns for each server the gateway's voluntary context switches per request, and the microseconds of CPU
// time per request of the gateway and its Redis. The servers get their requests in turn, so they share the machine's
// noise, but don't compete for its cores. A round lasts as long as it takes to write usage once.
func quietCosts(t *testing.T, servers []server, keys []string) (switches, cpuTimes []float64) {
	const perSecond = 200

	var clients []loadClient
	var before []effort
	for _, s := range servers {
		clients = append(clients, newLoadClient(t, s))
		before = append(before, s.effort(t))
	}

	order := rand.Perm(len(servers))
	steadily(perSecond*len(servers), usageInterval, func(i int) {
		if err := clients[order[i%len(order)]].send(anyCustomer(keys), harness.MaxWait); err != nil {
			t.Error(err)
		}
	})

	requests := perSecond * usageInterval.Seconds()
	for i, s := range servers {
		after := s.effort(t)
		switches = append(switches, (after.switches-before[i].switches)/requests)
		cpuTimes = append(cpuTimes, (after.nanoseconds-before[i].nanoseconds)/1000/requests)
	}
	return switches, cpuTimes
}

// effort is what a server has used since its start.
type effort struct {
	switches    float64 // voluntary context switches of the gateway
	nanoseconds float64 // CPU time of the gateway and its Redis; the 10 ms steps of server.cpuTime are too coarse here
}

func (s server) effort(t *testing.T) effort {
	t.Helper()
	return effort{
		switches:    sumOverThreads(t, s.pid, "status", "\nvoluntary_ctxt_switches:"),
		nanoseconds: sumOverThreads(t, s.pid, "schedstat", "") + sumOverThreads(t, s.storePID, "schedstat", ""),
	}
}

// sumOverThreads adds up the number that follows a label in a file of each thread of a process.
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

// recall returns a measurement for inRounds that gives the results of earlier rounds.
func recall(byRound [][]float64) func() []float64 {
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
