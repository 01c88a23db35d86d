package e2e

import (
	"fmt"
	"net/http"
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
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// wantUnavailable expects a 503 with the given outcome, and a gateway that is healthy but not ready.
func wantUnavailable(t *testing.T, o *fixture.Outage, r harness.Request, outcome string) {
	t.Helper()
	got := o.Do(r).Want(http.StatusServiceUnavailable, "lock_service_unavailable").Uncounted()
	if got.ErrorBody().Outcome != outcome {
		t.Errorf("request while Redis is unavailable: got %v, want outcome %s", got, outcome)
	}
	o.WantAdmin("/healthz", http.StatusOK, "")
	o.WantAdmin("/readyz", http.StatusServiceUnavailable, "")
	o.WantAdmin("/readyz/forwarding", http.StatusOK, "") // doesn't need the store
}

func TestRedis_KilledAndRestarted(t *testing.T) {
	t.Parallel()
	o, owner := fixture.NewOutage(t, redistest.Start(t)), uuid.New()
	l := o.Acquire("key", owner, 300).Granted(http.StatusCreated)
	o.Redis.Kill()
	for _, r := range []harness.Request{harness.Acquire("other", owner, 60), harness.Read("key"), harness.ForceRelease("key")} {
		wantUnavailable(t, o, r, "not_applied")
	}
	o.Redis.Restart(t)
	o.UntilRecovered(t)
	o.Read("key").Shows(l)
	o.Read("other").Free()

	o.Redis.RestartEmpty(t)
	o.UntilRecovered(t)
	o.Read("key").Shows(l)
	if after := o.Acquire("other", owner, 60).Granted(http.StatusCreated); after.Token <= l.Token {
		t.Errorf("acquire after Redis lost all data: got fencing token %d, want more than %d", after.Token, l.Token)
	}
}

func TestRedis_StartsAfterTheGateway(t *testing.T) {
	t.Parallel()
	redis := harness.StartVolatileRedis(t)
	redis.Kill()
	o := fixture.NewOutage(t, redis)
	wantUnavailable(t, o, harness.Acquire("key", uuid.New(), 60), "not_applied")
	redis.Restart(t)
	o.UntilRecovered(t)
	o.Acquire("key", uuid.New(), 60).Granted(http.StatusCreated)
}

func TestRedis_UnsafeEvictionPolicyIsRejected(t *testing.T) {
	t.Parallel()
	const policy = "allkeys-lru"
	o := fixture.NewOutage(t, redistest.Start(t, "--maxmemory", "100mb", "--maxmemory-policy", policy))
	testkit.Eventually(t, "the gateway refuses lock requests", func() bool { return o.Read("key").Status == http.StatusServiceUnavailable })
	wantUnavailable(t, o, harness.Acquire("key", uuid.New(), 60), "not_applied")
	o.WantAdmin("/readyz", http.StatusServiceUnavailable, policy)
	harness.Call(t, o.Settings, "", "check").WantError(t, "GATEWAY_STORE", policy, "noeviction")
	if err := o.Redis.Client(t).ConfigSet(t.Context(), "maxmemory-policy", "noeviction").Err(); err != nil {
		t.Fatal(err)
	}
	o.UntilRecovered(t)
	if got := harness.Call(t, o.Settings, "", "check").Stdout; !strings.Contains(got, "leases survive a restart of Redis") {
		t.Errorf("gateway check printed %q, want it to say that leases survive a restart of Redis", got)
	}
}

// TestRedis_SlowReply delays the reply until the new lease has expired.
func TestRedis_SlowReply(t *testing.T) {
	t.Parallel()
	proxy := redistest.StartProxy(t, harness.StartRedis(t).Addr)
	c := harness.Start(t, harness.Settings{"GATEWAY_STORE": proxy.URL()}).Client(t, uuid.New())
	c.Read("key").Free()
	proxy.DelayReplyTo("delayed-lock", 5*time.Second+100*time.Millisecond)
	if r := c.Acquire("delayed-lock", uuid.New(), 5).Want(http.StatusServiceUnavailable, "lock_service_unavailable"); r.ErrorBody().Outcome != "unknown" {
		t.Errorf("acquire with a delayed reply: got %v, want outcome unknown", r)
	}
}

// TestRedis_OutageUnderLoad freezes, kills and restarts Redis while 32 clients keep sending requests.
// They must get a 503 during the outage and be served after it, and each request may count only once.
func TestRedis_OutageUnderLoad(t *testing.T) {
	t.Parallel()
	o := fixture.NewOutage(t, redistest.Start(t))
	o.Read("key").Free()
	o.HTTP.CloseIdleConnections()
	before := fixture.ResourcesOf(t, o.Gateway)
	l := &load{seen: map[harness.Quota]bool{}}
	var clients sync.WaitGroup
	for range 32 {
		clients.Go(func() {
			for !l.stopped.Load() {
				if err := l.send(o.Client); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	l.waitForServed(t)
	for name, outage := range map[string]struct{ begin, end func() }{
		"frozen": {func() { o.Redis.Signal(t, syscall.SIGSTOP) }, func() { o.Redis.Signal(t, syscall.SIGCONT) }},
		"killed": {o.Redis.Kill, func() { o.Redis.Restart(t) }},
	} {
		outage.begin()
		testkit.Eventually(t, name+": requests are refused", func() bool { return o.Read("key").Status == http.StatusServiceUnavailable })
		served := l.served.Load()
		refused := l.refused.Load()
		testkit.Eventually(t, name+": more requests are refused", func() bool { return l.refused.Load() > refused+1000 })
		if more := l.served.Load() - served; more > 32 { // each client may have had one request already decided
			t.Errorf("%s: %d requests succeeded during the outage, want at most 32", name, more)
		}
		outage.end()
		o.UntilRecovered(t)
		l.waitForServed(t)
	}
	l.stopped.Store(true)
	clients.Wait()
	o.HTTP.CloseIdleConnections()
	fixture.WantResources(t, o.Gateway, before)
}

type load struct {
	stopped         atomic.Bool
	served, refused atomic.Int64

	mu   sync.Mutex
	seen map[harness.Quota]bool
}

func (l *load) waitForServed(t *testing.T) {
	t.Helper()
	served := l.served.Load()
	testkit.Eventually(t, "requests are served", func() bool { return l.served.Load() > served+200 })
}

// send sends one request and checks its response.
func (l *load) send(c *harness.Client) error {
	key := uuid.NewString()
	r, err := c.Send(harness.Acquire(key, uuid.New(), 60))
	if err != nil {
		return err
	}
	if r.Status == http.StatusServiceUnavailable {
		l.refused.Add(1)
		time.Sleep(50 * time.Millisecond) // refusals are so fast that the clients would saturate the CPUs
		return r.Check(http.StatusServiceUnavailable, "lock_service_unavailable")
	}
	l.served.Add(1)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.seen[r.Quota()] {
		return fmt.Errorf("%v: another request had the same quota %+v", r, r.Quota())
	}
	l.seen[r.Quota()] = true
	return r.Check(http.StatusCreated, "")
}
