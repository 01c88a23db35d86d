package assembly_test

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/h2test"
	"github.com/project-locks/gateway/stores"
)

func TestShutdown_AuditsTheStreamsOfAStalledHTTP2Connection(t *testing.T) {
	t.Parallel()
	for name, trusted := range map[string]string{"client": "192.0.2.1/32", "trusted proxy": "127.0.0.1/32"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const streams = 3
			api, stalled := startEndlessAPI(t)

			dir := t.TempDir()
			auditLog := filepath.Join(dir, "audit.jsonl")
			settings := loadSettings(t, map[string]string{
				"GATEWAY_UPSTREAM": api, "GATEWAY_PROXY_AUTH": "optional",
				"GATEWAY_AUDIT_LOG": auditLog, "GATEWAY_STORE": "bolt://" + filepath.Join(dir, "locks.db"),
				"GATEWAY_HTTP2": "true", "GATEWAY_TRUSTED_PROXIES": trusted, "GATEWAY_SHUTDOWN_TIMEOUT": "100ms",
			})
			g := open(t, gateway.Config{Settings: settings, Stores: stores.FromSettings, Logger: slog.New(slog.DiscardHandler)})

			public, admin := listenTCP(t), listenTCP(t)
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			served := make(chan error, 1)
			go func() { served <- g.Serve(ctx, public, admin) }()

			// The first stream stalls in its body, and the later ones in their headers.
			conn, err := new(net.Dialer).DialContext(ctx, "tcp", public.Addr().String())
			must(t, err)
			client := h2test.NewStalled(t, conn)
			for range streams {
				client.Get("/")
				testkit.Receive(t, stalled, "the response to fill all buffers")
			}

			stop()
			must(t, testkit.Receive(t, served, "the gateway to shut down"))
			must(t, g.Close())

			lines, err := os.ReadFile(auditLog)
			must(t, err)
			if got := strings.Count(string(lines), `"ended_by":"shutdown"`); got != streams {
				t.Errorf("shutdown wrote %d end events, want %d:\n%s", got, streams, lines)
			}
		})
	}
}

// startEndlessAPI starts an API whose responses never end. The channel receives a value for each response that the
// gateway stops reading.
func startEndlessAPI(t *testing.T) (url string, stalled chan struct{}) {
	const pause = 200 * time.Millisecond
	stalled = make(chan struct{}, 10)

	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		report := sync.OnceFunc(func() { stalled <- struct{}{} })
		block := make([]byte, 64<<10)

		for err := error(nil); err == nil; {
			timer := time.AfterFunc(pause, report)
			_, err = w.Write(block)
			timer.Stop()
		}
	}))
	t.Cleanup(api.Close)
	return api.URL, stalled
}
