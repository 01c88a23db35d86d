package bench

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/h2test"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

// TestCompareHTTP2 prints the CPU cost and the upload throughput of HTTP/2.
func TestCompareHTTP2(t *testing.T) {
	if !*compare {
		t.Skip("only measures; run it with make compare")
	}

	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		_, _ = io.WriteString(w, kibibyte)
	}))
	t.Cleanup(api.Close)
	startWith := func(path, http2 string) server {
		return startMeasured(t, path, harness.Settings{"GATEWAY_HTTP2": http2, "GATEWAY_PROXY_AUTH": "optional", "GATEWAY_UPSTREAM": api.URL, "GATEWAY_AUDIT_LOG": os.DevNull})
	}

	http1 := &http.Transport{MaxIdleConnsPerHost: 64}
	t.Cleanup(http1.CloseIdleConnections)
	servers := []server{startWith(harness.Binary(), "true"), startWith(harness.Binary(), "true"), startWith(harness.Binary(), "false")}
	transports := []*http.Transport{h2test.Transport(t), http1, http1}
	names := []any{"HTTP/2", "HTTP/1.1, on", "HTTP/1.1, off"}
	if *against != "" {
		names = append(names, "other, HTTP/2")
		servers = append(servers, startWith(*against, "true"))
		transports = append(transports, h2test.Transport(t))
	}

	printRow("", names...)
	printRow("CPU time per request", inRounds("%.1f µs", func() []float64 { return cpuPerGet(t, servers, transports) })...)

	const size = 8 << 20
	for _, roundTrip := range []time.Duration{20 * time.Millisecond, 100 * time.Millisecond} {
		address := relay.Distant(t, servers[0].address, roundTrip)
		began := time.Now()
		sendTo(t, h2test.Transport(t), http.MethodPost, address, strings.Repeat("a", size))
		printRow(fmt.Sprint("an upload with a round trip of ", roundTrip), fmt.Sprintf("%.1f MB/s", size/1e6/time.Since(began).Seconds()))
	}
}

// cpuPerGet returns each server's CPU time for a forwarded request, in microseconds. The servers take short turns, so that other
// load affects all of them.
func cpuPerGet(t *testing.T, servers []server, transports []*http.Transport) (costs []float64) {
	const turns, clients, requests = 10, 32, 40

	var before []time.Duration
	for _, s := range servers {
		before = append(before, s.cpuTime(t))
	}

	for turn := range turns * len(servers) {
		i := turn % len(servers)
		var all sync.WaitGroup
		for range clients {
			all.Go(func() {
				for range requests {
					sendTo(t, transports[i], http.MethodGet, servers[i].address, "")
				}
			})
		}
		all.Wait()
	}

	for i, s := range servers {
		costs = append(costs, float64((s.cpuTime(t)-before[i]).Microseconds())/(turns*clients*requests))
	}
	return costs
}

func sendTo(t *testing.T, transport *http.Transport, method, address, body string) {
	r, _ := http.NewRequestWithContext(t.Context(), method, "http://"+address, strings.NewReader(body)) // can't fail
	response, err := transport.RoundTrip(r)
	if err != nil {
		t.Error(err)
		return
	}
	defer response.Body.Close() //nolint:errcheck // read to its end

	if _, err := io.Copy(io.Discard, response.Body); err != nil || response.StatusCode != http.StatusOK {
		t.Errorf("%s: got status %d (error: %v), want 200", method, response.StatusCode, err)
	}
}
