package redisstore

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

// startOneShard starts a cluster whose only node has all the slots.
func startOneShard(t *testing.T) *redistest.Server {
	t.Helper()
	_, bus, _ := strings.Cut(redistest.FreeAddr(t), ":")
	server := redistest.Start(t, "--cluster-enabled", "yes", "--cluster-port", bus)
	do(t, server, "cluster addslotsrange 0 16383")
	client := server.Client(t)
	testkit.Eventually(t, "the cluster is up", func() bool { return client.Exists(t.Context(), "key").Err() == nil })
	return server
}

// flushGate is a hook that holds up each check of a flushed node after Redis has replied.
type flushGate struct {
	nodeHook
	arrivals atomic.Int64
	pass     chan struct{} // a send lets one check continue; closing it opens the gate
}

// openGated is like openPaused for a cluster, but puts a gate on the checks of one node.
func openGated(t *testing.T, url string, server *redistest.Server) (*redisStore, *flushGate) {
	t.Helper()
	s := openAt(t, Config{URL: url, Mode: Cluster, Recovery: time.Hour}, timeout, t.Output())
	gate := &flushGate{nodeHook: nodeHook{s, server.Addr}, pass: make(chan struct{})}
	hookNode(s, server, gate)
	must(t, ping(s))
	settle(t, s)
	return s, gate
}

// hookNode adds a hook to the client of a node that the store hasn't connected to yet.
func hookNode(s *redisStore, server *redistest.Server, hook redis.Hook) {
	s.cluster.OnNewNode(func(node *redis.Client) {
		if node.Options().Addr == server.Addr {
			node.AddHook(hook)
		}
	})
}

func (g *flushGate) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		err := next(ctx, command)
		if err == nil && strings.Contains(command.String(), " empty ") && command.Name() == "evalsha" {
			g.arrivals.Add(1)
			select {
			case <-g.pass:
			case <-g.store.recovery.ctx.Done():
			}
		}
		return err
	}
}

func (g *flushGate) waitForCheck(t *testing.T, number int64) {
	t.Helper()
	testkit.Eventually(t, "a check finds that the node was flushed", func() bool { return g.arrivals.Load() == number })
}

// A node that restarts with a new IP address can keep announcing its old one, so the topology alternates between them.
func TestTopology_LeasesAreRestoredIfAddressChangesDuringCheck(t *testing.T) {
	t.Parallel()
	server := startOneShard(t)
	s, gate := openGated(t, server.URL(), server)
	held := newWorker(uuid.New()).acquires(t, s)

	do(t, server, "flushall")
	gate.waitForCheck(t, 1)
	_, wrongPort, _ := strings.Cut(redistest.FreeAddr(t), ":")
	do(t, server, "config set cluster-announce-port "+wrongPort)
	testkit.Eventually(t, "the gateway sees the wrong address", func() bool { return s.addrOf(held.Project) != server.Addr })
	close(gate.pass)
	testkit.Eventually(t, "the loss is reported", func() bool { return s.Recoveries().Count > 0 })
	do(t, server, "config set cluster-announce-port 0")

	endPause(t, server, s)
	holders{held}.keepTheirLeases(t, s)
	if r := s.Recoveries(); r.Count != 1 || r.Last.Restored != 1 {
		t.Errorf("Recoveries: got %+v, want one recovery of one lease", r)
	}
}

// A new watcher would find no epoch in the node's next slot and mistake the node for a new one.
func TestTopology_PauseContinuesIfEpochSlotMovesDuringCheck(t *testing.T) {
	t.Parallel()
	c := newClusterFixture(t, redistest.StartCluster(t))
	flushed, target := c.Nodes[0], c.Nodes[1]
	s, gate := openGated(t, c.URL(), flushed)
	w := s.recovery.watch(flushed.Addr)
	probe := w.latest.Load().project
	held := newWorker(c.projectWithoutEpoch(t, s, 0)).acquires(t, s)

	do(t, flushed, "flushall")
	gate.waitForCheck(t, 1)
	c.BeginMove(t, c.slot(t, probe), flushed, target).End(t)
	testkit.Eventually(t, "the gateway sees the slot at its new node", func() bool { return s.addrOf(probe) == target.Addr })
	gate.pass <- struct{}{}

	gate.waitForCheck(t, 2)
	if w.trusted.Load() != nil {
		t.Error("the epoch is trusted before its review has been repeated")
	}
	close(gate.pass)

	held.rival().fails(t, s, lockcore.Acquire, store.ErrRecovering)
	endPause(t, flushed, s)
	holders{held}.keepTheirLeases(t, s)
	if s.recovery.watcherAt(flushed.Addr) != w {
		t.Error("the flushed node's watcher stopped, want it to keep running")
	}
}

// projectWithoutEpoch returns a project on the given node whose slot doesn't hold the node's epoch.
func (c *clusterFixture) projectWithoutEpoch(t *testing.T, s *redisStore, node int) uuid.UUID {
	t.Helper()
	epochSlot := c.slot(t, s.recovery.watch(c.Nodes[node].Addr).latest.Load().project)
	for {
		if project := c.callerAt(t, s, node).project; c.slot(t, project) != epochSlot {
			return project
		}
	}
}

// After an outage, a new shard starts with a pause, just like one that lost its data.
func TestTopology_NothingIsRestoredOnShardAddedAfterOutage(t *testing.T) {
	t.Parallel()
	c := newClusterFixture(t, redistest.StartCluster(t))
	added := redistest.Start(t, "--cluster-enabled", "yes")
	for _, node := range c.Nodes {
		do(t, added, "cluster meet "+strings.ReplaceAll(node.Addr, ":", " "))
	}
	grown := &redistest.Cluster{Nodes: append([]*redistest.Server{added}, c.Nodes...)}
	grown.WaitUntilItServes(t)

	s, other := openPaused(t, c.URL(), Cluster), openPaused(t, c.URL(), Cluster)
	released := newWorker(c.projectWithoutEpoch(t, s, 0)).acquires(t, s).gets(t, other, lockcore.Release, lockcore.Released)
	must(t, other.Close())

	s.outage.Note()
	grown.BeginMove(t, c.slot(t, released.Project), c.Nodes[0], added).End(t)
	testkit.Eventually(t, "the gateway sees the new shard", func() bool { return s.addrOf(released.Project) == added.Addr })
	settle(t, s)

	endPause(t, added)
	settle(t, s)
	released.rival().acquires(t, s)
	if r := s.Recoveries(); r.Count != 0 || r.Conflicts != 0 {
		t.Errorf("Recoveries: got %+v, want no loss and no conflict", r)
	}
}
