package bench

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/h2test"
)

// TestScale_FullListener fills a TLS listener with the most memory-hungry requests. Each connection first carries a large
// request and response, which leaves it with large buffers. The gateway must stay within the memory budget in
// docs/deploying.md.
func TestScale_FullListener(t *testing.T) {
	if !*compare {
		t.Skip("takes 16,384 connections; run it with make sizing")
	}
	t.Run("HTTP1", func(t *testing.T) { fillListener(t, 2048, "http/1.1") })
	t.Run("both versions", func(t *testing.T) { fillListener(t, 2560, "h2", "http/1.1") })
	t.Run("HTTP2", func(t *testing.T) { fillListener(t, 3072, "h2") })
}

// fillListener fills a listener with clients that offer the given protocols. allowed is the memory budget for 16,384
// connections, in MiB.
func fillListener(t *testing.T, allowed float64, protocols ...string) {
	const downloads = 750 // enough for the 512 slots of one upstream

	respond := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/files/echo":
			body, _ := io.ReadAll(r.Body) // the client checks the length
			w.Header().Set("Content-Length", strconv.Itoa(len(body)))
			_, _ = w.Write(body)
			return
		case "/files/download":
			_, _ = w.Write(make([]byte, 100<<10))
		}
		<-t.Context().Done()
	})
	api, files := httptest.NewServer(respond), httptest.NewServer(respond)
	t.Cleanup(api.Close)
	t.Cleanup(files.Close)

	g := fixture.StartHTTP2WithTLS(t, harness.Settings{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_UPSTREAM_TIMEOUT": "10m", "GATEWAY_UPSTREAM_MAX_UPLOADS": "1", "GATEWAY_AUDIT_HISTORY": "memory",
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fmt.Sprintf("routes: {/: {auth: optional, buffer_body: false}, /files: {auth: optional, upstream: %q}}", files.URL)),
	})
	defer g.Kill()
	crowd := &crowd{t: t, gateway: g, protocols: protocols}
	limit := gauge(g, "gateway_connections_limit")
	allowed *= float64(limit) / 16384 // a low ulimit -n lowers the limit

	used := make([]sender, limit-downloads)
	for i := range used {
		used[i] = crowd.dialAndUse()
	}

	// Start uploads that wait for the upstream, each with a full flow-control window. With HTTP/2, not all of them fit.
	uploads := limit / 24
	for _, post := range used[:uploads] {
		post("/upload", 1<<20, 256<<10)
	}

	// Each remaining connection sends a request with a small body. Most wait for the upstream, and the rest are refused.
	for _, post := range used[uploads:] {
		post("/silent", 8<<10, 8<<10)
	}

	crowd.untilSettled()

	// Responses that the clients don't read come last, because they soon time out.
	for gauge(g, "gateway_connections") < limit-limit/64 { // a full listener evicts that many at a time
		crowd.leaveUnread("/files/download", 16)
	}

	crowd.untilSettled()
	peak := peakMemory(t, g)
	fmt.Printf("a full listener with TLS, and clients that offer %v: %.0f MiB for %d connections\n", protocols, peak, limit)
	if peak > allowed {
		t.Errorf("a full listener took %.0f MiB, want at most %.0f", peak, allowed)
	}
}

// crowd opens TLS connections from many loopback addresses.
type crowd struct {
	t         *testing.T
	gateway   *harness.Gateway
	protocols []string
	count     int
}

func (c *crowd) dial(protocols ...string) *tls.Conn {
	c.count++
	dialer := tls.Dialer{
		NetDialer: &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 1, byte(c.count/32>>8), byte(c.count/32))}}, //nolint:gosec // truncation is intended
		Config: &tls.Config{
			RootCAs: c.gateway.Roots, ServerName: "gateway.example", NextProtos: protocols, CurvePreferences: []tls.CurveID{tls.X25519},
		},
	}
	conn, err := dialer.DialContext(c.t.Context(), "tcp", strings.TrimPrefix(c.gateway.URL, "https://"))
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = conn.Close() })
	return conn.(*tls.Conn) //nolint:errcheck // a tls.Dialer returns nothing else
}

// usedBody is the body size, in bytes, of the first request and response on each connection.
const usedBody = 64 << 10

// sender sends the first bytes of a POST's body on one connection, and doesn't wait for the response.
type sender func(path string, length, sent int)

// dialAndUse opens a connection and completes one request on it.
func (c *crowd) dialAndUse() sender {
	conn := c.dial(c.protocols...)
	if conn.ConnectionState().NegotiatedProtocol == "h2" {
		return c.useHTTP2(h2test.New(c.t, conn))
	}

	post := func(path string, length, sent int) {
		const request = "POST %s HTTP/1.1\r\nHost: api\r\nContent-Length: %d\r\n\r\n%s"
		go fmt.Fprintf(conn, request, path, length, strings.Repeat("a", sent)) // may block: the gateway doesn't read a queued upload
	}

	post("/files/echo", usedBody, usedBody)
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		c.t.Fatal(err)
	}
	if n, err := io.Copy(io.Discard, response.Body); n != usedBody {
		c.t.Fatalf("the first request of connection %d got %s and %d bytes (error: %v), want its body back", c.count, response.Status, n, err)
	}
	return post
}

func (c *crowd) useHTTP2(client *h2test.Client) sender {
	id := client.Post("/files/echo", usedBody)
	client.Send(id, strings.Repeat("a", usedBody), true)
	if got := client.Await(id); len(got.Body) != usedBody {
		c.t.Fatalf("the first request of connection %d got %d and %.200q, want its body back", c.count, got.Status, got.Body)
	}

	return func(path string, length, sent int) {
		client.Send(client.Post(path, length), strings.Repeat("a", sent), sent == length)
	}
}

// leaveUnread sends requests whose responses it doesn't read, over HTTP/2 if the crowd offers that.
func (c *crowd) leaveUnread(path string, count int) {
	if c.protocols[0] != "h2" {
		for range count {
			fmt.Fprintf(c.dial(c.protocols...), "GET %s HTTP/1.1\r\nHost: api\r\n\r\n", path)
		}
		return
	}

	client := h2test.New(c.t, c.dial("h2"), h2test.NoWindow)
	for range count {
		client.Get(path)
	}
	client.Sync()
}

// untilSettled waits until the gateway's memory has stopped growing, because the senders don't wait for it.
func (c *crowd) untilSettled() {
	for before := 0.0; peakMemory(c.t, c.gateway) > before+1; time.Sleep(2 * time.Second) {
		before = peakMemory(c.t, c.gateway)
	}
}

// gauge returns the value of a metric without labels.
func gauge(g *harness.Gateway, name string) (n int) {
	_, metrics := g.AdminGet("/metrics")
	_, value, _ := strings.Cut(metrics, "\n"+name+" ")
	_, _ = fmt.Sscan(value, &n) // 0 if there is no such metric
	return n
}
