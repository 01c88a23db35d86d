package checkcmd

import (
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// If another instance serves the requests, nothing is logged, so the advice is the only way to find the cause.
func TestStatus_AdviceForFailingInstanceLeadsToTheCause(t *testing.T) {
	if advice := health.InstanceFailing.Advice; !strings.Contains(advice, "gateway check") {
		t.Fatalf("got advice %q, want it to mention gateway check", advice)
	}

	untrusted := httptest.NewTLSServer(nil)
	defer untrusted.Close()
	stopped := redistest.FreeAddr(t)

	s := clitest.Terminal{T: t, App: app, Environ: map[string]string{
		"GATEWAY_JWT_SECRET": strings.Repeat("k", 32),
		"GATEWAY_STORE":      "bolt://" + filepath.Join(t.TempDir(), "locks.db"),
		"GATEWAY_UPSTREAM":   untrusted.URL + ",https://" + stopped,
	}}
	s.Fails("check", "unknown authority", "dial tcp "+stopped)
}
