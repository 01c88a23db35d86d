package e2e

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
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
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// In these tests, holders behave like the official clients: they renew when a third of the TTL has passed, and abort
// their work on the first error of any kind.
const (
	holders      = 60
	holderTTL    = 30 // seconds
	renewalPause = holderTTL * time.Second / 3
)

// maxOutage is slightly shorter than the time the gateway lets a renewal wait for the store.
const maxOutage = 8 * time.Second

// wantNoHolderLost has every holder acquire a lock, then runs fault while they renew. Afterward, each holder renews
// once more and releases its lock. Any failed request fails the test.
func wantNoHolderLost(t *testing.T, c *harness.Client, fault func()) {
	t.Helper()
	for _, l := range holdersLost(t, c, fault) {
		t.Error(l.err)
	}
}

// wantOutageSurvived is like wantNoHolderLost, for an outage function that returns as soon as the store is back. On a
// busy machine, the outage can last longer than a renewal waits, so that case is tolerated. A failure because the
// gateway was slow to notice the recovery is not.
func wantOutageSurvived(t *testing.T, g *harness.Gateway, outage func()) {
	t.Helper()
	var back time.Time
	losses := holdersLost(t, g.Client(t, uuid.New()), func() {
		outage()
		back = time.Now()
	})
	for _, l := range losses {
		waited := l.Status == http.StatusServiceUnavailable && l.Received.Sub(l.Sent) > maxOutage
		if !waited || back.Sub(l.Sent) <= maxOutage {
			t.Errorf("%v, sent %v before the store was back", l.err, back.Sub(l.Sent))
		}
	}
}

// lostLock is the request that made a holder abort its work.
type lostLock struct {
	harness.Response
	err error
}

func holdersLost(t *testing.T, c *harness.Client, fault func()) []lostLock {
	t.Helper()
	owners := acquireForHolders(t, c)
	var over atomic.Bool
	losses := make([]lostLock, holders)
	var all sync.WaitGroup
	for i, owner := range owners {
		all.Go(func() {
			time.Sleep(time.Duration(i) * renewalPause / holders) // stagger the holders
			losses[i] = hold(c, holderKey(i), owner, &over)
		})
	}
	fault()
	over.Store(true)
	all.Wait()
	return slices.DeleteFunc(losses, func(l lostLock) bool { return l.err == nil })
}

// acquireForHolders acquires a lock for each holder and returns the lock tokens. It acquires them concurrently, because
// on a busy machine the first lease could expire before a sequential loop finished.
func acquireForHolders(t *testing.T, c *harness.Client) []uuid.UUID {
	t.Helper()
	owners := make([]uuid.UUID, holders)
	statuses := make([]int, holders)
	var all sync.WaitGroup
	for i := range owners {
		owners[i] = uuid.New()
		all.Go(func() {
			testkit.Await(true, func() bool {
				got, err := c.Send(harness.Acquire(holderKey(i), owners[i], holderTTL))
				if err != nil {
					t.Errorf("acquiring %s: %v", holderKey(i), err)
				}
				statuses[i] = got.Status
				return err != nil || got.Status == http.StatusCreated
			})
		})
	}
	all.Wait()

	for i, status := range statuses {
		if status != http.StatusCreated {
			t.Fatalf("acquiring %s: got status %d, want 201", holderKey(i), status)
		}
	}
	return owners
}

func holderKey(i int) string { return fmt.Sprintf("holder-%d", i) }

// hold renews a lock until the fault is over, then once more, and releases it.
func hold(c *harness.Client, key string, owner uuid.UUID, over *atomic.Bool) lostLock {
	expect := func(r harness.Request, status int) lostLock {
		got, err := c.Send(r)
		return lostLock{got, cmp.Or(err, got.Check(status, ""))}
	}
	for {
		last := over.Load()
		if l := expect(harness.Renew(key, owner, holderTTL), http.StatusOK); l.err != nil {
			return l
		}
		if last {
			return expect(harness.Release(key, owner), http.StatusNoContent)
		}
		time.Sleep(renewalPause)
	}
}

func TestHolders_SurviveStoreOutages(t *testing.T) {
	t.Parallel()
	cases := harness.Together(t)
	defer cases.Wait()
	for name, fault := range map[string]func(*testing.T, *redistest.Server){
		"frozen": func(t *testing.T, redis *redistest.Server) {
			redis.Signal(t, syscall.SIGSTOP)
			time.Sleep(5 * time.Second)
			redis.Signal(t, syscall.SIGCONT)
		},
		"killed and restarted": func(t *testing.T, redis *redistest.Server) {
			redis.Kill()
			time.Sleep(3 * time.Second)
			redis.Restart(t)
		},
	} {
		cases.Run(name, func(t *testing.T) {
			redis := redistest.Start(t)
			g := harness.Start(t, harness.Settings{"GATEWAY_STORE": redis.URL(), "GATEWAY_STORE_TIMEOUT": "2s"})
			wantOutageSurvived(t, g, func() { fault(t, redis) })
		})
	}
}

