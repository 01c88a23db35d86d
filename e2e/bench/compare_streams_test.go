package bench

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const (
	manyStreams = 1500 // with the default settings and 6,000 open files, one address can open 1,536
	busyStreams = 200
	busyRate    = 20 // events per second on each busy stream

	// modelEvent is one token of a language model's response.
	modelEvent = `data: {"id":"chatcmpl-4711","object":"chat.completion.chunk","created":1790000000,"model":"small",` +
		`"choices":[{"index":0,"delta":{"content":" token"},"finish_reason":null}],"usage":null}` + "\n\n"

	eventStreamHead = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n"
	streamsPolicy   = `
default: {concurrent_requests: 10000, requests_per_minute: 1000000}
routes:
  /: {auth: optional}
  /billed: {auth: required, cost: 1000, cost_field: total_tokens}
`
)

// streamKind is what a client and the API send, byte for byte.
type streamKind struct {
	request  string // CREDENTIAL stands for a key
	response string
	event    string // one event, with its framing
}

var (
	plainStream  = streamKind{"POST /plain HTTP/1.1\r\nHost: api\r\n" + prompt, eventStreamHead, asChunk(modelEvent)}
	billedStream = streamKind{
		"POST /billed HTTP/1.1\r\nHost: api\r\nAuthorization: Bearer CREDENTIAL\r\n" + prompt, eventStreamHead, asChunk(modelEvent),
	}
	webSocketStream = streamKind{
		fixture.WebSocketRequest + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n",
		"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n",
		"\x81\x64" + modelEvent[:0x64],
	}
	chunkedDownload = streamKind{
		"GET /download HTTP/1.1\r\nHost: api\r\n\r\n", "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", asChunk(strings.Repeat(kibibyte, 4)),
	}

	prompt = "Content-Length: 1024\r\n\r\n" + kibibyte
)

func asChunk(data string) string { return fmt.Sprintf("%x\r\n%s\r\n", len(data), data) }

// TestCompareStreams prints the cost of open streams in nginx, haproxy, the gateway and the -against binary, if any. All
// of them get events concurrently, so other load on the machine affects them equally. Only the gateways bill streams.
func TestCompareStreams(t *testing.T) {
	if !*compare {
		t.Skip("only measures; run it with make compare")
	}
	needTools(t, "nginx", "haproxy")

	for name, kind := range map[string]streamKind{"stream": plainStream, "billed stream": billedStream, "WebSocket": webSocketStream} {
		t.Run(name+", quiet", func(t *testing.T) {
			relays := startStreamRelays(t)

			var memory []any
			for _, r := range relays {
				before := r.memory(t, "VmRSS")
				r.open(t, kind, manyStreams)
				memory = append(memory, fmt.Sprintf("%.0f KiB", (r.memory(t, "VmRSS")-before)*1024/manyStreams))
			}
			printRow("resident memory for each "+name, memory...)
			printRow("CPU time per event, one a second", cpuPerEvent(t, relays, kind, manyStreams)...)
		})

		t.Run(name+", busy", func(t *testing.T) {
			relays := startStreamRelays(t)
			for _, r := range relays {
				r.open(t, kind, busyStreams)
			}
			printRow(fmt.Sprintf("CPU time per event, %d a second", busyRate), cpuPerEvent(t, relays, kind, busyStreams*busyRate)...)
		})

		t.Run(name+", live memory", func(t *testing.T) {
			eachBinary(func(name, path string) {
				printRow(name+": live memory for each", fmt.Sprintf("%.0f KiB", liveMemoryPerStream(t, path, kind)))
			})
		})
	}

	t.Run("download", func(t *testing.T) {
		relays := startStreamRelays(t)
		for _, r := range relays {
			r.open(t, chunkedDownload, 1)
		}
		printRow("CPU time per chunk of 4 KiB in a download", cpuPerChunk(t, relays)...)
	})
}

