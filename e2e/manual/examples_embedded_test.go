package manual

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// appCopy is a copy of examples/embedded.
type appCopy struct {
	t              *testing.T
	program        string
	settings       harness.Settings
	address, admin string
	process        *harness.Process
}

func startAppCopy(t *testing.T, program string, shared harness.Settings) *appCopy {
	a := &appCopy{t: t, program: program, address: redistest.FreeAddr(t), admin: redistest.FreeAddr(t)}
	a.settings = harness.Settings{"ADDR": a.address, "ADMIN_ADDR": a.admin, "GATEWAY_STORE_TIMEOUT": "20s"}
	maps.Copy(a.settings, shared)
	a.start()
	return a
}

func (a *appCopy) start() {
	cmd := harness.CommandOf(a.t, a.program, a.settings)
	cmd.Dir = harness.RepoPath("examples/embedded")
	a.process = harness.StartProcess(a.t, cmd)
	a.process.UntilListening(a.admin)
}

func (a *appCopy) stop() {
	a.process.Signal(syscall.SIGTERM)
	if code := a.process.Wait(); code != 0 {
		a.t.Errorf("after SIGTERM, the app exited with code %d, want 0", code)
	}
}

// callApp sends a request such as "GET /api/hello". A failure to connect or read gives status 0 and the error's text.
func callApp(t *testing.T, address, line, credential, form string) (status int, body string) {
	method, path, _ := strings.Cut(line, " ")
	request, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+path, strings.NewReader(form))
	if err != nil {
		return 0, err.Error()
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Authorization", "Bearer "+credential)

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err.Error()
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err.Error()
	}
	return response.StatusCode, string(text)
}

// newPayingCustomer signs up, upgrades and returns a key.
func newPayingCustomer(t *testing.T, address, email string) string {
	var got struct{ Token, Key string }
	for _, line := range []string{"POST /auth/signup", "POST /account/upgrade", "POST /account/keys"} {
		status, body := callApp(t, address, line, got.Token, "password=difference&email="+email)
		if status != http.StatusOK || json.Unmarshal([]byte(body), &got) != nil {
			t.Fatalf("%s: got %d %s, want 200 with JSON", line, status, body)
		}
	}
	return got.Key
}

// startHAProxy returns the address of a balancer that retries nothing, and that of its statistics page.
func startHAProxy(t *testing.T, copies ...*appCopy) (address, stats string) {
	address, stats = redistest.FreeAddr(t), redistest.FreeAddr(t)
	config := fmt.Sprintf(`
		defaults
			mode http
			maxconn 100
			retries 0
			timeout connect 30s
			timeout client 1m
			timeout server 1m
			timeout check 30s
		frontend stats
			bind %s
			stats uri /
		listen apps
			bind %s
			balance roundrobin
			option httpchk GET /readyz/forwarding
			default-server check inter 200ms fall 1 rise 1`+"\n", stats, address)
	for i, a := range copies {
		_, port, _ := net.SplitHostPort(a.admin) // the address is always valid
		config += fmt.Sprintf("server copy%d %s port %s\n", i, a.address, port)
	}

	cmd := exec.CommandContext(t.Context(), testkit.Program(t, "haproxy"), "-db", "-f", harness.WriteFile(t, "haproxy.cfg", config)) //nolint:gosec // our own arguments
	harness.StartServer(t, cmd, address)
	return address, stats
}

func TestExample_EmbeddedRunsAsItsReadmeShows(t *testing.T) {
	t.Parallel()
	testkit.AvoidMidnight(time.Minute)
	app := startAppCopy(t, fixture.BuildExample(t, "embedded"), harness.Settings{"DATA": t.TempDir()})

	section := fixture.PageSection(t, harness.RepoPath("examples/README.md"), "Embedded")
	script := strings.ReplaceAll(fixture.CodeBlocks(t, section, "sh")[1], "127.0.0.1:3000", app.address)
	wantShownOutput(t, harness.RunShell(t, script), section)
	app.stop()
}

func TestExample_EmbeddedRestartsBehindHAProxyWithoutAFailure(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	program, database := fixture.BuildExample(t, "embedded"), pgtest.Start(t).NewDatabase(t).URL()
	shared := harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_REGISTRY": database, "GATEWAY_AUDIT_HISTORY": database,
		"GATEWAY_SHUTDOWN_DELAY": "3s", "DATA": t.TempDir(),
	}
	copies := []*appCopy{startAppCopy(t, program, shared), startAppCopy(t, program, shared)}
	balancer, stats := startHAProxy(t, copies...)
	untilBothAreUp := func() {
		testkit.Eventually(t, "haproxy uses both copies", func() bool {
			_, body := callApp(t, stats, "GET /;csv", "", "")
			return strings.Count(body, ",L7OK,") == len(copies)
		})
	}
	untilBothAreUp()

	var keys []string
	for i := range 8 {
		keys = append(keys, newPayingCustomer(t, balancer, fmt.Sprintf("user%d@example.com", i)))
	}
	time.Sleep(2 * time.Second) // an upgrade takes a second to reach the other copy

	var served atomic.Int64
	var isOver atomic.Bool
	var traffic sync.WaitGroup
	stopTraffic := func() {
		isOver.Store(true)
		traffic.Wait()
	}
	defer stopTraffic()
	for _, key := range keys {
		traffic.Go(func() {
			for !isOver.Load() {
				if status, body := callApp(t, balancer, "GET /api/hello", key, ""); status != http.StatusOK {
					t.Errorf("GET /api/hello during a rolling restart: got %d %s, want 200", status, body)
					return
				}
				served.Add(1)
				time.Sleep(110 * time.Millisecond) // stays below the rate limit
			}
		})
	}

	for _, app := range copies {
		app.stop()
		app.start()
		untilBothAreUp()
	}
	stopTraffic()

	copies[0].stop() // saves its usage
	if got := creditsOn(t, copies[1]); got != 10*served.Load() {
		t.Errorf("after %d requests that cost 10 credits each: got a bill for %d credits", served.Load(), got)
	}
	t.Logf("%d requests", served.Load())
}

// creditsOn returns the credits of all projects.
func creditsOn(t *testing.T, app *appCopy) (total int64) {
	var rows []struct{ Credits int64 }
	status, body := callApp(t, app.admin, "GET /usage?since=2d", "", "")
	if status != http.StatusOK || json.Unmarshal([]byte(body), &rows) != nil {
		t.Fatalf("GET /usage: got %d %s, want a list", status, body)
	}

	for _, row := range rows {
		total += row.Credits
	}
	return total
}
