package bench

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// overloadScenario describes an API that gets twice as many requests as it can serve. The API sleeps instead of computing,
// so its capacity doesn't depend on the machine.
type overloadScenario struct {
	name      string
	workers   int           // number of requests that the API handles concurrently
	work      time.Duration // time the API spends on one request
	timeout   time.Duration // time after which a client disconnects
	addresses int
	body      int  // request body size in bytes
	streams   bool // true if the API responds with an event stream
}

// TestCompareOverload prints how much of its capacity an overloaded API delivers to its clients.
func TestCompareOverload(t *testing.T) {
	if !*compare {
		t.Skip("takes minutes; run it with make compare")
	}

	var names []any
	eachBinary(func(name, _ string) { names = append(names, name) })
	printRow("capacity that an overloaded API delivers", names...)

	const fast = 100 * time.Millisecond
	for _, scenario := range []overloadScenario{
		{name: "client addresses: 1", workers: 50, work: fast, timeout: 3 * time.Second, addresses: 1},
		{name: "client addresses: 50", workers: 50, work: fast, timeout: 3 * time.Second, addresses: 50},
		{name: "client addresses: 10000", workers: 50, work: fast, timeout: 3 * time.Second, addresses: 10_000},
		{name: "bodies of 9 KB", workers: 50, work: fast, timeout: 3 * time.Second, addresses: 10_000, body: 9000},
		{name: "streamed answers", workers: 50, work: time.Second, timeout: 5 * time.Second, addresses: 10_000, body: 100, streams: true},
		{name: "a slow API", workers: 8, work: 4 * time.Second, timeout: 15 * time.Second, addresses: 10_000},
	} {
		var cells []any
		eachBinary(func(name, path string) {
			t.Run(name+"/"+scenario.name, func(t *testing.T) {
				cells = append(cells, fmt.Sprintf("%.0f %%", 100*scenario.deliveredShare(t, path)))
			})
		})
		printRow(scenario.name, cells...)
	}
}

// deliveredShare returns the rate of successful responses once the queue has built up, as a fraction of
// the API's capacity.
func (s overloadScenario) deliveredShare(t *testing.T, path string) float64 {
	c := newLoadClient(t, startMeasured(t, path, harness.Settings{
		"GATEWAY_PROXY_AUTH": "optional", "GATEWAY_UPSTREAM": s.startAPI(t), "GATEWAY_TRUSTED_PROXIES": "127.0.0.1",
		"GATEWAY_UPSTREAM_CAPACITY": fmt.Sprint(s.workers * 3 / 2), // as the manual advises
	}))

	capacity := float64(s.workers) / s.work.Seconds()
	buildUp := 3 * s.timeout
	measured := max(5*time.Second, 10*s.work)

	var delivered atomic.Int64
	from := time.Now().Add(buildUp)
	steadily(int(2*capacity), buildUp+measured, func(i int) {
		err := c.send(s.request(i), s.timeout)
		if since := time.Since(from); err == nil && since >= 0 && since < measured {
			delivered.Add(1)
		}
	})
	return float64(delivered.Load()) / measured.Seconds() / capacity
}

func (s overloadScenario) request(i int) harness.Request {
	n := i % s.addresses
	address := netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)}) //nolint:gosec // truncation is intended

	r := harness.Get("/").With("X-Forwarded-For", address.String())
	if s.body > 0 {
		r.Method = http.MethodPost
		r.Body = strings.Repeat("x", s.body)
	}
	return r
}

// startAPI returns the URL of an API that queues requests while all its workers are busy. Like most APIs, it doesn't
// notice when a client disconnects.
func (s overloadScenario) startAPI(t *testing.T) string {
	workers := make(chan struct{}, s.workers)
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		event := func() {
			if s.streams {
				w.Header().Set("Content-Type", "text/event-stream")
				_, _ = io.WriteString(w, "data: word\n\n")
				_ = http.NewResponseController(w).Flush()
			}
		}

		event() // like a model server, start the response before the work begins
		select {
		case workers <- struct{}{}:
		case <-t.Context().Done(): // its queue may be minutes long by then
			return
		}

		time.Sleep(s.work / 2)
		event()
		time.Sleep(s.work / 2)
		<-workers
		event()
	}))
	t.Cleanup(api.Close)
	return api.URL
}