// cpuPerEvent sends each relay rate events over one second, spread evenly over time and over its streams.
func cpuPerEvent(t *testing.T, relays []*streamRelay, kind streamKind, rate int) []any {
	return cpuPerSent(t, relays, rate, func() {
		began := time.Now()
		for i := range rate {
			time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / time.Duration(rate))))
			for j := range relays {
				relays[(i+j)%len(relays)].send(t, i, kind.event)
			}
		}
	})
}

// cpuPerChunk returns each relay's CPU time per chunk. The relays take short turns receiving chunks as fast as the API
// can write them.
func cpuPerChunk(t *testing.T, relays []*streamRelay) []any {
	const turns, chunks = 20, 500
	return cpuPerSent(t, relays, turns*chunks, func() {
		for turn := range turns * len(relays) {
			r := relays[turn%len(relays)]
			for range chunks {
				r.send(t, 0, chunkedDownload.event)
			}
			r.untilDelivered(t)
		}
	})
}

// cpuPerSent repeats a round that sends count events to each relay, and returns each relay's CPU time per event.
func cpuPerSent(t *testing.T, relays []*streamRelay, count int, round func()) []any {
	return inRounds("%.1f µs", func() (costs []float64) {
		var before []time.Duration
		for _, r := range relays {
			before = append(before, r.exactCPUTime(t))
		}

		round()
		for i, r := range relays {
			r.untilDelivered(t)
			costs = append(costs, float64((r.exactCPUTime(t)-before[i]).Microseconds())/float64(count))
		}
		return costs
	})
}

// exactCPUTime is cpuTime without the rounding to 10 ms, which would be a tenth of a round's CPU time here.
func (s server) exactCPUTime(t *testing.T) (total time.Duration) {
	t.Helper()
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", s.pid)) // fails only for an invalid pattern
	if len(threads) == 0 {
		t.Fatalf("process %d has ended, or this system has no /proc/PID/schedstat", s.pid)
	}

	for _, path := range threads {
		var used time.Duration
		if _, err := fmt.Sscan(harness.ReadFile(t, path), &used); err != nil {
			t.Fatal(err)
		}
		total += used
	}
	return total
}

// liveMemoryPerStream returns the growth of a gateway's heap and stacks in KiB, with hardly any headroom for garbage.
func liveMemoryPerStream(t *testing.T, path string, kind streamKind) float64 {
	r := startStreamGateway(t, path, harness.Settings{"GOGC": "5"})
	live := func() (bytes float64) {
		_, metrics := r.gateway.AdminGet("/metrics")
		for _, name := range []string{"go_memstats_heap_alloc_bytes", "go_memstats_stack_inuse_bytes"} {
			var value float64
			_, rest, _ := strings.Cut(metrics, "\n"+name+" ")
			if _, err := fmt.Sscan(rest, &value); err != nil {
				t.Fatalf("reading the metric %s: %v", name, err)
			}
			bytes += value
		}
		return bytes
	}

	before := live()
	r.open(t, kind, manyStreams)
	return (live() - before) / 1024 / manyStreams
}

// streamRelay is a proxy under measurement. The test plays both its API and its clients.
type streamRelay struct {
	server
	gateway    *harness.Gateway // nil for nginx and haproxy
	credential string

	api     net.Listener
	streams []net.Conn // the API's side of each connection

	sent     int64        // event bytes sent by the API, excluding chunk framing
	received atomic.Int64 // event bytes received by the clients
}

// startStreamRelays starts all the proxies and prints their names. The last one is the baseline.
func startStreamRelays(t *testing.T) (relays []*streamRelay) {
	var names []any
	eachBinary(func(name, path string) {
		names = append(names, name)
		relays = append(relays, startStreamGateway(t, path, harness.Settings{}))
	})

	printRow("", append(names, "haproxy", "nginx")...)
	return append(relays, startStreamHAProxy(t), startStreamNginx(t))
}

func newStreamRelay(t *testing.T) *streamRelay {
	api, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = api.Close() })
	return &streamRelay{api: api, credential: "unchecked"}
}

