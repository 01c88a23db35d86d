package e2e

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/e2e/lockapi"
	"github.com/project-locks/gateway/internal/testkit"
)

// startHijacking starts an upstream that writes raw text to each connection and closes it.
func startHijacking(t *testing.T, text string) (address string) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		_, _ = io.WriteString(conn, text)
		time.Sleep(100 * time.Millisecond) // give the gateway time to read it
		_ = conn.Close()
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestProxy_CountsWebSocketOnce(t *testing.T) {
	t.Parallel()
	upstream := startHijacking(t, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
	g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": upstream})
	r := g.Client(t, uuid.New()).Do(harness.Get("/chat").With("Connection", "Upgrade").With("Upgrade", "websocket"))
	if r.Status != http.StatusSwitchingProtocols {
		t.Fatalf("WebSocket upgrade: got %v, want 101", r)
	}
	testkit.Eventually(t, "the WebSocket is counted", func() bool {
		_, metrics := g.AdminGet("/metrics")
		return strings.Contains(metrics, `gateway_requests_total{code="none",operation="forward",status="101"} 1`)
	})
}

// TestProxy_NeverLogsUpstreamData has the upstream send extra bytes after a 204 response. net/http would log them.
func TestProxy_NeverLogsUpstreamData(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": startHijacking(t, "HTTP/1.1 204 No Content\r\n\r\nanother client's data")})
	for range 3 {
		g.Client(t, uuid.New()).Do(harness.Get("/")).Want(http.StatusNoContent, "")
		time.Sleep(20 * time.Millisecond)
	}
	g.Stop()
	if log := g.Stderr.String(); strings.Contains(log, "another client") {
		t.Errorf("the log contains the upstream's data:\n%s", log)
	}
}

func TestProxy_FencedRequestNeedsItsLease(t *testing.T) {
	t.Parallel()
	checkFencedRequest(t, harness.Start)
}

func checkFencedRequest(t *testing.T, start harness.Starter) {
	received := make(chan http.Header, 1)
	upstream := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { received <- r.Header }))
	t.Cleanup(upstream.Close)
	c, owner := start(t, harness.Settings{"GATEWAY_UPSTREAM": upstream.URL}).Client(t, uuid.New()), uuid.New()
	l := c.Acquire("report", owner, 60).Granted(http.StatusCreated)
	fence := fmt.Sprintf("report=%d", l.Token)
	save := harness.Request{Method: http.MethodPost, Path: "/reports/7"}.With("X-Volcano-Fence", fence)

	c.Do(save).Want(http.StatusOK, "")
	if header := <-received; header.Get("X-Volcano-Fence") != fence || header.Get("X-Volcano-Fence-Expires") != lockapi.Timestamp(l.ExpiresAt) {
		t.Errorf("the upstream got %v, want the lease %+v", header, l)
	}
	c.Release("report", owner).Want(http.StatusNoContent, "")
	c.Do(save).Want(http.StatusPreconditionFailed, "lease_ended")
	if len(received) > 0 {
		t.Error("the fenced request was forwarded after the lock was released")
	}
}
