package assembly_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"
	"time"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/stores"
)

func TestShutdown_EndsALateEventStream(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		fmt.Fprint(w, "data: hello\n\n")
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}))
	t.Cleanup(api.Close)

	wantLateRequestDrained(t, api.URL, 30*time.Second)
}

func TestShutdown_EndsALateRequestWhoseClientStalls(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	api, _ := startEndlessAPI(t)

	wantLateRequestDrained(t, api, 90*time.Second)
}

// wantLateRequestDrained completes a request only after shutdown has begun, and never reads the response. The gateway
// must end that request before the shutdown timeout.
func wantLateRequestDrained(t *testing.T, api string, shutdownTimeout time.Duration) {
	t.Helper()
	settings := loadSettings(t, map[string]string{
		"GATEWAY_UPSTREAM": api, "GATEWAY_PROXY_AUTH": "optional", "GATEWAY_STORE": "bolt://" + filepath.Join(t.TempDir(), "locks.db"),
		"GATEWAY_SEND_TIMEOUT": "10m", "GATEWAY_SHUTDOWN_TIMEOUT": shutdownTimeout.String(),
	})
	var log, auditLog testkit.Log
	g := open(t, gateway.Config{
		Settings: settings, Stores: stores.FromSettings, AuditLog: &auditLog, Logger: slog.New(slog.NewTextHandler(&log, nil)),
	})

	public, admin := listenTCP(t), listenTCP(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	served := make(chan error, 1)
	go func() { served <- g.Serve(ctx, public, admin) }()

	conn, err := new(net.Dialer).DialContext(ctx, "tcp", public.Addr().String())
	must(t, err)
	t.Cleanup(func() { must(t, conn.Close()) })
	fmt.Fprint(conn, "GET / HTTP/1.1\r\nHost: x\r\n")

	// Connections are accepted in order, so a response on a later one shows that shutdown will find this one open.
	probe, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+public.Addr().String()+"/locks", nil)
	must(t, err)
	response, err := http.DefaultClient.Do(probe)
	must(t, err)
	must(t, response.Body.Close())

	stop()
	testkit.Eventually(t, "shutdown begins", func() bool { return log.Count("finishing in-flight requests") > 0 })
	fmt.Fprint(conn, "\r\n")

	must(t, <-served)
	must(t, g.Close())
	if log.Count("did not finish in time") > 0 {
		t.Errorf("shutdown used its whole timeout of %v, want it to end the late request earlier:\n%s", shutdownTimeout, &log)
	}
	if got := auditLog.Count(`"ended_by":"shutdown"`); got != 1 {
		t.Errorf("shutdown ended %d responses, want 1:\n%s", got, &auditLog)
	}
}
