package e2e

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

// queueStores holds functions that start a store and return two sets of settings for it: direct (near), and with added
// latency where possible (far).
var queueStores = map[string]func(*testing.T) (near, far harness.Settings){
	"redis": func(t *testing.T) (near, far harness.Settings) {
		server := harness.StartRedis(t)
		return harness.Settings{"GATEWAY_STORE": server.URL()}, harness.Settings{"GATEWAY_STORE": "redis://" + delayed(t, server.Addr)}
	},
	"cluster": func(t *testing.T) (near, far harness.Settings) {
		same := harness.Settings{"GATEWAY_STORE": redistest.StartCluster(t).URL(), "GATEWAY_REDIS_MODE": "cluster"}
		return same, same
	},
	"postgres": func(t *testing.T) (near, far harness.Settings) {
		server := pgtest.Start(t)
		return harness.Settings{"GATEWAY_STORE": server.URL()}, harness.Settings{"GATEWAY_STORE": server.URLAt(delayed(t, server.Addr))}
	},
	"pgbouncer": func(t *testing.T) (near, far harness.Settings) {
		same := harness.Settings{"GATEWAY_STORE": pgtest.Start(t).StartPgBouncer(t)}
		return same, same
	},
}

// delayed returns the address of a relay to server that adds 1.5 ms of latency.
func delayed(t *testing.T, server string) string {
	return relay.Distant(t, server, 1500*time.Microsecond)
}

// eachQueueStore runs test on each store with three gateways. The last gateway has added latency if the store can be
// reached through a relay.
func eachQueueStore(t *testing.T, limit int, test func(t *testing.T, clients []*harness.Client)) {
	for name, open := range queueStores {
		t.Run(name, func(t *testing.T) {
			project, secret := uuid.New(), harness.NewSecret()
			near, far := open(t)
			var clients []*harness.Client
			for _, s := range []harness.Settings{near, near, far} {
				s["GATEWAY_JWT_SECRET"] = secret
				s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", fixture.LockQuota(project, limit))
				clients = append(clients, harness.Start(t, s).Client(t, project))
			}
			test(t, clients)
		})
	}
}

// waitForLock retries an acquire until it gets the lock or the gateway is gone.
func waitForLock(c *harness.Client, key string, token uuid.UUID) (granted bool) {
	for {
		r, err := c.Send(harness.Acquire(key, token, 600).With("Prefer", "wait=25"))
		if err != nil || r.Status != http.StatusConflict {
			return r.Status == http.StatusCreated
		}
	}
}

func TestWaitingLines_ServeWorkersEqually(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	eachQueueStore(t, 1_000_000, func(t *testing.T, clients []*harness.Client) {
		const workers, total = 6, 240
		first := uuid.New()
		clients[0].Acquire("key", first, 600).Granted(http.StatusCreated)
		var taken atomic.Int64
		takeTurn := func(c *harness.Client, token uuid.UUID) (isCounted bool) {
			defer c.Release("key", token) // even after a failure, or the others would wait for the whole TTL
			if taken.Add(1) > total || t.Failed() {
				return false
			}
			c.UntilWaiting("key", workers-1) // a worker that is slow to ask again would rightly miss its turn
			return true
		}

		var all sync.WaitGroup
		turns := make([]int, workers)
		for i := range workers {
			all.Go(func() {
				c := clients[i%len(clients)]
				for token := uuid.New(); waitForLock(c, "key", token) && takeTurn(c, token); token = uuid.New() {
					turns[i]++
				}
			})
		}
		clients[0].UntilWaiting("key", workers)
		clients[0].Release("key", first)
		all.Wait()
		if slices.Min(turns) < total/workers*9/10 {
			t.Errorf("grants per worker: got %v, want each to get at least 90%% of an equal share", turns)
		}
	})
}

// queueUp queues count waiters one after another, rotating through the gateways. A waiter whose gateway stops moves to
// the first gateway. The returned function releases the lock and checks the order in which the waiters get it.
func queueUp(t *testing.T, clients []*harness.Client, count int) (serve func()) {
	first := uuid.New()
	clients[0].Acquire("key", first, 600).Granted(http.StatusCreated)
	served := make(chan int, count)
	var all sync.WaitGroup
	for i := range count {
		all.Go(func() {
			if token := uuid.New(); waitForLock(clients[i%len(clients)], "key", token) || waitForLock(clients[0], "key", token) {
				served <- i
				clients[0].Release("key", token)
			}
		})
		clients[0].UntilWaiting("key", i+1)
	}
	return func() {
		time.Sleep(3 * time.Second) // until the store no longer considers a stopped gateway alive
		clients[0].UntilWaiting("key", count)
		clients[0].Release("key", first).Want(http.StatusNoContent, "")
		all.Wait()
		close(served)
		var order []int
		for i := range served {
			order = append(order, i)
		}
		if len(order) != count || !slices.IsSorted(order) {
			t.Errorf("waiters got the lock in the order %v, want all %d in arrival order", order, count)
		}
	}
}

func TestWaitingLines_OrderSurvivesGatewayCrashAndShutdown(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	eachQueueStore(t, 1_000_000, func(t *testing.T, clients []*harness.Client) {
		serve := queueUp(t, clients, 12)
		clients[1].Gateway.Kill()
		clients[2].Gateway.Stop()
		serve()
	})
}

func TestWaitingLines_OrderSurvivesFlushAll(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	project, server := uuid.New(), harness.StartRedis(t)
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET":  harness.NewSecret(),
		"GATEWAY_STORE":       server.URL(),
		"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project),
	}
	serve := queueUp(t, []*harness.Client{harness.Start(t, shared).Client(t, project), harness.Start(t, shared).Client(t, project)}, 12)
	if err := server.Client(t).FlushAll(t.Context()).Err(); err != nil {
		t.Fatal(err)
	}
	serve()
}

