package faults

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/project-locks/gateway/internal/testkit/redistest"
)

var (
	restartedEmpty  = fault{name: "restarted-empty", inject: restartEmpty, loses: anything}
	replicationHeld = fault{name: "replication-held", inject: func(r *round) { holdReplication(r, r.redis.replicas, r.linger) }}
	twoPrimaries    = fault{name: "two-primaries", inject: promoteBesidePrimary, loses: unconfirmed, unrecoverable: true, final: true}
)

var redisFaults = []fault{
	{name: "killed", inject: func(r *round) { restartRedis(r, func() {}) }},
	{name: "frozen", inject: func(r *round) { freezeRedis(r, r.linger) }},
	{name: "full", inject: fillRedis},
	{name: "connections-cut", inject: command("client", "kill", "type", "normal")},
	{name: "scripts-flushed", inject: command("script", "flush")},
	{name: "flushed", inject: command("flushall"), loses: anything},
	restartedEmpty,
	{name: "old-snapshot", inject: restoreSnapshot, loses: anything},
}

var failoverFaults = []fault{
	replicationHeld,
	{name: "failover", inject: killPrimary, loses: unconfirmed, final: true},
	{name: "lagging-failover", inject: failOverToLagging, loses: unconfirmed, final: true},
	{name: "lagging-failover-gateways-killed", inject: failOverWithoutGateways, loses: unconfirmed, unrecoverable: true, final: true},
	{name: "confirming-replica-killed", inject: killPrimaryAndReplica, loses: anything, final: true},
	{name: "old-primary-returns", inject: func(r *round) { freezeRedis(r, r.redis.failOver) }, loses: unconfirmed, unrecoverable: true, final: true},
}

var sentinelFaults = slices.Concat(gatewayFaults, redisFaults, failoverFaults, []fault{
	{name: "planned-failover", inject: pauseAndFailOver, loses: unconfirmed, final: true},
	// The other replica keeps confirming for the old primary, so confirmation doesn't prevent this loss.
	{name: "forced-failover", inject: forceFailover, loses: anything, overlaps: true, final: true},
})

var clusterFaults = slices.Concat(gatewayFaults, redisFaults, failoverFaults, []fault{
	{name: "planned-failover", inject: func(r *round) { switchOver(r, r.redis.replicas[0], "cluster", "failover") }, final: true},
	{name: "slot-moved", inject: moveSlot, skipsQueues: true, final: true},
})

func command(words ...any) func(*round) {
	return func(r *round) { r.amidRequests(func() { r.redis.do(r.redis.primary, words...) }) }
}

func restartRedis(r *round, whileDown func()) {
	r.amidRequests(r.redis.primary.Kill)
	whileDown()
	r.linger()
	r.redis.primary.Restart(r.t)
	if r.redis.cluster != nil {
		r.redis.until(r.redis.primary, "cluster_state:ok", "cluster", "info")
	}
}

func freezeRedis(r *round, during func()) {
	r.amidRequests(func() { r.redis.primary.Signal(r.t, syscall.SIGSTOP) })
	during()
	r.redis.primary.Signal(r.t, syscall.SIGCONT)
}

func fillRedis(r *round) {
	r.redis.do(r.redis.primary, "config", "set", "maxmemory", 1)
	r.linger()
	r.redis.do(r.redis.primary, "config", "set", "maxmemory", 0)
}

// dataDir returns the directory that holds a server's keys. It doesn't contain the cluster configuration.
func dataDir(r *round, server *redistest.Server) string {
	config, err := server.Client(r.t).ConfigGet(r.t.Context(), "dir").Result()
	must(r.t, err)
	return filepath.Join(config["dir"], "appendonlydir")
}

func restartEmpty(r *round) {
	data := dataDir(r, r.redis.primary)
	restartRedis(r, func() { must(r.t, os.RemoveAll(data)) })
}

