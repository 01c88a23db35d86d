package e2e

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// expressServer is a process that runs a script from testdata/express.
type expressServer struct {
	cmd    *exec.Cmd
	stderr harness.Output
}

func startExpress(t *testing.T, address string, orders *harness.Output) *expressServer {
	t.Helper()
	return startExpressScript(t, "server.js", orders, "ADDR="+address)
}

func startExpressScript(t *testing.T, script string, stdout *harness.Output, env ...string) *expressServer {
	t.Helper()
	s := &expressServer{cmd: exec.CommandContext(t.Context(), testkit.Program(t, "node"), "testdata/express/"+script)} //nolint:gosec // our own arguments
	s.cmd.Env = append(os.Environ(), env...)
	s.cmd.Stdout = stdout
	s.cmd.Stderr = &s.stderr
	if err := s.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { testkit.AwaitExit(t, s.cmd) }) // by now, stop or the canceled context has ended it

	testkit.Eventually(t, "Express has started", func() bool { return s.stderr.String() != "" })
	if !strings.Contains(s.stderr.String(), "listening") {
		t.Fatalf("Express failed to start (run make setup to install it):\n%s", &s.stderr)
	}
	return s
}

// stop shuts the server down gracefully. Requests continue while it drains its connections.
func (s *expressServer) stop(t *testing.T, pause *sync.RWMutex) {
	t.Helper()
	s.closeListener(t, pause)
	if err := s.cmd.Wait(); err != nil {
		t.Fatalf("Express ended with %v after SIGTERM, want a clean exit:\n%s", err, &s.stderr)
	}
}

// closeListener pauses requests until the listener is closed. Otherwise the kernel would reset any connection not yet
// accepted, and the gateway must not retry a POST.
func (s *expressServer) closeListener(t *testing.T, pause *sync.RWMutex) {
	t.Helper()
	pause.Lock()
	defer pause.Unlock()

	if err := s.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "Express has closed its listener", func() bool { return strings.Contains(s.stderr.String(), "stopping") })
}

// getVerbatim requests a target without the escaping that net/http would apply, and returns the response body.
func getVerbatim(t *testing.T, address, target string) string {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close() //nolint:errcheck // the response has been read
	fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: api\r\n\r\n", target)
	r, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		t.Fatalf("GET %s: %v", target, err)
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatalf("GET %s: %v", target, err)
	}
	return string(body)
}

func TestRoutes_NoPathVariantReachesProtectedExpressHandler(t *testing.T) {
	t.Parallel()
	express := redistest.FreeAddr(t)
	startExpress(t, express, &harness.Output{})
	g := harness.Start(t, harness.Settings{"GATEWAY_UPSTREAM": "http://" + express, "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", `
routes:
  /: {auth: optional}
  /admin: {auth: service_role}
  /public: {auth: off}
  /public/reports: {auth: required}
  /v1: {auth: optional, strip_prefix: true}`)})

	var sent, direct, forwarded int
	for before := range strings.FieldsSeq(`/ // /./ /v1/ /public/../ /public/%2e%2e/ http://api/`) {
		for name := range strings.FieldsSeq(`admin ADMIN %61dmin administrator public/Reports Public/reports public\reports public//reports`) {
			for _, after := range []string{"", "/", "/../x", ".json", ";x", "?x", "#x", `\x`} {
				target := before + name + after
				if sent++; getVerbatim(t, express, target) == "protected" {
					direct++
				}
				switch getVerbatim(t, strings.TrimPrefix(g.URL, "http://"), target) {
				case "protected":
					t.Errorf("%s is served without a credential", target)
				case "{}":
					forwarded++
				}
			}
		}
	}
	t.Logf("of %d spellings, Express treats %d as a protected path; %d harmless ones were forwarded", sent, direct, forwarded)
	if direct < 20 || forwarded == 0 || g.Client(t, uuid.New()).Do(harness.Get("/admin")).Body != "protected" {
		t.Errorf("%d spellings reached a protected handler directly and %d were forwarded; want at least 20 and 1, and a valid key to reach /admin", direct, forwarded)
	}
}

func TestRoutes_RestartsAndReloadsLoseNoRequest(t *testing.T) {
	t.Parallel()
	addresses, orders := [2]string{redistest.FreeAddr(t), redistest.FreeAddr(t)}, [2]harness.Output{}
	servers := [2]*expressServer{startExpress(t, addresses[0], &orders[0]), startExpress(t, addresses[1], &orders[1])}
	routes := func(version int) string {
		return fmt.Sprintf("routes: {/orders: {upstream: &both ['http://%s', 'http://%s']}, /v%d: {upstream: *both}}", addresses[0], addresses[1], version)
	}
	path := harness.WriteFile(t, "policy.yaml", routes(0))
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": path, "GATEWAY_UPSTREAM_IDLE_TIMEOUT": "1s"})
	c := g.Client(t, uuid.New())

	var pause sync.RWMutex
	stopOrdering := orderContinuously(t, c, &pause)
	defer stopOrdering()

	untilUsed := func(i int) {
		before := len(orders[i].Lines())
		testkit.Eventually(t, "the instance gets orders", func() bool { return len(orders[i].Lines()) > before+100 })
	}
	for i := range servers {
		untilUsed(i)
		servers[i].stop(t, &pause)
		harness.Rewrite(t, path, routes(i+1))
		g.Signal(syscall.SIGHUP)
		testkit.Eventually(t, "the new route works", func() bool { return c.Do(harness.Get("/v"+strconv.Itoa(i+1))).Status == http.StatusOK })
		servers[i] = startExpress(t, addresses[i], &orders[i])
	}
	untilUsed(1)

	sent := stopOrdering()
	servers[0].stop(t, &pause)
	servers[1].stop(t, &pause)
	arrived := strings.Fields(orders[0].String() + orders[1].String())
	different := len(slices.Compact(slices.Sorted(slices.Values(arrived))))
	if t.Logf("%d orders", sent); len(arrived) != sent || different != sent {
		t.Errorf("the API got %d orders, %d of them distinct; want each of the %d exactly once", len(arrived), different, sent)
	}
}

// orderContinuously posts numbered orders until stop is called. Any failed order fails the test. No order is in flight while
// pause is locked.
func orderContinuously(t *testing.T, c *harness.Client, pause *sync.RWMutex) (stop func() (sent int)) {
	var stopped atomic.Bool
	var last atomic.Int32
	var workers sync.WaitGroup
	for range 4 {
		workers.Go(func() {
			for ; !stopped.Load(); time.Sleep(10 * time.Millisecond) {
				pause.RLock()
				r, err := c.Send(harness.Request{Method: http.MethodPost, Path: fmt.Sprint("/orders/", last.Add(1)), Body: "{}"})
				pause.RUnlock()
				if err != nil || r.Status != http.StatusOK {
					t.Errorf("posting an order: got %v, %v; want 200", r, err)
				}
			}
		})
	}
	return func() int {
		stopped.Store(true)
		workers.Wait()
		return int(last.Load())
	}
}