func startStreamGateway(t *testing.T, path string, given harness.Settings) *streamRelay {
	r := newStreamRelay(t)
	given["GATEWAY_UPSTREAM"] = "http://" + r.api.Addr().String()
	given["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", streamsPolicy)
	given["GATEWAY_AUDIT_LOG"] = os.DevNull

	r.gateway, r.server = startMeasuredGateway(t, path, given)
	r.credential = r.gateway.Client(t, uuid.New()).Credential
	return r
}

func startStreamNginx(t *testing.T) *streamRelay {
	r := newStreamRelay(t)
	r.server = measured(fixture.StartNginx(t, fmt.Sprintf(`location / {
		proxy_pass http://%s; proxy_http_version 1.1; proxy_buffering off; proxy_read_timeout 1h;
		proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection $http_connection;
	}`, r.api.Addr()), ""))
	return r
}

func startStreamHAProxy(t *testing.T) *streamRelay {
	r, address := newStreamRelay(t), redistest.FreeAddr(t)
	config := harness.WriteFile(t, "haproxy.cfg", fmt.Sprintf(`
		global
			nbthread 1
			maxconn 2000
		defaults
			mode http
			option http-no-delay
			timeout connect 1m
			timeout client 1h
			timeout server 1h
		listen api
			bind %s
			server upstream %s
`, address, r.api.Addr()))
	r.server = measured(harness.StartServer(t, exec.CommandContext(t.Context(), "haproxy", "-db", "-f", config), address)) //nolint:gosec // our own arguments
	return r
}

// open opens streams, and passes one event through each.
func (r *streamRelay) open(t *testing.T, kind streamKind, count int) {
	t.Helper()
	const atOnce = 50 // one at a time would take minutes on a busy machine
	must := func(conn net.Conn, err error) net.Conn {
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}

	for i := range count {
		if i%atOnce == 0 {
			for range min(atOnce, count-i) {
				client := must(net.Dial("tcp", r.address)) //nolint:noctx // connects at once
				_, _ = io.WriteString(client, strings.Replace(kind.request, "CREDENTIAL", r.credential, 1))
				go r.receive(t, client)
			}
		}

		api := must(r.api.Accept())
		request, err := http.ReadRequest(bufio.NewReader(api))
		if err != nil {
			t.Fatal(err)
		}
		_, _ = io.Copy(io.Discard, request.Body) // if one of these fails, so does send
		_, _ = io.WriteString(api, kind.response)

		r.streams = append(r.streams, api)
		r.send(t, i, kind.event)
	}
	r.untilDelivered(t)
}

// receive counts the bytes that a client gets, until its connection is closed.
func (r *streamRelay) receive(t *testing.T, client net.Conn) {
	reader := bufio.NewReader(client)
	response, err := http.ReadResponse(reader, nil)
	if err != nil {
		return // untilDelivered notices it
	}

	var events io.Reader = response.Body
	switch response.StatusCode {
	case http.StatusOK:
	case http.StatusSwitchingProtocols:
		events = reader
	default:
		t.Errorf("opening a stream: got %s, want 200 or 101", response.Status)
		_ = r.api.Close() // unblocks open, which is waiting in Accept
	}

	for buffer := make([]byte, 4<<10); err == nil; {
		var n int
		n, err = events.Read(buffer)
		r.received.Add(int64(n))
	}
}

// send writes an event from the API to one stream, chosen round-robin by turn.
func (r *streamRelay) send(t *testing.T, turn int, event string) {
	if _, err := io.WriteString(r.streams[turn%len(r.streams)], event); err != nil {
		t.Fatal(err)
	}

	if _, data, isChunk := strings.Cut(event, "\r\n"); isChunk {
		event = strings.TrimSuffix(data, "\r\n")
	}
	r.sent += int64(len(event))
}

func (r *streamRelay) untilDelivered(t *testing.T) {
	t.Helper()
	testkit.Eventually(t, "the clients have all events", func() bool { return r.received.Load() == r.sent })
}
