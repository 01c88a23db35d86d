package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync/atomic"
	"testing"
	"time"
)

// The API of TestCompareOverload waits instead of computing, so its capacity doesn't depend on the machine.
const (
	apiWorkers  = 50
	apiWork     = 100 * time.Millisecond // time for one request
	apiCapacity = int(apiWorkers * time.Second / apiWork)
)

// TestCompareOverload prints how much of its capacity an API delivers to clients that wait 3 s, if they send twice as
// many requests as it can serve.
func TestCompareOverload(t *testing.T) {
	if !*compare {
		t.Skip("takes a minute; run it with make compare")
	}

	var names []any
	eachBinary(func(name, _ string) { names = append(names, name) })
	printRow("capacity that an overloaded API delivers", names...)
	for _, addresses := range []int{1, 50, 10_000} {
		var cells []any
		eachBinary(func(name, path string) {
			t.Run(fmt.Sprint(name, "/", addresses), func(t *testing.T) {
				cells = append(cells, fmt.Sprintf("%.0f %%", 100*deliveredShare(t, path, addresses)))
			})
		})
		printRow(fmt.Sprint("client addresses: ", addresses), cells...)
	}
}

// deliveredShare returns the responses that clients got once the queue had built up, as a share of the API's capacity.
func deliveredShare(t *testing.T, path string, addresses int) float64 {
	const (
		patience = 3 * time.Second
		buildUp  = 9 * time.Second
		measured = 5 * time.Second
	)
	c := newLoadClient(t, startMeasured(t, path, settings{
		"GATEWAY_UPSTREAM": startLimitedAPI(t), "GATEWAY_TRUSTED_PROXIES": "127.0.0.1",
		"GATEWAY_UPSTREAM_MAX_CONNS": fmt.Sprint(apiWorkers * 3 / 2), // as the manual advises
	}))

	var delivered atomic.Int64
	from := time.Now().Add(buildUp)
	steadily(2*apiCapacity, buildUp+measured, func(i int) {
		n := i % addresses
		address := netip.AddrFrom4([4]byte{10, 0, byte(n >> 8), byte(n)}) //nolint:gosec // its bytes
		err := c.send(get("/").with("X-Forwarded-For", address.String()), patience)
		if since := time.Since(from); err == nil && since >= 0 && since < measured {
			delivered.Add(1)
		}
	})
	return float64(delivered.Load()) / measured.Seconds() / float64(apiCapacity)
}

// startLimitedAPI returns the URL of an API that works on apiWorkers requests at once, and queues the others. Like most,
// it doesn't notice that a client has left.
func startLimitedAPI(t *testing.T) string {
	workers := make(chan struct{}, apiWorkers)
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		workers <- struct{}{}
		time.Sleep(apiWork)
		<-workers
	}))
	t.Cleanup(api.Close)
	return api.URL
}
