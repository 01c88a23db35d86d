package e2e

import (
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
)

// unreadRequests log at least twice what fits into a pipe: 64 KiB, with 240 bytes for the shortest line.
const unreadRequests = 600

// stopReading stops reading an output. The pipe behind it fills, and then blocks the gateway's writes.
func (o *output) stopReading() { o.mu.Lock() }

func (o *output) resumeReading() { o.mu.Unlock() }

// TestLogs_NobodyReads would hang if a request waited for a log.
func TestLogs_NobodyReads(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := start(t, settings{"GATEWAY_POLICY_FILE": unlimited(t, project), "GATEWAY_UPSTREAM": "http://127.0.0.1:1"})
	c := g.client(t, project)
	g.stdout.stopReading()
	g.stderr.stopReading()
	for i := range unreadRequests {
		if i%4 == 0 { // they cost much more, and the others have audit lines too
			c.acquire(uuid.NewString(), uuid.New(), 60).granted(http.StatusCreated)
		}
		c.do(get("/")).want(http.StatusBadGateway, "upstream_unavailable") // the service log has its cause
	}

	// The failing route may be a problem too, so look only for this one.
	const stuck = "the audit log can't be written"
	isStuck := func() bool {
		_, body := g.adminGet("/readyz")
		return strings.Contains(body, stuck)
	}
	testkit.Eventually(t, "the audit log is stuck", isStuck)
	g.wantAdmin("/readyz", http.StatusOK, stuck)

	g.stderr.resumeReading()
	g.stdout.resumeReading() // no line is lost: stop checks it
	testkit.Eventually(t, "the audit log has recovered", func() bool { return !isStuck() })
}

// TestLogs_NobodyReadsAtShutdown would hang if the process waited for its logs.
func TestLogs_NobodyReadsAtShutdown(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := start(t, settings{
		"GATEWAY_POLICY_FILE": unlimited(t, project), "GATEWAY_SHUTDOWN_TIMEOUT": "1s",
		"GATEWAY_AUDIT_LOG": "stdout", // stop doesn't look for the lost lines
	})
	c := g.client(t, project)
	g.stdout.stopReading()
	for range unreadRequests {
		c.read("key").free()
	}
	g.signal(syscall.SIGTERM)
	testkit.Eventually(t, "the process has ended", func() bool { return g.process.Signal(syscall.Signal(0)) != nil })
	g.stdout.resumeReading()
	g.wait()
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
	g := start(t, settings{
		"GATEWAY_POLICY_FILE": unlimited(t, project), "GATEWAY_AUDIT_REQUIRED": "true", "GATEWAY_AUDIT_LOG": log,
	})
	c := g.client(t, project)
	out := map[string]*output{"stdout": g.stdout, "stderr": g.stderr}[log]
	out.stopReading()
	var refused response
	key := ""
	testkit.Eventually(t, "a lock request is refused", func() bool {
		for range 5 {
			c.read("filler") // its line fills the pipe, and needs no write to the store
		}
		key = uuid.NewString()
		refused = c.acquire(key, uuid.New(), 60)
		return refused.status != http.StatusCreated
	})
	refused.want(http.StatusServiceUnavailable, "lock_service_unavailable")
	g.wantAdmin("/readyz", http.StatusServiceUnavailable, "audit log")
	g.wantAdmin("/readyz/forwarding", http.StatusOK, "")
	out.resumeReading()
	testkit.Eventually(t, "the gateway is ready again", func() bool {
		status, _ := g.adminGet("/readyz")
		return status == http.StatusOK
	})
	c.read(key).free()
}

// TestAudit_FloodWithoutCredential would write 350 bytes for each request.
func TestAudit_FloodWithoutCredential(t *testing.T) {
	t.Parallel()
	const requests = 2000
	path := filepath.Join(t.TempDir(), "audit.log")
	g := start(t, settings{"GATEWAY_AUDIT_LOG": path})
	c, started := g.clientWith(t, "sk-invalid"), time.Now()
	for range requests {
		c.read("key").want(http.StatusUnauthorized, "unauthorized")
	}
	periods := 2 + int(time.Since(started)/(10*time.Second)) // at most
	g.stop()
	lines, counted := 0, 0
	for _, line := range completeLines(contents(t, path)) {
		if n := summarizedRequests(line); n > 0 {
			counted += n
		} else {
			lines++
		}
	}
	if lines+counted != requests || lines > 50*periods {
		t.Errorf("%d lines, and summaries of %d requests", lines, counted)
	}
}
