//go:build unix

package proxy_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
)

// A few such requests per second must not keep the gateway busy. The test measures CPU time, which is independent of
// machine load but includes other tests in this process, so it isn't parallel.
func TestRequest_LongConnectionListIsCheap(t *testing.T) {
	g := startGateway(t, startUpstream(t, func(http.ResponseWriter, *http.Request) {}))
	headers := append(slices.Repeat([]string{"B:"}, 240), "Connection: "+strings.Repeat(",", 14_000))
	before := cpuTime(t)
	for range 50 {
		if response := g.get("/", headers...); response.StatusCode != http.StatusOK {
			t.Fatalf("GET with a long Connection header: got status %d and body %s, want 200", response.StatusCode, response.body)
		}
	}
	if took := cpuTime(t) - before; took > 5*time.Second {
		t.Errorf("50 requests took %v of CPU time, want at most 5s", took)
	}
}
