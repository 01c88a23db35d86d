package bench

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore/store/pgstore"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
)

// compareRecentFailures prints the cost of one read for the console's summary of recent failures. The history holds more
// events than a read's limits allow it to scan.
func compareRecentFailures(t *testing.T) {
	printRow("recent failures, at 4,400 events a second", "median time", "gateway's CPU", "store's CPU")
	for _, percent := range []int{1, 50} { // 1% hits the limit on events, and 50% hits the limit on failures
		t.Run(fmt.Sprint("redis-", percent), func(t *testing.T) {
			redis := harness.StartVolatileRedis(t)
			writeFailures(t, redisstore.Config{URL: redis.URL()}, percent)
			measureRecentFailures(t, fmt.Sprintf("Redis, %d %% fail", percent), redis.URL(), pidOf(t, redis))
		})
		t.Run(fmt.Sprint("postgres-", percent), func(t *testing.T) {
			postgres := pgtest.Start(t)
			writeFailures(t, pgstore.Config{URL: postgres.URL()}, percent)
			measureRecentFailures(t, fmt.Sprintf("PostgreSQL, %d %% fail", percent), postgres.URL(), postgres.PID())
		})
	}
}

// writeFailures writes synthetic events for the last 30 seconds, and marks the given percentage as failures.
func writeFailures(t *testing.T, keeper audit.Keeper, percent int) {
	const seconds, rate = 30, 4400
	history := historytest.Open(t, keeper, audit.Retention{Size: 1 << 30})
	random := rand.New(rand.NewPCG(1, 2))
	project := uuid.New()
	began := time.Now().Add(-seconds * time.Second)

	for second := range seconds {
		batch := make([]*audit.Entry, rate)
		for i := range batch {
			e := fixture.InventRequest(random, fixture.MadeUpEndpoints[random.IntN(len(fixture.MadeUpEndpoints))], project, false)
			e.Time = began.Add(time.Duration(second*rate+i)*time.Second/rate - e.End().Sub(e.Time)) // a gateway writes events in response order
			if random.IntN(100) < percent {
				e.Status = http.StatusInternalServerError
			}
			batch[i] = audit.NewEntry(e)
		}
		historytest.Append(t, history, batch...)
	}

	if err := history.Close(); err != nil {
		t.Fatal(err)
	}
}

// measureRecentFailures starts a new gateway for each read, because a gateway caches the summary.
func measureRecentFailures(t *testing.T, name, store string, storePID int) {
	var took, inGateway, inStore []float64
	var summary string
	for round := range rounds {
		t.Run(strconv.Itoa(round), func(t *testing.T) {
			g := harness.Start(t, harness.Settings{
				"GATEWAY_STORE": store, "GATEWAY_REDIS_RECOVERY": "0", "GATEWAY_UPSTREAM": "http://127.0.0.1:1", // gets no request
				"GATEWAY_AUDIT_LOG": os.DevNull, "GATEWAY_AUDIT_HISTORY_SIZE": "1GiB",
			})
			g.AdminGet("/notices") // connects to the history

			gatewayBefore := cpuMillis(t, g.Process.PID)
			storeBefore := cpuMillis(t, storePID)
			began := time.Now()
			if _, summary = g.AdminGet("/failures"); !strings.Contains(summary, "requests failed") {
				t.Fatalf("GET /failures: got %s, want a failure count", summary)
			}

			took = append(took, 1000*time.Since(began).Seconds())
			inGateway = append(inGateway, cpuMillis(t, g.Process.PID)-gatewayBefore)
			inStore = append(inStore, cpuMillis(t, storePID)-storeBefore)
		})
	}

	t.Log(summary)
	ms := func(values []float64) string { return fmt.Sprintf("%.0f ms", median(values)) }
	printRow(name, ms(took), ms(inGateway), ms(inStore))
}

// cpuMillis returns the CPU time of a process and of its running children. PostgreSQL has a child for each connection.
func cpuMillis(t *testing.T, pid int) float64 {
	sum := sumOverThreads(t, pid, "schedstat", "") / 1e6
	for child := range strings.FieldsSeq(harness.ReadFile(t, fmt.Sprintf("/proc/%[1]d/task/%[1]d/children", pid))) {
		stat, _ := os.ReadFile("/proc/" + child + "/schedstat") // empty if the child has just ended
		first, _, _ := strings.Cut(string(stat), " ")
		nanoseconds, _ := strconv.ParseFloat(first, 64)
		sum += nanoseconds / 1e6
	}
	return sum
}