// This test doesn't run in parallel because it needs the CPU: all the waiters must join the queue before the first wait
// times out.
func TestWaitingLines_ThousandDepartedWaitersDoNotStallLock(t *testing.T) {
	testkit.Long(t)
	const crowd = 1000
	eachQueueStore(t, 1_000_000, func(t *testing.T, clients []*harness.Client) {
		for _, how := range []string{"disconnected", "killed"} {
			first, c := uuid.New(), clients[1]
			clients[0].Acquire(how, first, 600).Granted(http.StatusCreated)
			var conns []net.Conn
			for range crowd {
				conn := harness.Connect(t, c.Gateway)
				fmt.Fprintf(conn, "POST /locks/%s/lease HTTP/1.1\r\nHost: gateway\r\nPrefer: wait=55\r\n%s: Bearer %s\r\n%s: %s\r\n%s\r\n%s",
					how, harness.AuthorizationHeader, c.Credential, harness.LockTokenHeader, uuid.New(),
					harness.LengthHeader(harness.TTLBody(60)), harness.TTLBody(60))
				conns = append(conns, conn)
			}
			clients[0].UntilWaiting(how, crowd)
			granted := make(chan bool, 1)
			go func() { granted <- waitForLock(clients[0], how, uuid.New()) }()
			clients[0].UntilWaiting(how, crowd+1)

			reservedBefore := reservationCount(t, clients[0].Gateway)
			if how == "killed" {
				c.Gateway.Kill()
			}
			for _, conn := range conns {
				harness.HangUp(conn)
			}
			clients[0].Release(how, first).Want(http.StatusNoContent, "")

			// If the lock were reserved for one second for each departed waiter, this would take a quarter of an hour.
			testkit.Eventually(t, "the remaining waiter gets a response", func() bool { return len(granted) > 0 })
			if !<-granted {
				t.Errorf("%s: the remaining waiter didn't get the lock", how)
			}

			// A dead gateway is considered alive for two more seconds, during which up to three of its waiters get a
			// reservation. The remaining waiter gets one too.
			const maxReservations = 1 + 3
			if reserved := reservationCount(t, clients[0].Gateway) - reservedBefore; how == "killed" && reserved > maxReservations {
				t.Errorf("the lock was reserved %d times after the gateway died, want at most %d", reserved, maxReservations)
			}
		}
	})
}

// reservationCount returns how many times the gateway has reserved a free lock for a waiter.
func reservationCount(t *testing.T, g *harness.Gateway) int {
	t.Helper()
	_, metrics := g.AdminGet("/metrics")
	match := regexp.MustCompile(`(?m)^gateway_lock_reservations_total (\d+)$`).FindStringSubmatch(metrics)
	if match == nil {
		t.Fatalf("the metrics lack gateway_lock_reservations_total: %.200s", metrics)
	}
	count, _ := strconv.Atoi(match[1]) // the pattern matches only digits
	return count
}

// This test takes five minutes. Each standby rotates its requests across the gateways.
func TestWaitingLines_StandbysDoNotUseUpQuota(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	const standbys = 300
	project, leader := uuid.New(), uuid.New()
	shared := harness.Settings{"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.StartRedis(t).URL()}
	clients := []*harness.Client{harness.Start(t, shared).Client(t, project), harness.Start(t, shared).Client(t, project)}
	clients[0].Acquire("leader", leader, 600).Granted(http.StatusCreated)

	ctx, stop := context.WithCancel(t.Context())
	elected := make(chan struct{}, standbys)
	var all sync.WaitGroup
	for range standbys {
		standby := locks.New(clients[0].Gateway.URL, clients[0].Credential)
		standby.HTTPClient.Transport = &roundRobin{clients: clients}
		all.Go(func() {
			_ = standby.WithLock(ctx, "leader", func(ctx context.Context, _ *locks.Lease) error { // ends with ctx
				elected <- struct{}{}
				<-ctx.Done()
				return nil
			})
		})
	}
	defer all.Wait()
	defer stop()

	time.Sleep(time.Minute) // each standby's first request counts against the quota
	last := clients[0].Read("other").Want(http.StatusOK, "").Quota()
	counted := 0 // standby requests counted against the quota
	for i := range 240 {
		time.Sleep(time.Second)
		next := clients[i%2].Read("other").Want(http.StatusOK, "").Quota()
		if next.Reset != last.Reset {
			last.Remaining = next.Limit
		}
		counted += last.Remaining - next.Remaining - 1
		last = next
	}

	// The standbys have sent about 3,000 requests. A request counts against the quota if a busy machine delays it by
	// five seconds, which can happen to all the standbys at the same time.
	if counted > standbys {
		t.Errorf("%d standby requests counted against the quota, want at most %d", counted, standbys)
	}

	clients[0].UntilWaiting("leader", standbys)
	clients[0].Release("leader", leader).Want(http.StatusNoContent, "")
	testkit.Eventually(t, "a standby takes over", func() bool { return len(elected) > 0 })
}

type roundRobin struct {
	clients []*harness.Client
	next    atomic.Int64
}

func (b *roundRobin) RoundTrip(r *http.Request) (*http.Response, error) {
	c := b.clients[b.next.Add(1)%int64(len(b.clients))]
	r = r.Clone(r.Context())
	r.URL.Host = c.Gateway.URL[len("http://"):]
	return c.HTTP.Transport.RoundTrip(r)
}
