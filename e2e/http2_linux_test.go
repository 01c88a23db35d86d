package e2e

import (
	"crypto/tls"
	"net/http"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/h2test"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestHTTP2_WithAutomaticCertificates(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	port80 := redistest.FreeAddr(t)
	g := harness.New(t, harness.Settings{"GATEWAY_HTTP2": "true", "GATEWAY_REDIRECT_ADDR": port80})
	startPebble(t, port80, 90*24*time.Hour).use(g)
	g.Run()
	untilAllServe(t, "", g)

	conn := h2test.New(t, tls.Client(harness.Connect(t, g), &tls.Config{RootCAs: g.Roots, ServerName: domain, NextProtos: []string{"h2", "http/1.1"}}))
	if got := conn.Await(sendFrames(g.Client(t, uuid.New()), conn, harness.Acquire("key", uuid.New(), 60))); got.Status != http.StatusCreated {
		t.Errorf("an acquire over HTTP/2 got %+v, want 201", got)
	}
}