func restoreSnapshot(r *round) {
	data, snapshot := dataDir(r, r.redis.primary), r.t.TempDir()
	must(r.t, os.CopyFS(snapshot, os.DirFS(data)))
	r.addHolders()
	r.sleep(0, 2*time.Second)
	restartRedis(r, func() {
		must(r.t, os.RemoveAll(data))
		must(r.t, os.CopyFS(data, os.DirFS(snapshot)))
	})
}

// holdReplication stops replication to the given replicas until during returns. Meanwhile, clients acquire new locks.
func holdReplication(r *round, replicas []*redistest.Server, during func()) {
	for _, replica := range replicas {
		replica.Signal(r.t, syscall.SIGSTOP)
	}
	r.redis.do(r.redis.primary, "client", "kill", "type", "replica") // otherwise the changes would be buffered in their sockets
	r.sleep(time.Second, 2*time.Second)                              // let the other replicas reconnect
	r.addHolders()
	during()
	for _, replica := range replicas {
		replica.Signal(r.t, syscall.SIGCONT)
	}
}

func killPrimary(r *round) {
	r.amidRequests(r.redis.primary.Kill)
	r.redis.failOver()
}

func failOverToLagging(r *round) {
	holdReplication(r, r.redis.replicas, r.redis.primary.Kill)
	r.redis.failOver()
}

func failOverWithoutGateways(r *round) {
	holdReplication(r, r.redis.replicas, r.redis.primary.Kill)
	r.withoutGateways(r.redis.failOver)
}

// killPrimaryAndReplica leaves only a lagging replica running. The other replica restarts after the failover.
func killPrimaryAndReplica(r *round) {
	current := r.redis.replicas[0]
	r.redis.replicas = r.redis.replicas[1:]
	holdReplication(r, r.redis.replicas, func() {
		r.redis.primary.Kill()
		current.Kill()
	})
	r.redis.failOver()
	current.Restart(r.t)
	if r.redis.cluster == nil {
		follow(r, current, r.redis.replicas[0]) // the sentinels would take many seconds
	}
}

func pauseAndFailOver(r *round) {
	r.redis.do(r.redis.primary, "client", "pause", time.Minute.Milliseconds(), "write")
	forceFailover(r)
}

func forceFailover(r *round) { switchOver(r, r.redis.sentinels[0], "sentinel", "failover", masterName) }

func switchOver(r *round, server *redistest.Server, command ...any) {
	r.amidRequests(func() { r.redis.do(server, command...) })
	r.sleep(0, time.Second)
	r.addHolders()
	promoted := r.redis.untilPromoted()
	// A sentinel notifies gateways only once its failover has finished. Until then, the old primary would mask lost leases.
	for _, sentinel := range r.redis.sentinels {
		r.redis.until(sentinel, "address="+promoted.Addr, "info", "sentinel")
	}
}

// promoteBesidePrimary promotes a replica without telling the old primary, which keeps responding.
func promoteBesidePrimary(r *round) {
	next := r.redis.replicas[0]
	follow(r, r.redis.replicas[1], next)
	r.amidRequests(func() { r.redis.do(next, "replicaof", "no", "one") })
	r.moveGateways(next.URL())
}

func follow(r *round, replica, primary *redistest.Server) {
	host, port, _ := strings.Cut(primary.Addr, ":")
	r.redis.do(replica, "replicaof", host, port)
	r.redis.until(replica, "master_link_status:up", "info", "replication")
}

// moveSlot moves the main project's hash slot to another shard, pausing partway through.
func moveSlot(r *round) {
	slot, err := r.redis.primary.Client(r.t).ClusterKeySlot(r.t.Context(), mainProject.String()).Result()
	must(r.t, err)
	move := r.redis.cluster.BeginMove(r.t, int(slot), r.redis.primary, r.redis.cluster.Nodes[2])
	r.sleep(0, time.Second)
	move.Some(r.t, 1+r.random.IntN(150))
	r.linger()
	move.End(r.t)
}
