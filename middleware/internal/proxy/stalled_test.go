package proxy_test

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/http2"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/h2test"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

const (
	shortDefault    = 100 * time.Millisecond // replaces the default of 30 seconds
	longSendTimeout = 10 * time.Minute
)

// stalledClients holds clients that request an endless response and never read it.
var stalledClients = map[string]func(*gateway){
	"HTTP1":            func(g *gateway) { g.connect().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n") },
	"HTTP2 connection": func(g *gateway) { h2test.NewStalled(g.t, g.connect().Conn).Get("/") },
	"HTTP2 stream":     stallStream,
	"WebSocket": func(g *gateway) {
		g.connect().write("GET / HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
	},
}

func stallStream(g *gateway) {
	h2test.New(g.t, g.connect().Conn, http2.Setting{ID: http2.SettingInitialWindowSize, Val: 0}).Get("/")
}

// sendForever responds with an endless body, or with a one-terabyte WebSocket message.
func sendForever(conn net.Conn) {
	start := "HTTP/1.1 200 OK\r\n\r\n"
	if strings.Contains(readHead(bufio.NewReader(conn)), "websocket") {
		start = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n\x82\x7f\x00\x00\x01\x00\x00\x00\x00\x00"
	}

	_, err := io.WriteString(conn, start)
	for block := make([]byte, 64<<10); err == nil; {
		_, err = conn.Write(block)
	}
}

func withSendTimeout(timeout time.Duration) func(*configs.Settings) {
	return func(s *configs.Settings) {
		s.SendTimeout = timeout
		s.AuditForwarded = configs.AuditAll
	}
}

func startWithSendTimeout(t *testing.T, timeout time.Duration, options ...func(*clientconn.Listener)) *gateway {
	listener := listen(t)
	listener.SendTimeout = timeout
	for _, option := range options {
		option(listener)
	}

	g := startGatewayOn(t, listener, startRawUpstream(t, sendForever), withSendTimeout(timeout))
	g.proxy.SetBodyIdleTimeout(shortDefault)
	return g
}

// forEachStalledClient runs test once for each of stalledClients, with a new gateway each time.
func forEachStalledClient(t *testing.T, timeout time.Duration, test func(*testing.T, *gateway)) {
	for name, stall := range stalledClients {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := startWithSendTimeout(t, timeout)
			stall(g)
			test(t, g)
		})
	}
}

// wantEndEvent waits for an end event, and checks who ended the response and that the event's reason contains reason.
func (g *gateway) wantEndEvent(by, reason string) (end audit.Event) {
	g.t.Helper()
	testkit.Eventually(g.t, "the response has an end event", func() bool {
		for _, line := range g.audit.Recent() {
			if e, err := audit.ParseEntry(line); err == nil && e.EndedBy != "" {
				end = e.Event
			}
		}
		return end.EndedBy != ""
	})

	if end.EndedBy != by || !strings.Contains(end.Reason, reason) {
		g.t.Errorf("the stalled response was ended by %q with the reason %q, want %q and %q", end.EndedBy, end.Reason, by, reason)
	}
	return end
}

func (g *gateway) awaitOpenStream() {
	testkit.Eventually(g.t, "the response has begun", func() bool { return g.proxy.OpenStreams() > 0 })
}

func TestSendTimeout_IsReportedEvenIfHTTP2ResetIsNoticedFirst(t *testing.T) {
	t.Parallel()
	g := startWithSendTimeout(t, longSendTimeout)
	stallStream(g)
	g.awaitOpenStream()
	testkit.Eventually(t, "a body write is blocked", g.proxy.IsWriting)

	g.proxy.BlameClients()
	testkit.Eventually(t, "the write times out", func() bool {
		g.proxy.ExpireWriteDeadlines()
		return g.proxy.OpenStreams() == 0
	})
	g.wantEndEvent("client", "GATEWAY_SEND_TIMEOUT")
}

func TestSendTimeout_EndsAStalledResponse(t *testing.T) {
	t.Parallel()
	forEachStalledClient(t, shortTimeout, func(t *testing.T, g *gateway) {
		end := g.wantEndEvent("client", "GATEWAY_SEND_TIMEOUT")
		if lasted := time.Duration(end.TotalMS) * time.Millisecond; lasted < shortTimeout {
			t.Errorf("the gateway gave up after %v, want at least the setting's %v", lasted, shortTimeout)
		}
	})
}

func TestSendTimeout_IsReportedIfKernelDropsTheConnection(t *testing.T) {
	t.Parallel()
	testkit.LinuxOnly(t, "other systems have no time limit for unread data")
	g := startWithSendTimeout(t, longSendTimeout, func(l *clientconn.Listener) { l.SendTimeout = shortDefault })
	stalledClients["HTTP1"](g)
	g.wantEndEvent("client", "GATEWAY_SEND_TIMEOUT")
}

func TestSendTimeout_IsNotReportedIfClientDisconnects(t *testing.T) {
	t.Parallel()
	g := startWithSendTimeout(t, longSendTimeout)
	c := g.connect()
	c.write("GET / HTTP/1.1\r\nHost: x\r\n\r\n")
	g.awaitOpenStream()
	_ = c.Close()

	if end := g.wantEndEvent("client", ""); end.Reason != "" {
		t.Errorf("after a disconnect, the end event has the reason %q, want none", end.Reason)
	}
}

func TestSendTimeout_TrustedProxyKeepsTheDefaultOverHTTP2(t *testing.T) {
	t.Parallel()
	g := startWithSendTimeout(t, longSendTimeout, func(l *clientconn.Listener) {
		l.Trusted = configs.Networks{netip.MustParsePrefix("127.0.0.1/32")}
	})
	stallStream(g)
	g.wantEndEvent("client", "GATEWAY_SEND_TIMEOUT")
}

func TestSendTimeout_DoesNotProlongAShutdown(t *testing.T) {
	t.Parallel()
	forEachStalledClient(t, longSendTimeout, wantEndAtShutdown)
}

func wantEndAtShutdown(t *testing.T, g *gateway) {
	g.awaitOpenStream()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()

	g.proxy.Drain(ctx)
	g.wantEndEvent("shutdown", "")
}

// The response so far fits in the gateway's send buffer, so no write is blocked.
func TestSendTimeout_DoesNotProlongAShutdownBetweenWrites(t *testing.T) {
	t.Parallel()
	testkit.LinuxOnly(t, "other systems don't report unread data")
	api := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = w.Write(make([]byte, 1<<20))
		<-r.Context().Done()
	})

	listener := listen(t)
	listener.SendTimeout = longSendTimeout
	g := startGatewayOn(t, listener, api, withSendTimeout(longSendTimeout))
	g.proxy.SetBodyIdleTimeout(shortDefault)

	stalledClients["HTTP1"](g)
	wantEndAtShutdown(t, g)
}

func TestSendTimeout_DoesNotDelayARevocation(t *testing.T) {
	t.Parallel()
	forEachStalledClient(t, longSendTimeout, func(_ *testing.T, g *gateway) {
		g.awaitOpenStream()
		g.setPolicy("routes: {/: {auth: deny}}")
		g.wantEndEvent("policy", "")
	})
}
