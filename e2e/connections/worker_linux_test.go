package connections

import (
	"bufio"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"math/bits"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// maxWait is the timeout for operations that should finish quickly. Only a failing test waits that long.
const maxWait = 40 * time.Second

// clients is a set of clients.
type clients int

const (
	golang clients = 1 << iota
	gatewayRun
	node
	python

	everyClient = golang | gatewayRun | node | python
)

var clientNames = []string{"go", "run", "node", "python"}

// program is a command that uses one client to hold the lock named by $LOCK. It prints "holding" and works until it
// reads a line from stdin. If it loses the lock, it prints "lost". It resolves names only through the test's name
// server. In the variant "job", it holds the lock for a scheduled job, and prints nothing if that is already done.
type program struct {
	client       clients
	command      []string
	environ      []string
	followsProxy bool
	gateway      string // path of the checkout's gateway; only for gatewayRun
}

const runScript = `flags="--wait ${WAIT}s"; if [ "$VARIANT" = job ]; then flags="--every 1h --quiet"; fi
exec "$0" run "$LOCK" --ttl "${TTL}s" $flags -- sh -c 'trap "echo lost; exit 1" TERM; echo holding; read line'`

// buildPrograms returns the programs in the order of clientNames.
func buildPrograms(t *testing.T) []program {
	root, err := filepath.Abs(*source)
	must(t, err)
	testdata, err := filepath.Abs("testdata")
	must(t, err)

	// The overlay adds the test's resolver to the gateway's own main package.
	resolver := testdata + "/resolver.go"
	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{root + "/cmd/gateway/resolver.go": resolver}})
	must(t, err)
	gateway := build(t, root, "-overlay", harness.WriteFile(t, "overlay.json", string(overlay)), "./cmd/gateway")

	nodePath, err := exec.LookPath("../../clients/js/node_modules/.bin/node") // installed if the system's Node.js is too old
	if err != nil {
		nodePath = testkit.Program(t, "node")
	}
	nodeFollowsProxy := exec.CommandContext(t.Context(), nodePath, "--use-env-proxy", "--eval", "0").Run() == nil //nolint:gosec // our own arguments

	return []program{
		{client: golang, command: []string{build(t, root, testdata+"/worker.go", resolver)}, followsProxy: true},
		{client: gatewayRun, command: []string{"sh", "-c", runScript, gateway}, followsProxy: true, gateway: gateway},
		{
			client:       node,
			command:      []string{nodePath, testdata + "/worker.mjs", root + "/clients/js/index.js"},
			followsProxy: nodeFollowsProxy,
		},
		{
			client:  python,
			command: []string{testkit.Program(t, "python3"), "-B", "-u", testdata + "/worker.py"},
			environ: []string{"PYTHONPATH=" + root + "/clients/python"},
		},
	}
}

// build builds a Go program in a checkout, and returns its path.
func build(t *testing.T, root string, args ...string) string {
	path := filepath.Join(t.TempDir(), "program")
	args = append([]string{"build", "-C", root, "-ldflags=-w", "-o", path}, args...)
	if out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput(); err != nil { //nolint:gosec // our own arguments
		t.Fatalf("go %v: %v\n%s", args, err, out)
	}
	return path
}

func (p program) name() string { return clientNames[bits.TrailingZeros(uint(p.client))] }

func (p program) takesPartIn(s scenario) bool {
	return s.except&p.client == 0 && (p.followsProxy || !s.viaProxy)
}

// worker is a running program.
type worker struct {
	t      *testing.T
	client clients
	lock   string

	stdin  io.Writer
	stdout *os.File
	lines  *bufio.Scanner

	exited chan struct{}
	err    error // the result of the process, once it has exited
}

func (p program) start(t *testing.T, s scenario, n *network, key string) *worker {
	w := &worker{t: t, client: p.client, lock: cmp.Or(s.lock, rand.Text()), exited: make(chan struct{})}
	cmd := exec.CommandContext(t.Context(), p.command[0], p.command[1:]...) //nolint:gosec // our own arguments
	cmd.Env = slices.Concat(n.environ, p.environ)
	cmd.Env = append(cmd.Env, "PATH="+os.Getenv("PATH"), "LOCKS_KEY="+key, "LOCK="+w.lock, fmt.Sprint("TTL=", s.ttl), "VARIANT="+s.variant)
	cmd.Env = append(cmd.Env, fmt.Sprint("WAIT=", cmp.Or(s.wait, 10)))
	cmd.Stderr = n
	cmd.WaitDelay = time.Second

	// Don't use StdoutPipe, because Wait would close it before the last line is read.
	stdout, childEnd, err := os.Pipe()
	must(t, err)
	cmd.Stdout = childEnd
	w.stdout = stdout
	w.lines = bufio.NewScanner(stdout)
	w.stdin, err = cmd.StdinPipe()
	must(t, err)

	must(t, cmd.Start())
	_ = childEnd.Close()
	go func() {
		w.err = cmd.Wait()
		close(w.exited)
	}()

	t.Cleanup(func() {
		testkit.Receive(t, w.exited, "the worker to exit")
		_ = stdout.Close()
	})
	return w
}

// await fails the test unless the worker's next line of output is want.
func (w *worker) await(want string) {
	w.t.Helper()
	must(w.t, w.stdout.SetReadDeadline(time.Now().Add(maxWait)))
	if w.lines.Scan(); w.lines.Text() != want {
		w.t.Fatalf("the worker printed %q, want %q", w.lines.Text(), want)
	}
}

// wantSilence fails the test if the worker has printed anything since the last line that the test awaited.
func (w *worker) wantSilence() {
	w.t.Helper()
	must(w.t, w.stdout.SetReadDeadline(time.Now().Add(10*time.Millisecond)))
	text := make([]byte, 100)
	if n, _ := w.stdout.Read(text); n > 0 {
		w.t.Fatalf("the worker printed %q, want nothing yet", text[:n])
	}
}

// proceed sends the line that the worker waits for.
func (w *worker) proceed() { fmt.Fprintln(w.stdin) }
