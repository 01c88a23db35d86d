package faults

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/e2e/internal/history"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

const (
	// replicaFaultTime is long enough for a replica to stop counting, and then for a lease of shortTTL to end.
	replicaFaultTime = 20 * time.Second
	shortTTL         = 10 * time.Second

	silenceNoticed = 4 * time.Second // how long after their last report the replicas are certain to count as silent
)

// replicaFaults test the default confirmation, on a primary with two replicas. None of them excuses any violation.
var replicaFaults = []fault{
	{name: "replica-killed", inject: killReplica},
	{name: "replica-frozen", inject: func(r *round) { r.keepsHolders(func() { freezeReplica(r, r.redis.replicas[0]) }) }},
	{name: "replica-resyncs", inject: func(r *round) { r.keepsHolders(func() { resyncSlowly(r, r.redis.replicas[0]) }) }},
	{name: "only-replica-frozen", inject: withOneReplica(freezeReplica)},
	{name: "only-replica-resyncs", inject: withOneReplica(resyncSlowly)},
	{name: "backup-tool-beside-only-replica", inject: withOneReplica(freezeBesideBackupTool)},
	{name: "replicas-lag", inject: lagThenFallSilent},
	{name: "replicas-lag-quietly", inject: lagWhileQuiet},
	{name: "failover-gateways-killed", inject: failOverConfirmed, final: true},
	{name: "partition-gateway-restarted", inject: isolatePrimary, final: true},
}

// untilConfirming waits until the gateways wait for one of the primary's replicas.
func (r *round) untilConfirming() {
	client := r.redis.primary.Client(r.t)
	poll(r.t, "the primary's replicas are confirming", func() bool {
		keys := client.Keys(r.t.Context(), "*:replicas").Val()
		return len(keys) == 1 && strings.HasPrefix(client.Get(r.t.Context(), keys[0]).Val(), "confirming")
	})
	time.Sleep(time.Second) // until every gateway has checked
}

// keepsHolders runs a fault while a holder renews a short lease. The holder must keep its lock.
func (r *round) keepsHolders(inject func()) {
	r.untilConfirming()
	holder := r.newClient(r.credentials[0], newKey("renewed"), shortTTL)
	poll(r.t, "a holder gets its lock", func() bool { return holder.send(history.Acquire, r.anyGateway()).Granted() })

	var isOver atomic.Bool
	var renewing sync.WaitGroup
	renewing.Go(func() {
		for last := time.Now(); !isOver.Load(); time.Sleep(time.Second) {
			switch renewal := holder.send(history.Renew, r.anyGateway()); {
			case renewal.Outcome == history.OK:
				last = time.Now()
			case time.Since(last) > shortTTL:
				r.t.Errorf("renewal of %s: got the outcome %q after %v without a success, want the lock kept", holder.key, renewal.Outcome, shortTTL)
				return
			}
		}
	})
	defer renewing.Wait()
	defer isOver.Store(true)
	inject()
}

func killReplica(r *round) {
	replica := r.redis.replicas[0]
	r.keepsHolders(func() {
		r.amidRequests(replica.Kill)
		time.Sleep(replicaFaultTime)
		replica.Restart(r.t)
		r.redis.untilReplicated()
	})
}

// withOneReplica returns a fault that kills one replica and then strikes the other.
func withOneReplica(strike func(*round, *redistest.Server)) func(*round) {
	return func(r *round) {
		r.keepsHolders(func() {
			r.redis.replicas[1].Kill()
			r.sleep(time.Second, 2*time.Second)
			strike(r, r.redis.replicas[0])
			r.redis.replicas[1].Restart(r.t)
			r.redis.untilReplicated()
		})
	}
}

func freezeReplica(r *round, replica *redistest.Server) {
	r.amidRequests(func() { replica.Signal(r.t, syscall.SIGSTOP) })
	time.Sleep(replicaFaultTime)
	replica.Signal(r.t, syscall.SIGCONT)
}

// resyncSlowly replaces a replica with an empty one, which takes replicaFaultTime to load the primary's data. The
// primary lists it as online meanwhile.
func resyncSlowly(r *round, replica *redistest.Server) {
	keys, err := r.redis.primary.Client(r.t).DBSize(r.t.Context()).Result()
	must(r.t, err)
	perKey := strconv.FormatInt(replicaFaultTime.Microseconds()/keys, 10)

	data := dataDir(r, replica)
	r.amidRequests(replica.Kill)
	must(r.t, os.RemoveAll(data))
	must(r.t, os.RemoveAll(filepath.Join(filepath.Dir(data), "dump.rdb")))
	replica.Launch(r.t, "--key-load-delay", perKey, "--loading-process-events-interval-bytes", "1024")

	r.redis.until(replica, "master_sync_in_progress:1", "info", "replication")
	r.redis.until(r.redis.primary, "state=online,offset=0", "info", "replication")
	r.redis.until(replica, "master_link_status:up", "info", "replication")
	r.redis.do(replica, "config", "set", "key-load-delay", 0)
}

// freezeBesideBackupTool freezes a replica while redis-cli --replica follows the primary. The primary lists that tool
// as an online replica, but it confirms nothing.
func freezeBesideBackupTool(r *round, replica *redistest.Server) {
	host, port, _ := strings.Cut(r.redis.primary.Addr, ":")
	cmd := exec.CommandContext(context.Background(), testkit.Program(r.t, "redis-cli"), "-h", host, "-p", port, "--replica") //nolint:gosec // our own server
	tool := harness.StartProcess(r.t, cmd)
	r.redis.until(r.redis.primary, "port=0,state=online", "info", "replication")

	freezeReplica(r, replica)
	tool.Signal(syscall.SIGKILL)
}

// failOverConfirmed kills the primary along with the gateways, so that only confirmation protects the newest leases.
func failOverConfirmed(r *round) {
	r.untilConfirming()
	r.amidRequests(r.redis.primary.Kill)
	r.withoutGateways(r.redis.failOver)
}

// isolatePrimary cuts the primary off from its replicas without closing their connections. It must grant nothing, even
// after it has dropped them and a gateway has restarted. A replica then takes over, and no gateway can restore leases.
func isolatePrimary(r *round) {
	r.untilConfirming()
	r.amidRequests(func() {
		for _, replica := range r.redis.replicas {
			replica.Signal(r.t, syscall.SIGSTOP)
		}
	})
	r.wantNoGrants("right after the partition")

	time.Sleep(silenceNoticed)
	r.redis.do(r.redis.primary, "config", "set", "repl-timeout", 2)
	r.redis.until(r.redis.primary, "connected_slaves:0", "info", "replication")
	g := r.victim()
	g.stop(syscall.SIGKILL)
	g.start()
	r.wantNoGrants("after Redis dropped the replicas and a gateway restarted")

	r.withoutGateways(func() {
		r.redis.primary.Kill()
		for _, replica := range r.redis.replicas {
			replica.Signal(r.t, syscall.SIGCONT)
		}
		r.redis.failOver()
	})
}

func (r *round) wantNoGrants(when string) {
	for i := range r.gateways {
		if got := r.newClient(r.credentials[0], newKey("isolated"), holderTTL).send(history.Acquire, i); got.Decided() {
			r.t.Errorf("acquire at gateway %d %s: got the outcome %q, want 503", i, when, got.Outcome)
		}
	}
}
