package bench

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

const (
	reportEvents = 100_000
	reloadPause  = 50 * time.Millisecond // about as fast as a browser reloads while the key is held down
	reloadCycle  = 12 * time.Second      // two seconds to build a report, plus ten while it's cached
	lockClients  = 16
)

// TestCompareTraffic prints the cost of the console's Traffic page with the history in Redis, and the cost of the summary
// of recent failures.
func TestCompareTraffic(t *testing.T) {
	if !*compare {
		t.Skip("takes minutes; run it with make compare")
	}
	t.Run("page", compareTrafficPage)
	t.Run("locks", compareTrafficLocks)
	t.Run("failures", compareRecentFailures)
}

// trafficBench is a gateway whose history has reportEvents events.
type trafficBench struct {
	*harness.Gateway
	server server
}

func newTrafficBench(t *testing.T, endpoints []fixture.MadeUpEndpoint) trafficBench {
	store := harness.StartVolatileRedis(t).URL()
	fixture.InventTraffic(t, store, reportEvents, endpoints, uuid.New(), uuid.New(), uuid.New())
	g := harness.Start(t, harness.Settings{
		"GATEWAY_STORE": store, "GATEWAY_REDIS_RECOVERY": "0", "GATEWAY_UPSTREAM": "http://127.0.0.1:1", // gets no request
		"GATEWAY_AUDIT_FORWARDED": "all", "GATEWAY_AUDIT_LOG": os.DevNull, "GATEWAY_AUDIT_HISTORY_SIZE": "1GiB",
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "default: {locks_per_minute: 1000000000}"),
	})
	return trafficBench{g, server{address: strings.TrimPrefix(g.URL, "http://"), pid: g.Process.PID}}
}

var trafficHeading = regexp.MustCompile(`([\d,]+) requests from`)

// load opens the Traffic page for all events and returns how many it read. Each variant uses a different filter, so it
// forces a new report.
func (b trafficBench) load(t *testing.T, by string, variant int) int {
	status, page := b.AdminGet(fmt.Sprintf("/traffic?by=%s&since=%ds", by, 3600+variant))
	found := trafficHeading.FindStringSubmatch(page)
	if status != http.StatusOK || found == nil {
		t.Fatalf("Traffic page by %s: got status %d, want 200 and a request count:\n%s", by, status, page)
	}

	read, _ := strconv.Atoi(strings.ReplaceAll(found[1], ",", "")) // the pattern has only digits and commas
	return read
}

// compareTrafficPage prints how long a new report takes, and how much memory a gateway needs for several consecutive ones.
func compareTrafficPage(t *testing.T) {
	printRow("the page Traffic, 100,000 events", "median time", "fewest read", "memory")
	for _, scenario := range []struct {
		name, by  string
		endpoints []fixture.MadeUpEndpoint
	}{
		{"10 endpoints", "endpoint", fixture.MadeUpEndpoints},
		{"2,000 endpoints", "endpoint", manyEndpoints(2000)},
		{"20,000 users", "user", fixture.MadeUpEndpoints},
	} {
		t.Run(scenario.name, func(t *testing.T) { // stops the gateway before the next one starts
			b := newTrafficBench(t, scenario.endpoints)
			before := b.server.memory(t, "VmRSS")

			var seconds []float64
			fewest := reportEvents
			for round := range rounds {
				began := time.Now()
				fewest = min(fewest, b.load(t, scenario.by, round))
				took := time.Since(began)
				seconds = append(seconds, took.Seconds())
				time.Sleep(took) // otherwise the gateway would delay the next report
			}

			printRow(scenario.name, fmt.Sprintf("%.2f s", median(seconds)), fewest, fmt.Sprintf("+%.0f MiB", b.server.memory(t, "VmHWM")-before))
		})
	}
}

// compareTrafficLocks prints the rate of renewals while the page is reloaded in a loop.
func compareTrafficLocks(t *testing.T) {
	b := newTrafficBench(t, fixture.MadeUpEndpoints)
	renewals := renewWithoutPause(t, newLoadClient(t, b.server), "Bearer "+b.Client(t, uuid.New()).Credential)
	rateDuring := func(period time.Duration, reload func()) float64 {
		before, began := renewals.Load(), time.Now()
		for time.Since(began) < period {
			reload()
			time.Sleep(reloadPause)
		}
		return float64(renewals.Load()-before) / time.Since(began).Seconds()
	}

	variant := 0
	printRow("while the page Traffic is reloaded", "same filter", "another filter", "not at all")
	printRow("renewals a second", inRounds("%.0f", func() []float64 {
		variant++
		same := rateDuring(reloadCycle, func() { b.load(t, "endpoint", variant) })
		other := rateDuring(reloadCycle, func() {
			variant++
			b.load(t, "endpoint", variant)
		})
		return []float64{same, other, rateDuring(reloadCycle/3, func() {})}
	})...)
}

// renewWithoutPause renews some locks as fast as it can until the test ends, and counts the renewals.
func renewWithoutPause(t *testing.T, c loadClient, key string) *atomic.Int64 {
	var renewals atomic.Int64
	var holders sync.WaitGroup
	t.Cleanup(func() { testkit.Wait(t, holders.Wait, "the holders to stop") })

	for i := range lockClients {
		name, owner := fmt.Sprint("job-", i), uuid.New()
		holders.Go(func() {
			err := c.send(harness.Acquire(name, owner, 3600).With(harness.AuthorizationHeader, key), harness.MaxWait)
			for renewal := harness.Renew(name, owner, 3600).With(harness.AuthorizationHeader, key); err == nil && t.Context().Err() == nil; renewals.Add(1) {
				err = c.send(renewal, harness.MaxWait)
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	return &renewals
}

// manyEndpoints returns n endpoints that are distinct enough that a report doesn't merge them.
func manyEndpoints(n int) (endpoints []fixture.MadeUpEndpoint) {
	word := func(i int) string { return fmt.Sprintf("%c%c", 'a'+i%26, 'a'+i/26) }
	for i := range n {
		request := fmt.Sprintf("GET /service-%s/ID/resource-%s-item", word(i/50), word(i%50))
		endpoints = append(endpoints, fixture.MadeUpEndpoint{Request: request, Weight: 1, Millis: float64(5 + i%300)})
	}
	return endpoints
}
