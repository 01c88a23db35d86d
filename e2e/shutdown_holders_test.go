package e2e

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// slowGateway has a forwarded request in flight, which ends when the test calls respond.
type slowGateway struct {
	*harness.Gateway
	t         *testing.T
	respond   func()
	status    chan int     // the status of that request; 0 if it got no response
	forwarded atomic.Int64 // number of requests that have reached the API
}

func startSlowGateway(t *testing.T, store, shutdownTimeout string) *slowGateway {
	mayRespond := make(chan struct{})
	g := &slowGateway{t: t, respond: sync.OnceFunc(func() { close(mayRespond) }), status: make(chan int, 1)}
	api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		g.forwarded.Add(1)
		if r.URL.Path == "/slow" {
			<-mayRespond
		}
	}))
	t.Cleanup(api.Close)

	g.Gateway = harness.Start(t, harness.Settings{
		"GATEWAY_STORE": store, "GATEWAY_SHUTDOWN_TIMEOUT": shutdownTimeout, "GATEWAY_UPSTREAM": api.URL, "GATEWAY_UPSTREAM_TIMEOUT": "10m",
		"GATEWAY_PROXY_AUTH": "optional",
	})
	t.Cleanup(g.respond)

	c := g.Client(t, uuid.New())
	go func() {
		r, _ := c.Send(harness.Get("/slow"))
		g.status <- r.Status
	}()
	testkit.Eventually(t, "the API has the slow request", func() bool { return g.forwarded.Load() == 1 })
	return g
}

// untilDraining waits until the gateway serves only locks.
func (g *slowGateway) untilDraining() {
	g.t.Helper()
	c := g.Client(g.t, uuid.New())
	testkit.Eventually(g.t, "new requests to the API are refused", func() bool {
		r, _ := c.Send(harness.Get("/"))
		return r.Status == http.StatusServiceUnavailable
	})
}

// untilPortIsClosed waits until the gateway refuses connections.
func (g *slowGateway) untilPortIsClosed() {
	g.t.Helper()
	testkit.Eventually(g.t, "the gateway refuses connections", func() bool {
		conn, err := harness.Dial(g.t, g.Gateway)
		if err == nil {
			harness.HangUp(conn)
		}
		return errors.Is(err, syscall.ECONNREFUSED)
	})
}

// wantExit waits for the process to exit and checks the slow request's status.
func (g *slowGateway) wantExit(status int) {
	g.t.Helper()
	g.Wait()
	if got := <-g.status; got != status {
		g.t.Errorf("the slow request got the status %d, want %d", got, status)
	}
}

func TestShutdown_SoleGatewayServesLocksWhileDraining(t *testing.T) {
	t.Parallel()
	for name, store := range map[string]string{"local": harness.BoltURL(t), "Redis": harness.StartRedis(t).URL()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testSoleGatewayServesLocks(t, startSlowGateway(t, store, "10m"))
		})
	}
}

func testSoleGatewayServesLocks(t *testing.T, g *slowGateway) {
	project, token := uuid.New(), uuid.New()
	g.Client(t, project).Acquire("held", token, 600).Granted(http.StatusCreated)

	// This request is admitted, but hasn't reached the API yet.
	upload := harness.Connect(t, g.Gateway)
	exchange := func(text, want string) {
		t.Helper()
		_, _ = io.WriteString(upload, text) // if this fails, so does the read
		got := make([]byte, 4096)
		if n, err := upload.Read(got); !strings.HasPrefix(string(got), want) {
			t.Fatalf("after %q, the upload got %q (error: %v), want %q", text, got[:n], err, want)
		}
	}
	exchange("POST / HTTP/1.1\r\nHost: api\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n", "HTTP/1.1 100")

	g.Signal(syscall.SIGTERM)
	g.untilDraining()
	exchange("body", "HTTP/1.1 200")
	harness.HangUp(upload)

	c := g.Client(t, project)
	before := g.forwarded.Load()
	refused := c.Do(harness.Get("/"))
	if p := refused.ErrorBody(); p.Code != "shutting_down" || p.Outcome != "not_applied" || g.forwarded.Load() > before {
		t.Errorf("new request while draining: got %v with %d forwarded; want shutting_down and not_applied with none forwarded", refused, g.forwarded.Load()-before)
	}
	c.Renew("held", token, 600).Granted(http.StatusOK)
	c.Release("held", token).Want(http.StatusNoContent, "")
	c.Acquire("next", token, 600).Granted(http.StatusCreated)

	g.respond()
	g.wantExit(http.StatusOK)
}

func TestShutdown_SoleGatewayHonorsTimeout(t *testing.T) {
	t.Parallel()
	g := startSlowGateway(t, harness.BoltURL(t), "1s")
	g.Client(t, uuid.New()).Acquire("held", uuid.New(), 600).Granted(http.StatusCreated)

	g.Signal(syscall.SIGTERM)
	g.wantExit(http.StatusBadGateway)
}

// nginx tries another gateway after a refused connection, but not after a 503.
func TestShutdown_ClosesPortUnlessSoleGatewayWithHolders(t *testing.T) {
	t.Parallel()
	startHolding := func(t *testing.T, store string) *slowGateway {
		g := startSlowGateway(t, store, "10m")
		g.Client(t, uuid.New()).Acquire("held", uuid.New(), 600).Granted(http.StatusCreated)
		return g
	}

	for name, stop := range map[string]func(*testing.T) *slowGateway{
		"without lock holders": func(t *testing.T) *slowGateway {
			g := startSlowGateway(t, harness.BoltURL(t), "10m")
			g.Client(t, uuid.New()).Renew("free", uuid.New(), 600).Want(http.StatusConflict, "lock_ownership_lost")
			g.Signal(syscall.SIGTERM)
			return g
		},
		"when another gateway starts": func(t *testing.T) *slowGateway {
			store := harness.StartRedis(t).URL()
			g := startHolding(t, store)
			g.Signal(syscall.SIGTERM)
			g.untilDraining()
			harness.Start(t, harness.Settings{"GATEWAY_STORE": store})
			return g
		},
		"when the gateway list can't be read": func(t *testing.T) *slowGateway {
			redis := harness.StartRedis(t)
			g := startHolding(t, redis.URL())
			redis.Signal(t, syscall.SIGSTOP)
			defer redis.Signal(t, syscall.SIGCONT)
			g.Signal(syscall.SIGTERM)
			g.untilPortIsClosed()
			return g
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := stop(t)
			g.untilPortIsClosed()
			g.respond()
			g.wantExit(http.StatusOK)
		})
	}
}
