package e2e

import (
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// unreadRequests log at least twice what fits into a pipe: 64 KiB, with 240 bytes for the shortest line.
const unreadRequests = 600

// TestLogs_NobodyReads would hang if a request waited for a log.
func TestLogs_NobodyReads(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project), "GATEWAY_UPSTREAM": "http://127.0.0.1:1"})
	c := g.Client(t, project)
	g.Stdout.StopReading()
	g.Stderr.StopReading()
	for i := range unreadRequests {
		if i%4 == 0 { // they cost much more, and the others have audit lines too
			c.Acquire(uuid.NewString(), uuid.New(), 60).Granted(http.StatusCreated)
		}
		c.Do(harness.Get("/")).Want(http.StatusBadGateway, "upstream_unavailable") // the service log has its cause
	}

	// The failing route may be a problem too, so look only for this one.
	const stuck = "the audit log can't be written"
	isStuck := func() bool {
		_, body := g.AdminGet("/readyz")
		return strings.Contains(body, stuck)
	}
	testkit.Eventually(t, "the audit log is stuck", isStuck)
	g.WantAdmin("/readyz", http.StatusOK, stuck)

	g.Stderr.ResumeReading()
	g.Stdout.ResumeReading() // no line is lost: stop checks it
	testkit.Eventually(t, "the audit log has recovered", func() bool { return !isStuck() })
}

// TestLogs_NobodyReadsAtShutdown would hang if the process waited for its logs.
func TestLogs_NobodyReadsAtShutdown(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project), "GATEWAY_SHUTDOWN_TIMEOUT": "1s",
		"GATEWAY_AUDIT_LOG": "stdout", // stop doesn't look for the lost lines
	})
	c := g.Client(t, project)
	g.Stdout.StopReading()
	for range unreadRequests {
		c.Read("key").Free()
	}
	g.Signal(syscall.SIGTERM)
	testkit.Eventually(t, "the process has ended", func() bool { return syscall.Kill(g.Process.PID, 0) != nil })
	g.Stdout.ResumeReading()
	g.Wait()
}

func TestAudit_Required(t *testing.T) {
	t.Parallel()
	for _, log := range []string{"stdout", "stderr"} {
		t.Run(log, func(t *testing.T) {
			t.Parallel()
			testAuditRequired(t, log)
		})
	}
}

func testAuditRequired(t *testing.T, log string) {
	t.Helper()
	project := uuid.New()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project), "GATEWAY_AUDIT_REQUIRED": "true", "GATEWAY_AUDIT_LOG": log,
	})
	c := g.Client(t, project)
	out := map[string]*harness.Output{"stdout": g.Stdout, "stderr": g.Stderr}[log]
	out.StopReading()
	var refused harness.Response
	key := ""
	testkit.Eventually(t, "a lock request is refused", func() bool {
		for range 5 {
			c.Read("filler") // its line fills the pipe, and needs no write to the store
		}
		key = uuid.NewString()
		refused = c.Acquire(key, uuid.New(), 60)
		return refused.Status != http.StatusCreated
	})
	refused.Want(http.StatusServiceUnavailable, "lock_service_unavailable")
	g.WantAdmin("/readyz", http.StatusServiceUnavailable, "audit log")
	g.WantAdmin("/readyz/forwarding", http.StatusOK, "")
	out.ResumeReading()
	testkit.Eventually(t, "the gateway is ready again", func() bool {
		status, _ := g.AdminGet("/readyz")
		return status == http.StatusOK
	})
	c.Read(key).Free()
	g.WantAdmin("/requests/"+refused.Header.Get(harness.RequestIDHeader), http.StatusOK, "failed: the audit log is required")
}

// TestAudit_FloodWithoutCredential would write 350 bytes for each request.
func TestAudit_FloodWithoutCredential(t *testing.T) {
	t.Parallel()
	const requests = 2000
	path := filepath.Join(t.TempDir(), "audit.log")
	g := harness.Start(t, harness.Settings{"GATEWAY_AUDIT_LOG": path})
	c, started := g.ClientWith(t, "sk-invalid"), time.Now()
	for range requests {
		c.Read("key").Want(http.StatusUnauthorized, "unauthorized")
	}
	periods := 2 + int(time.Since(started)/(10*time.Second)) // at most
	g.Stop()
	lines, counted := 0, 0
	for _, line := range harness.CompleteLines(harness.ReadFile(t, path)) {
		if n := harness.SummarizedRequests(line); n > 0 {
			counted += n
		} else {
			lines++
		}
	}
	if lines+counted != requests || lines > 50*periods {
		t.Errorf("%d lines, and summaries of %d requests", lines, counted)
	}
}
