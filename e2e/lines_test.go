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
	"github.com/project-locks/gateway/internal/testkit/relay"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// lineStores return the settings for a store, and for the same one from further away.
var lineStores = map[string]func(*testing.T) (near, far harness.Settings){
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

// delayed returns an address at which a server is 1.5 ms further away.
func delayed(t *testing.T, server string) string {
	return relay.Distant(t, server, 1500*time.Microsecond)
}

// eachLineStore runs a test with three gateways on each store. The last one is further from it, where a relay can do that.
func eachLineStore(t *testing.T, limit int, test func(t *testing.T, clients []*harness.Client)) {
	for name, open := range lineStores {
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

// waitForLock repeats an acquire until it has the lock, or the gateway is gone.
func waitForLock(c *harness.Client, key string, token uuid.UUID) (granted bool) {
	for {
		r, err := c.Send(harness.Acquire(key, token, 600).With("Prefer", "wait=25"))
		if err != nil || r.Status != http.StatusConflict {
			return r.Status == http.StatusCreated
		}
	}
}

func TestLines_EqualTurns(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	eachLineStore(t, 1_000_000, func(t *testing.T, clients []*harness.Client) {
		const workers, total = 6, 240
		first := uuid.New()
		clients[0].Acquire("key", first, 600).Granted(http.StatusCreated)
		var taken atomic.Int64
		takeTurn := func(c *harness.Client, token uuid.UUID) (isCounted bool) {
			defer c.Release("key", token) // also after a failure, or the others would wait for the whole TTL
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
			t.Errorf("the turns aren't equal: %v", turns)
		}
	})
}

// queueUp lets clients line up one after the other, at all gateways in turn. If its gateway goes away, a client moves to the
// first. The function that it returns releases the lock, and checks the order.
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
		time.Sleep(3 * time.Second) // a gateway that is gone no longer counts
		clients[0].UntilWaiting("key", count)
		clients[0].Release("key", first).Want(http.StatusNoContent, "")
		all.Wait()
		close(served)
		var order []int
		for i := range served {
			order = append(order, i)
		}
		if len(order) != count || !slices.IsSorted(order) {
			t.Errorf("served in the order %v", order)
		}
	}
}

func TestLines_OrderSurvivesTheEndOfGateways(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	eachLineStore(t, 1_000_000, func(t *testing.T, clients []*harness.Client) {
		serve := queueUp(t, clients, 12)
		clients[1].Gateway.Kill()
		clients[2].Gateway.Stop()
		serve()
	})
}

func TestLines_OrderSurvivesFlushAll(t *testing.T) {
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

// TestLines_ThousandWaitersGoAway needs the processors: the whole crowd has to join the line before the first wait ends.
func TestLines_ThousandWaitersGoAway(t *testing.T) {
	testkit.Long(t)
	const crowd = 1000
	eachLineStore(t, 1_000_000, func(t *testing.T, clients []*harness.Client) {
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

			// If each of the crowd kept the lock reserved for its second, this would take a quarter of an hour.
			testkit.Eventually(t, "the next one has its response", func() bool { return len(granted) > 0 })
			if !<-granted {
				t.Errorf("%s: the next one didn't get the lock", how)
			}

			// A dead gateway counts for two more seconds, in which up to three of its waiters get a reservation.
			const ownAndOfTheDead = 1 + 3
			if reserved := reservationCount(t, clients[0].Gateway) - reservedBefore; how == "killed" && reserved > ownAndOfTheDead {
				t.Errorf("the lock was reserved %d times after the gateway had died", reserved)
			}
		}
	})
}

// reservationCount returns how often the gateway has kept a free lock for a waiter.
func reservationCount(t *testing.T, g *harness.Gateway) int {
	t.Helper()
	_, metrics := g.AdminGet("/metrics")
	match := regexp.MustCompile(`(?m)^gateway_lock_reservations_total (\d+)$`).FindStringSubmatch(metrics)
	if match == nil {
		t.Fatalf("no metric of reservations: %.200s", metrics)
	}
	count, _ := strconv.Atoi(match[1]) // digits
	return count
}

// TestLines_StandbysLeaveTheQuota takes five minutes. Each standby sends its requests to the gateways in turn.
func TestLines_StandbysLeaveTheQuota(t *testing.T) {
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

	time.Sleep(time.Minute) // the first request of each standby counts
	last := clients[0].Read("other").Want(http.StatusOK, "").Quota()
	counted := 0 // requests of standbys
	for i := range 240 {
		time.Sleep(time.Second)
		next := clients[i%2].Read("other").Want(http.StatusOK, "").Quota()
		if next.Reset != last.Reset {
			last.Remaining = next.Limit
		}
		counted += last.Remaining - next.Remaining - 1
		last = next
	}

	// They have sent about 3,000 requests. One counts if a busy machine delays it by five seconds, and that can
	// happen to all standbys at once.
	if counted > standbys {
		t.Errorf("%d requests of standbys were counted", counted)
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
