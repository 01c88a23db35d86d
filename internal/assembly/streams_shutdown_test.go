//go:build unix

package assembly_test

import (
	"bufio"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/stores"
)

// The WebSocket's connection closes first. Its end event is written only after the wait to release its permit ends.
func TestShutdown_AuditsWebSocketDespiteSlowPermitRelease(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { testkit.ServeWebSocket(t, w) }))
	t.Cleanup(api.Close)

	redis := redistest.Start(t)
	dir := t.TempDir()
	settings := loadSettings(t, map[string]string{
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_AUDIT_LOG": filepath.Join(dir, "audit.jsonl"), "GATEWAY_STORE_TIMEOUT": "30s",
		"GATEWAY_STORE": "bolt://" + filepath.Join(dir, "locks.db"), "GATEWAY_RATE_LIMIT_STORE": redis.URL(),
		"GATEWAY_POLICY_FILE": writePolicy(t, "default: {concurrent_requests: 1}"),
	})
	g := open(t, gateway.Config{Settings: settings, Stores: stores.FromSettings, Logger: slog.New(slog.DiscardHandler)})

	public, admin := listenTCP(t), listenTCP(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	served := make(chan error, 1)
	go func() { served <- g.Serve(ctx, public, admin) }()

	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(t, err)
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", public.Addr().String())
	must(t, err)
	t.Cleanup(func() { must(t, conn.Close()) })
	fmt.Fprintf(conn, "GET / HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n", key)
	if line, err := bufio.NewReader(conn).ReadString('\n'); !strings.Contains(line, " 101 ") {
		t.Fatalf("a WebSocket got %q and the error %v, want the status 101", line, err)
	}

	redis.Signal(t, syscall.SIGSTOP)
	stop()
	must(t, testkit.Receive(t, served, "the gateway to shut down"))
	metrics := httptest.NewRecorder()
	g.Admin().ServeHTTP(metrics, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/metrics", nil))
	if !strings.Contains(metrics.Body.String(), `gateway_route_streams_total{ended_by="shutdown"`) {
		t.Error("Serve returned before the WebSocket's end was reported, so Close could lose its end event")
	}

	redis.Signal(t, syscall.SIGCONT)
	must(t, g.Close())
	lines, err := os.ReadFile(filepath.Join(dir, "audit.jsonl"))
	must(t, err)
	if !strings.Contains(string(lines), `"ended_by":"shutdown"`) {
		t.Errorf("after the shutdown, the audit log has %q, want the WebSocket's end event", lines)
	}
}
