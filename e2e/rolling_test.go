package e2e

import (
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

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
	balancer := fixture.StartBalancer(t, gateways...)

	clients := harness.New(t, shared).Via(balancer.URL)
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
	for _, g := range gateways {
		more()
		balancer.Stop(g)
		more()
		balancer.Run(g)
	}
	more()
	stop.Store(true)
	workers.Wait()
	t.Logf("%d requests", served.Load())
	balancer.StopAll()
}