func TestHolders_SurviveFailover(t *testing.T) {
	t.Parallel()
	redis := redistest.StartSentinels(t)
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": redis.URL(), "GATEWAY_REDIS_MODE": "sentinel", "GATEWAY_STORE_TIMEOUT": "2s"})
	primary, replica := redis.Primary.Client(t), redis.Replica.Client(t)
	wantOutageSurvived(t, g, func() {
		testkit.Eventually(t, "the replica has all leases", func() bool {
			return replica.DBSize(t.Context()).Val() == primary.DBSize(t.Context()).Val()
		})
		redis.Primary.Kill()
		for _, sentinel := range redis.Watch {
			client := sentinel.Client(t)
			testkit.Eventually(t, "the sentinel reports the new primary", func() bool {
				return strings.Contains(client.Info(t.Context(), "sentinel").Val(), "address="+redis.Replica.Addr)
			})
		}
	})
}

// In this test, a renewal waits for the store until after its lease has expired.
func TestHolders_WaitingDoesntReviveLease(t *testing.T) {
	t.Parallel()
	redis, owner := redistest.Start(t), uuid.New()
	c := harness.Start(t, harness.Settings{"GATEWAY_STORE": redis.URL()}).Client(t, uuid.New())
	l := c.Acquire("key", owner, 5).Granted(http.StatusCreated)
	redis.Kill()
	time.Sleep(time.Until(l.ExpiresAt.Add(-2 * time.Second)))
	var late harness.Response
	var err error
	var renewing sync.WaitGroup
	renewing.Go(func() { late, err = c.Send(harness.Renew("key", owner, 60)) })
	time.Sleep(time.Until(l.ExpiresAt))
	redis.Restart(t)
	renewing.Wait()
	if err != nil {
		t.Fatal(err)
	}
	late.Want(http.StatusConflict, "lock_ownership_lost")
}

// This test drops the store's reply to a renewal, so the gateway retries it.
func TestHolders_RetriedRenewalCountsOnce(t *testing.T) {
	t.Parallel()
	proxy, owner := redistest.StartProxy(t, harness.StartRedis(t).Addr), uuid.New()
	c := harness.Start(t, harness.Settings{"GATEWAY_STORE": proxy.URL()}).Client(t, uuid.New())
	before := c.Acquire("key", owner, 60).Want(http.StatusCreated, "").Quota()
	proxy.CutReply("extended")
	after := c.Renew("key", owner, 60).Want(http.StatusOK, "").Quota()
	if after.Limit != before.Limit || after.Reset == before.Reset && after.Remaining != before.Remaining-1 {
		t.Errorf("the quota was %+v before the renewal and %+v after it, want the renewal counted once", before, after)
	}
}

// TestHolders_SurviveRollingRestart restarts two gateways, one after the other. Like a load balancer, the client opens
// each connection to whichever gateway accepts it.
func TestHolders_SurviveRollingRestart(t *testing.T) {
	t.Parallel()
	shared := harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.StartRedis(t).URL()}
	var gateways []*harness.Gateway
	var addresses []string
	for range 2 {
		address := redistest.FreeAddr(t) // the same after a restart
		shared["GATEWAY_ADDR"] = address
		gateways, addresses = append(gateways, harness.Start(t, shared)), append(addresses, address)
	}
	balancer := harness.New(t, shared) // never started
	balancer.URL = "http://balancer"
	c := balancer.Client(t, uuid.New())
	c.HTTP.Transport = &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, network, _ string) (conn net.Conn, err error) {
			for _, address := range addresses {
				if conn, err = (&net.Dialer{}).DialContext(ctx, network, address); err == nil {
					return conn, nil
				}
			}
			return nil, err
		},
	}
	wantNoHolderLost(t, c, func() {
		for _, g := range gateways {
			time.Sleep(renewalPause / 4) // allow some renewals between restarts
			g.Stop()
			g.Run()
		}
	})
}

// In this test, a runaway worker in the holders' project uses up the quota.
func TestHolders_SurviveExhaustedQuota(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	policy := fixture.LockQuota(project, 2*holders) + "    holder_reserve: 600\n"
	c := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy)}).Client(t, project)
	var done atomic.Bool
	var runaway sync.WaitGroup
	wantNoHolderLost(t, c, func() {
		exhausted := make(chan struct{})
		runaway.Go(func() {
			once := sync.OnceFunc(func() { close(exhausted) })
			for ; !done.Load(); time.Sleep(10 * time.Millisecond) {
				if r, err := c.Send(harness.Read("key")); err != nil || r.Status == http.StatusTooManyRequests {
					once()
					time.Sleep(100 * time.Millisecond) // this minute's quota is already used up
				}
			}
		})
		<-exhausted
		time.Sleep(renewalPause)
	})
	done.Store(true)
	runaway.Wait()
}
