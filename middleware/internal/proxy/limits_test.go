package proxy_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware/internal/server"
)

// connectFrom connects from the given loopback address.
func (g *gateway) connectFrom(address string) *client {
	g.t.Helper()
	testkit.LinuxOnly(g.t, "other systems have no loopback address "+address)
	conn, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}}).DialContext(context.Background(), "tcp", g.addr)
	if err != nil {
		g.t.Fatal(err)
	}
	return newClient(g.t, conn)
}

// Stalled clients far outnumber the slots. They share one address in one subtest and use several in the other.
func TestLimits_StalledClientsLeaveSlotsForOthers(t *testing.T) {
	t.Parallel()
	const limit, silent = 24, 60
	small, large := "Content-Length: 100\r\n\r\na", "Content-Length: 100000\r\n\r\na"
	for _, addresses := range []int{1, 4} {
		t.Run(fmt.Sprint(addresses, " addresses"), func(t *testing.T) {
			t.Parallel()
			g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
				r := bufio.NewReader(conn)
				for request, err := http.ReadRequest(r); err == nil; request, err = http.ReadRequest(r) {
					if request.Header.Get("Upgrade") != "" {
						_, _ = io.WriteString(conn, webSocketResponse)
					}
					_, _ = io.Copy(io.Discard, request.Body)
					_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
				}
			}), func(s *configs.Settings) {
				s.UpstreamMaxConns, s.UpstreamMaxUploads, s.UpstreamMaxWebSockets = limit, limit, limit
			}).streamingBodies()
			for i := range silent {
				for _, request := range []string{"POST / HTTP/1.1\r\nHost: x\r\n" + large, "POST / HTTP/1.1\r\nHost: x\r\n" + small, webSocketRequest} {
					g.connectFrom(fmt.Sprintf("127.0.0.%d", 2+i%addresses)).write(request)
				}
			}
			used := func(kind string) int { return g.proxy.Slots()[kind]().Used }
			testkit.Eventually(t, "the stalled clients hold their full share of slots", func() bool {
				return used("upload") >= limit*3/4 && used("websocket") >= limit*3/4
			})
			for range 3 {
				for _, request := range []string{"GET / HTTP/1.1\r\nHost: x\r\n\r\n", "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n" + strings.Repeat("x", 100_000)} {
					if response := g.do(request); response.StatusCode != http.StatusOK {
						t.Errorf("%.4s from another client: got status %d and body %s, want 200", request, response.StatusCode, response.body)
					}
				}
				_ = g.openWebSocket().Close()
			}
			if n := used("request"); n > 0 {
				t.Errorf("%d clients hold a slot before sending all of their small body, want 0", n)
			}
		})
	}
}

// The client trickles bytes, so it never hits the idle timeout.
func TestLimits_UploadBelowMinimumRateTimesOut(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) }))
	g.proxy.SetBodyIdleTimeout(shortTimeout)
	client := g.connect()
	client.write("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n")
	go func() {
		for {
			if _, err := io.WriteString(client, "x"); err != nil {
				return
			}
			time.Sleep(shortTimeout / 10)
		}
	}()
	if response := client.read(http.MethodPost); response.StatusCode != http.StatusRequestTimeout {
		t.Errorf("slow upload: got status %d and body %s, want 408", response.StatusCode, response.body)
	}
}

// If the slot were held, clients that don't read their responses would keep others waiting.
func TestLimits_SlotIsFreeBeforeTheResponseIsSent(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(http.ResponseWriter, *http.Request) {}))
	app := server.NewApp(server.Observer{Requests: telemetry.NewRequests()}, func(c *fasthttp.RequestCtx) error {
		err := g.proxy.Handle(c)
		if n := g.proxy.Slots()["request"]().Used; n > 0 {
			t.Error("the exchange still has its slot")
		}
		return err
	})
	response, err := app.Test(httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil), int(testTimeout.Milliseconds()))
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("GET: got response %v and error %v, want 200", response, err)
	}
	_ = response.Body.Close()
}

// While the upstream is down, clients that send slowly must not keep others waiting for a slot.
func TestLimits_RefusedUploadReleasesItsSlot(t *testing.T) {
	t.Parallel()
	g := startGateway(t, "http://127.0.0.1:1").streamingBodies() // nothing listens there
	client := g.connect()
	client.write("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\na")
	if response := client.read(http.MethodPost); response.StatusCode != http.StatusBadGateway || !response.Close {
		t.Errorf("upload to a stopped upstream: got status %d, close = %t and body %s, want 502 and a closed connection", response.StatusCode, response.Close, response.body)
	}
	if n := g.proxy.Slots()["upload"]().Used; n > 0 {
		t.Error("the upload still has its slot")
	}
}

// The response timeout also ends an upload that the upstream doesn't read.
func TestLimits_UploadTimesOutIfUpstreamStopsReading(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		readHead(bufio.NewReader(conn))
		<-t.Context().Done()
	}), withTimeout(shortTimeout))
	client := g.connect()
	client.write("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000000\r\n\r\n")
	go func() {
		for block := make([]byte, 1<<20); ; {
			if _, err := client.Write(block); err != nil { // blocks once the buffers fill, until the gateway closes the connection
				return
			}
		}
	}()
	if response := client.read(http.MethodPost); response.StatusCode != http.StatusGatewayTimeout {
		t.Errorf("unread upload: got status %d and body %s, want 504", response.StatusCode, response.body)
	}
}
