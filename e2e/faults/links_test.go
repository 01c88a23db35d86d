package faults

import (
	"math/rand/v2"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/project-locks/gateway/e2e/internal/history"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

const (
	slowTime         = 10 * time.Second // how long a store is slow
	recoveryDeadline = 10 * time.Second // how long each gateway has to resume granting locks
	steadyGrants     = 3                // consecutive grants required, to rule out a single lucky one
)

// linkScenarios vary the latency between two gateways and their store. They look for a measurement or timeout that keeps
// the gateways from granting locks after the fault ends.
var linkScenarios = []struct {
	name   string
	start  func(*testing.T, *deployment)
	inject func(*round) // returns when the store is available again
}{
	{"link-redis/slow", startLinkedRedis, slowDown},
	{"link-cluster/slow", startLinkedCluster, slowDown},
	{"link-postgres/slow", startLinkedPostgres, slowDown},
	{"link-redis/restarted-far-away", startLinkedRedis, func(r *round) {
		r.redis.primary.Kill()
		r.setRandomLatency(40*time.Millisecond, 160*time.Millisecond)
		r.redis.primary.Restart(r.t)
	}},
	{"link-postgres/restarted-far-away", startLinkedPostgres, func(r *round) {
		r.postgres.primary.Exec(r.t, slowCommits)
		r.postgres.primary.Kill()
		r.setRandomLatency(160*time.Millisecond, 180*time.Millisecond) // after connecting, a transaction has enough time for everything but its commit
		r.postgres.primary.Restart(r.t)
	}},
}

// slowCommits makes each commit take 250 ms, however many rows it has changed.
const slowCommits = `CREATE FUNCTION public.slow_commit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
		IF current_setting('test.slept', true) IS DISTINCT FROM 'yes' THEN
			PERFORM set_config('test.slept', 'yes', true), pg_sleep(0.25);
		END IF;
		RETURN NULL;
	END $$;
	CREATE CONSTRAINT TRIGGER slow_commit AFTER INSERT OR UPDATE ON gateway_locks.projects
		INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION public.slow_commit()`

// runLinkScenarios runs each selected scenario once and waits for all of them. The other setups start afterwards, because
// their load would skew the latencies and timings.
func runLinkScenarios(t *testing.T, selected *regexp.Regexp) (ran int) {
	var subtests sync.WaitGroup
	defer subtests.Wait()

	for i, s := range linkScenarios {
		if !selected.MatchString(s.name) {
			continue
		}

		ran++
		random := rand.New(rand.NewPCG(^*seed, uint64(i)))
		subtests.Go(func() {
			t.Run(s.name, func(t *testing.T) {
				newRound(t, deploy(t, setup{start: s.start}, true), random).checkRecovery(s.inject)
			})
		})
	}
	return ran
}

// link adds a relay in front of server and returns its address. It also limits the deployment to two gateways.
func (d *deployment) link(t *testing.T, server string) string {
	l := relay.NewLink(t, server, 0)
	d.links = append(d.links, l)
	d.gateways = d.gateways[:2]
	return l.Addr
}

func startLinkedRedis(t *testing.T, d *deployment) {
	d.redis = &shard{t: t, primary: redistest.Start(t)}
	d.settings["GATEWAY_STORE"] = "redis://" + d.link(t, d.redis.primary.Addr)
}

func startLinkedCluster(t *testing.T, d *deployment) {
	c := redistest.StartClusterBehindProxies(t)
	for i, proxy := range c.Proxies {
		proxy.MoveTo(d.link(t, c.Nodes[i].Addr))
	}
	d.settings["GATEWAY_STORE"] = c.Proxies[0].URL()
	d.settings["GATEWAY_REDIS_MODE"] = "cluster"
}

func startLinkedPostgres(t *testing.T, d *deployment) {
	d.postgres = postgres{primary: pgtest.Start(t)}
	d.settings["GATEWAY_STORE"] = d.postgres.primary.URLAt(d.link(t, d.postgres.primary.Addr))
}

// slowDown temporarily sets a random round-trip time at which gateways can still connect but can't serve requests.
func slowDown(r *round) {
	r.setRandomLatency(500*time.Millisecond, 900*time.Millisecond)
	time.Sleep(slowTime)
	for _, l := range r.links {
		l.SetRoundTrip(0)
	}
}

func (r *round) setRandomLatency(shortest, longest time.Duration) {
	roundTrip := shortest + time.Duration(r.random.Int64N(int64(longest-shortest)))
	r.t.Logf("round-trip time set to %v", roundTrip.Round(time.Millisecond))
	for _, l := range r.links {
		l.SetRoundTrip(roundTrip)
	}
}

// checkRecovery injects a fault while one client per gateway keeps acquiring new locks. It checks that each client gets
// locks again soon after the fault.
func (r *round) checkRecovery(inject func(*round)) {
	defer r.http.CloseIdleConnections()
	if !r.grantsWithin(time.Minute) {
		r.t.Fatal("before the fault: not every gateway granted locks in time")
	}

	var healed atomic.Pointer[time.Time]
	defer r.clients.Wait()
	for i := range r.gateways {
		r.clients.Go(func() {
			if after, isBack := r.untilGranting(i, &healed); isBack {
				r.t.Logf("gateway %d grants locks again after %.1f s", i, after.Seconds())
			} else {
				r.t.Errorf("%v after the fault, gateway %d doesn't grant locks steadily: see %s", recoveryDeadline, i, r.gateways[i].log.Name())
			}
		})
	}

	defer func() { healed.Store(new(time.Now())) }() // even if the fault fails the test, so that the clients stop
	inject(r)
}

// untilGranting acquires locks through a gateway until it gets steadyGrants consecutive grants after the fault, or time
// runs out. It returns the time from the end of the fault to the first of those grants.
func (r *round) untilGranting(gateway int, healed *atomic.Pointer[time.Time]) (after time.Duration, isBack bool) {
	for consecutive := 0; consecutive < steadyGrants; time.Sleep(100 * time.Millisecond) {
		end := healed.Load()
		isGranted := r.newClient(r.credentials[gateway], newKey("probe"), workerTTL).send(history.Acquire, gateway).Granted()
		if end == nil {
			continue
		}

		if consecutive == 0 || !isGranted {
			after = time.Since(*end)
		}
		if consecutive++; !isGranted {
			consecutive = 0
		}
		if after > recoveryDeadline {
			return after, false
		}
	}
	return after, true
}
