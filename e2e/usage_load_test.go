package e2e

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	meter "github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// replyCutter is a relay that forwards every request but drops some replies by closing the connection.
type replyCutter struct {
	addr    string
	cutting atomic.Bool
	cuts    atomic.Int64
}

func startReplyCutter(t *testing.T, server string) *replyCutter {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	r := &replyCutter{addr: listener.Addr().String()}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go r.relay(t, client, server)
		}
	}()
	return r
}

// relay drops half of the replies to usage writes while cutting is set.
func (r *replyCutter) relay(t *testing.T, client net.Conn, addr string) {
	defer client.Close() //nolint:errcheck // may be closed already
	server, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", addr)
	if err != nil {
		return
	}
	var doomed atomic.Bool
	go func() {
		defer server.Close() //nolint:errcheck // may be closed already
		_, _ = io.Copy(writerFunc(func(request []byte) (int, error) {
			isUsage := strings.Contains(string(request), "{usage}:writers") || strings.Contains(string(request), `"project_id":`)
			if isUsage && r.cutting.Load() && rand.IntN(2) == 0 {
				doomed.Store(true)
			}
			return server.Write(request)
		}), client)
	}()
	_, _ = io.Copy(writerFunc(func(reply []byte) (int, error) {
		if doomed.Load() {
			r.cuts.Add(1)
			return 0, net.ErrClosed
		}
		return client.Write(reply)
	}), server)
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// TestUsageScenario_MatchesClientCountsDespiteFaults restarts three gateways in turn, kills their store for 20 s, and cuts off
// its replies.
func TestUsageScenario_MatchesClientCountsDespiteFaults(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()
	cases.Run("redis", func(t *testing.T) {
		server := redistest.Start(t)
		cutter := startReplyCutter(t, server.Addr)
		countThroughFaults(t, "redis://"+cutter.addr, cutter, server.Kill, func() { server.Restart(t) })
	})
	cases.Run("postgres", func(t *testing.T) {
		server := pgtest.Start(t)
		cutter := startReplyCutter(t, server.Addr)
		countThroughFaults(t, server.URLAt(cutter.addr), cutter, server.Kill, func() { server.Restart(t) })
	})
}

// countingClients sends requests for several projects to a gateway and counts the responses.
type countingClients struct {
	mu     sync.Mutex
	counts map[uuid.UUID]*meter.Counts
}

func (c *countingClients) start(t *testing.T, g *harness.Gateway) (stop func()) {
	clients := map[uuid.UUID]*harness.Client{}
	for project := range c.counts {
		clients[project] = g.Client(t, project)
	}
	var stopped atomic.Bool
	var running sync.WaitGroup
	for project, client := range clients {
		running.Go(func() {
			for i := 0; !stopped.Load(); i++ {
				got, err := client.Send([]harness.Request{harness.Get("/ok"), harness.Get("/ok"), harness.Get("/fail"), harness.Read("key")}[i%4])
				if err != nil {
					t.Error(err)
					return
				}
				c.count(project, got)
				time.Sleep(50 * time.Millisecond)
			}
		})
	}
	return func() {
		stopped.Store(true)
		running.Wait()
	}
}

func (c *countingClients) count(project uuid.UUID, got harness.Response) {
	c.mu.Lock()
	defer c.mu.Unlock()
	counts := c.counts[project]
	isLimited := got.Status == http.StatusTooManyRequests
	switch isLock := strings.HasPrefix(got.Request.Path, "/locks"); {
	case isLock && isLimited:
		counts.LockLimited++
	case isLock:
		counts.LockRequests++
	case isLimited:
		counts.Limited++
	case got.Status >= 500:
		counts.Failed++
		counts.Requests++
	default:
		counts.Requests++
	}
}

func countThroughFaults(t *testing.T, store string, cutter *replyCutter, kill, restart func()) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/fail" {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	t.Cleanup(api.Close)
	limited := uuid.New()
	clients := countingClients{counts: map[uuid.UUID]*meter.Counts{limited: {}, uuid.New(): {}, uuid.New(): {}}}
	s := harness.Settings{
		"GATEWAY_STORE": store, "GATEWAY_STORE_TIMEOUT": "2s", "GATEWAY_UPSTREAM": api.URL,
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fmt.Sprintf(
			"unlisted_projects: allow\nprojects: {%s: {requests_per_minute: 500, locks_per_minute: 100}}", limited)),

		"GATEWAY_SHUTDOWN_TIMEOUT": "50s", // a stopping gateway must outlast the outage, even on a busy machine
	}
	gateways := []*harness.Gateway{harness.Start(t, s), harness.Start(t, s), harness.Start(t, s)}
	var stops []func()
	for _, g := range gateways {
		stops = append(stops, clients.start(t, g))
	}
	restartGateway := func(i int) {
		stops[i]()
		gateways[i].Stop()
		t.Logf("gateway %d has stopped:\n%s", i, gateways[i].Stderr) // the log says whether any totals were left unwritten
		gateways[i].Run()
		stops[i] = clients.start(t, gateways[i])
	}
	restartInTurn := func() {
		for i := range gateways {
			time.Sleep(7 * time.Second)
			restartGateway(i)
		}
	}

	cutter.cutting.Store(true)
	restartInTurn()
	kill()
	time.Sleep(17 * time.Second)
	var back sync.WaitGroup
	back.Go(func() {
		time.Sleep(3 * time.Second)
		restart()
	})
	restartGateway(0) // it has to wait for the store
	back.Wait()
	restartInTurn()
	cutter.cutting.Store(false)
	for _, stop := range stops {
		stop()
	}

	var sent int64
	for _, counts := range clients.counts {
		t.Logf("the clients counted %+v", *counts)
		sent += counts.All()
	}
	fixture.UntilUsageHas(t, gateways[0], sent)

	for _, g := range gateways {
		for _, by := range []string{"project", "day", "hour", "caller"} {
			for project, want := range clients.counts {
				if got := fixture.UsageTotal(t, g, "--since", "1d", "--by", by, "--project", project.String()); got != *want {
					t.Errorf("by %s: usage is %+v, but the clients counted %+v", by, got, *want)
				}
			}
		}
	}
	if t.Logf("%d replies were cut off", cutter.cuts.Load()); cutter.cuts.Load() == 0 {
		t.Error("no reply was cut off, so that fault wasn't tested")
	}
}
