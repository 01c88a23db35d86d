package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
)

// pythonWorker is the running program of docs/writing-a-client.md. It saves each line of its input under the lock "import".
type pythonWorker struct {
	t              *testing.T
	cmd            *exec.Cmd
	stdin          io.WriteCloser
	stdout, stderr output
}

// startPython starts the page's program with the page's client. Only the TTL is shorter.
func startPython(t *testing.T, gatewayURL, key string) *pythonWorker {
	t.Helper()
	blocks := codeBlocks(t, "../docs/writing-a-client.md", "python")
	if len(blocks) != 2 {
		t.Fatalf("docs/writing-a-client.md has %d blocks of Python, want the client and a program", len(blocks))
	}
	client := writeFile(t, "locks.py", blocks[0])
	program := strings.Replace(blocks[1], "ttl=30", "ttl=9", 1)

	ctx, cancel := context.WithTimeout(t.Context(), 2*maxWait)
	t.Cleanup(cancel)

	w := &pythonWorker{t: t, cmd: exec.CommandContext(ctx, "python3", "-c", program)} //nolint:gosec // from our own manual
	w.cmd.Dir = filepath.Dir(client)
	w.cmd.Env = append(os.Environ(), "LOCKS_URL="+gatewayURL, "LOCKS_KEY="+key)
	w.cmd.Stdout = &w.stdout
	w.cmd.Stderr = &w.stderr
	w.stdin, _ = w.cmd.StdinPipe() // if this fails, so does Start
	if err := w.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return w
}

// save gives the worker a row, and waits until it has saved it.
func (w *pythonWorker) save(row string) {
	w.t.Helper()
	_, _ = fmt.Fprintln(w.stdin, row) // the output shows whether it worked
	testkit.Eventually(w.t, "the worker saves "+row, func() bool { return strings.Contains(w.stdout.String(), "saved "+row) })
}

// finish ends the worker's input, and waits until it has exited.
func (w *pythonWorker) finish() error {
	_ = w.stdin.Close()
	return w.cmd.Wait()
}

// wantStopped gives the worker a row, and checks that it fails with this exception instead of saving it.
func (w *pythonWorker) wantStopped(exception string) {
	w.t.Helper()
	_, _ = fmt.Fprintln(w.stdin, "late") // the worker may have exited already
	err := w.finish()
	if err == nil || strings.Contains(w.stdout.String(), "late") || !strings.Contains(w.stderr.String(), exception) {
		w.t.Errorf("the worker printed %q and %q, and ended with %v; want %s, and the row not saved", &w.stdout, &w.stderr, err, exception)
	}
}

// importLock is what a read says about the worker's lock.
type importLock struct {
	lease
	Held bool `json:"held"`
}

func (c *client) importLock() (lock importLock) {
	c.read("import").want(http.StatusOK, "").parse(&lock)
	return lock
}

// startWithHighQuota starts a gateway whose quota allows a test to poll a lock.
func startWithHighQuota(t *testing.T) *client {
	t.Helper()
	project := uuid.New()
	return start(t, settings{"GATEWAY_POLICY_FILE": unlimited(t, project)}).client(t, project)
}

// refuseRenewals returns the URL of a load balancer that responds with 502 to the first renewals.
func refuseRenewals(t *testing.T, g *gateway, count int64) string {
	t.Helper()
	target, err := url.Parse(g.public)
	if err != nil {
		t.Fatal(err)
	}
	forward := httputil.NewSingleHostReverseProxy(target)

	var renewals atomic.Int64
	balancer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPatch && renewals.Add(1) <= count {
			http.Error(w, "no gateway is available", http.StatusBadGateway)
			return
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(balancer.Close)
	return balancer.URL
}

func TestPython_WaitsHoldsRenewsAndReleases(t *testing.T) {
	t.Parallel()
	c := startWithHighQuota(t)
	other := uuid.New()
	c.acquire("import", other, 300).granted(http.StatusCreated)

	w := startPython(t, refuseRenewals(t, c.gateway, 1), c.credential)
	c.untilWaiting("import", 1)
	c.release("import", other).want(http.StatusNoContent, "")
	w.save("first")
	held := c.importLock()

	testkit.Eventually(t, "the worker renews, after one failure", func() bool { return c.importLock().ExpiresAt.After(held.ExpiresAt) })
	w.save("second")

	err := w.finish()
	want := fmt.Sprintf("saved first with token %d\nsaved second with token %[1]d\n", held.Token)
	if err != nil || w.stdout.String() != want {
		t.Errorf("the worker printed %q and %q, and ended with %v; want %q", &w.stdout, &w.stderr, err, want)
	}
	c.read("import").free()
}

func TestPython_StopsWhenAnOperatorFreesTheLock(t *testing.T) {
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	w := startPython(t, c.gateway.public, c.credential)
	w.save("first")

	c.forceRelease("import").want(http.StatusNoContent, "")
	testkit.Eventually(t, "a renewal is refused", func() bool { return strings.Contains(w.stderr.String(), "PATCH got 409") })

	w.wantStopped("LockLost")
}

func TestPython_StopsWhenNoRenewalSucceeds(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	c := startWithHighQuota(t)
	w := startPython(t, refuseRenewals(t, c.gateway, 1000), c.credential)
	w.save("first")

	testkit.Eventually(t, "the lease expires", func() bool { return !c.importLock().Held })

	w.wantStopped("LockLost")
}

func TestPython_ExtendsTheLeaseAfterALongWait(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	c := start(t, nil).client(t, uuid.New())
	c.acquire("import", uuid.New(), 12).granted(http.StatusCreated) // longer than the worker's TTL

	w := startPython(t, c.gateway.public, c.credential)
	w.save("first")

	if err := w.finish(); err != nil {
		t.Errorf("the worker ended with %v, want a success: %s", err, &w.stderr)
	}
}

func TestPython_FailsWithAWrongKey(t *testing.T) {
	t.Parallel()
	startPython(t, start(t, nil).public, "sk-wrong").wantStopped("status 401")
}
