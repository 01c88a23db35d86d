package e2e

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// balancer is a typical load balancer: it connects only to gateways that are ready, keeps its connections open, and never
// retries a request that is unsafe to repeat.
type balancer struct {
	mu       sync.Mutex
	gateways []backend
	next     int
}

// backend has the addresses of a gateway, which change with every restart.
type backend struct{ public, admin string }

func (b *balancer) set(i int, g *harness.Gateway) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.gateways[i] = backend{strings.TrimPrefix(g.URL, "http://"), g.AdminURL}
}

// dial connects to the next gateway that is ready.
func (b *balancer) dial(ctx context.Context, network, _ string) (net.Conn, error) {
	b.mu.Lock()
	b.next++
	order := slices.Concat(b.gateways[b.next%len(b.gateways):], b.gateways)
	b.mu.Unlock()
	for _, g := range order {
		check, err := http.NewRequestWithContext(ctx, http.MethodGet, g.admin+"/readyz/forwarding", nil)
		if err != nil {
			return nil, err
		}
		r, err := http.DefaultClient.Do(check)
		if err != nil {
			continue
		}
		_ = r.Body.Close()
		if r.StatusCode == http.StatusOK {
			return (&net.Dialer{}).DialContext(ctx, network, g.public)
		}
	}
	return nil, errors.New("no gateway is ready")
}

// TestRollingRestart_NoRequestFails restarts two gateways, one after the other, while clients behind a
// load balancer use locks and the API.
func TestRollingRestart_NoRequestFails(t *testing.T) {
	t.Parallel()
	project, secret := uuid.New(), harness.NewSecret()
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET": secret, "GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_UPSTREAM": fixture.StartSilentAPI(t),
		"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project), "GATEWAY_TRUSTED_PROXIES": "127.0.0.1", "GATEWAY_SHUTDOWN_DELAY": "5s",
	}
	gateways := []*harness.Gateway{harness.Start(t, shared), harness.Start(t, shared)}
	b := &balancer{gateways: make([]backend, len(gateways))}
	for i, g := range gateways {
		b.set(i, g)
	}
	transport := &http.Transport{DialContext: b.dial, MaxIdleConnsPerHost: 100}
	t.Cleanup(transport.CloseIdleConnections)
	front := httptest.NewServer(&httputil.ReverseProxy{
		Transport: transport,
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(&url.URL{Scheme: "http", Host: "gateways"}) },
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
			if r.Context().Err() == nil {
				t.Errorf("the balancer failed to forward %s %s: %v", r.Method, r.URL.Path, err)
			}
			w.WriteHeader(http.StatusBadGateway)
		},
	})
	t.Cleanup(front.Close)

	clients := harness.New(t, shared).Via(front.URL)
	var stop atomic.Bool
	var served atomic.Int64
	var workers sync.WaitGroup
	for range 8 {
		c := clients.Client(t, project)
		workers.Go(func() {
			for ; !stop.Load(); time.Sleep(rand.N(400 * time.Millisecond)) {
				key, owner := uuid.NewString(), uuid.New()
				for _, r := range []harness.Request{
					harness.Acquire(key, owner, 60), harness.Renew(key, owner, 60), {Method: http.MethodPost, Path: "/page", Body: "text"}, harness.Release(key, owner),
				} {
					if got, err := c.Send(r); err != nil || got.Status >= http.StatusBadRequest {
						t.Errorf("request during a rolling restart: got %v, %v; want success", got, err)
					}
					served.Add(1)
				}
			}
		})
	}
	more := func() {
		before := served.Load()
		testkit.Eventually(t, "100 more requests", func() bool { return served.Load() >= before+100 })
	}
	for i, g := range gateways {
		more()
		g.Signal(syscall.SIGTERM)
		testkit.Eventually(t, "the gateway isn't ready", func() bool {
			status, _ := g.AdminGet("/readyz/forwarding")
			return status != http.StatusOK
		})
		transport.CloseIdleConnections() // otherwise the gateway might close one just as a request arrives
		g.Wait()
		more()
		g.Run()
		b.set(i, g)
	}
	more()
	stop.Store(true)
	workers.Wait()
	t.Logf("%d requests", served.Load())
	for _, g := range gateways {
		g.Signal(syscall.SIGTERM) // signal all first, so that their shutdown delays overlap
	}
	for _, g := range gateways {
		g.Wait()
	}
}
