package redisstore

import (
	"errors"
	"io"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
	"github.com/project-locks/gateway/lockcore"
)

const defaultTimeout = 2 * time.Second // of GATEWAY_STORE_TIMEOUT

// laggingShard is a primary whose two replicas keep reporting but fall behind, and a store that uses it.
type laggingShard struct {
	primary  *redistest.Server
	replicas []*redistest.Server
	link     *relay.Link // between the replicas and the primary
	store    *redisStore
	log      *testkit.Log
	holder   *worker
}

// startShard returns a shard whose replicas are still in sync. The store has only the permissions that the manual lists.
func startShard(t *testing.T, timeout time.Duration) laggingShard {
	t.Helper()
	l := laggingShard{primary: redistest.Start(t, "--repl-diskless-sync", "no"), log: &testkit.Log{}}
	l.link = relay.NewLink(t, l.primary.Addr, 0)
	for range 2 {
		l.replicas = append(l.replicas, redistest.Start(t, "--replicaof", strings.Replace(l.link.Addr, ":", " ", 1)))
	}

	l.store = openAt(t, Config{URL: documentedUser(t, l.primary)}, timeout, l.log)
	untilState(t, l.store, confirming)
	l.holder = newWorker(uuid.New())
	testkit.Eventually(t, "the holder gets its lock", func() bool {
		_, err := l.holder.try(l.store, lockcore.Acquire) // the first replica can cause a pause
		return err == nil
	})
	return l
}

// documentedUser creates the user that the manual recommends, and returns its URL.
func documentedUser(t *testing.T, server *redistest.Server) string {
	t.Helper()
	manual, err := os.ReadFile("../../../docs/redis.md")
	must(t, err)
	do(t, server, "acl set"+regexp.MustCompile(`(?m)^user gateway on .*`).FindString(string(manual)))
	return "redis://gateway:PASSWORD@" + server.Addr
}

// startLagging returns a shard whose replicas apply nothing, once the store has noticed.
func startLagging(t *testing.T) laggingShard {
	t.Helper()
	l := startShard(t, timeout)
	l.pauseReplicas(t)
	l.untilRenewed(t, checkInterval)
	return l
}

func (l laggingShard) pauseReplicas(t *testing.T) {
	t.Helper()
	for _, replica := range l.replicas {
		do(t, replica, "client pause 600000 write")
	}
}

// untilRenewed pauses before each renewal, until one succeeds.
func (l laggingShard) untilRenewed(t *testing.T, pause time.Duration) {
	t.Helper()
	testkit.Eventually(t, "a renewal succeeds although the replicas lag", func() bool {
		time.Sleep(pause)
		_, err := l.holder.try(l.store, lockcore.Renew)
		return err == nil
	})
}

// until waits, without a lock request, until both replicas' lines in the primary's INFO satisfy reached.
func (l laggingShard) until(t *testing.T, what string, reached func(replica, primaryOffset string) bool) {
	t.Helper()
	client := l.primary.Client(t)
	testkit.Eventually(t, what, func() bool {
		info := client.InfoMap(t.Context(), "replication").Val()["Replication"]
		return reached(info["slave0"], info["master_repl_offset"]) && reached(info["slave1"], info["master_repl_offset"])
	})
}

func (l laggingShard) freezeReplicas(t *testing.T) {
	t.Helper()
	for _, replica := range l.replicas {
		replica.Signal(t, syscall.SIGSTOP)
	}
}

func TestLaggingReplicas_LocksGoOnWithAWarning(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startLagging(t)
	wantWarning(t, l.store, laggingWarning)
	if got := l.log.Count("WARN", "far behind"); got != 1 {
		t.Errorf("got %d warnings about the lag, want 1 in the log:\n%s", got, l.log)
	}
	newWorker(uuid.New()).acquires(t, l.store)

	required := openAt(t, Config{URL: l.primary.URL(), MinReplicas: 1}, timeout, io.Discard)
	l.holder.fails(t, required, lockcore.Renew, errUnconfirmed)

	for _, replica := range l.replicas {
		do(t, replica, "client unpause")
	}
	testkit.Eventually(t, "the warning and the probes end without a request", func() bool {
		return len(l.store.Warnings()) == 0 && !l.store.replicationAt("").isProbing.Load()
	})
}

func TestLaggingReplicas_AreNoticedByAQuietGateway(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startShard(t, defaultTimeout)

	l.link.SetRoundTrip(2 * time.Second)
	l.untilRenewed(t, 4*time.Second)
}

// Since Redis 7.2, the WAIT command after a refused request can succeed immediately, because that request wrote nothing.
func TestLaggingReplicas_AreNoticedBesideRefusedRequests(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startShard(t, defaultTimeout)
	overQuota := newWorker(uuid.New()).call(lockcore.Acquire)
	overQuota.Charge.Limit = 1

	l.link.SetRoundTrip(1200 * time.Millisecond)
	testkit.Eventually(t, "a renewal succeeds although the replicas lag", func() bool {
		time.Sleep(time.Second)
		_, _ = l.store.Decide(t.Context(), overQuota.Charge, overQuota.Command)
		_, err := l.holder.try(l.store, lockcore.Renew)
		return err == nil
	})
}

// A probe has to write even to a full server, and has to wait for longer than this store's timeout.
func TestLaggingReplicas_AreNoticedOnAFullServerWithAShortTimeout(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startShard(t, minProbeWait)

	do(t, l.primary, "config set maxmemory 1")
	l.pauseReplicas(t)
	l.untilRenewed(t, time.Second)
}

// The stall outlasts both the probe's wait and the time for which a report counts as a response.
func TestLaggingReplicas_ProbeMissesAcrossAStallOfThePrimary(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startShard(t, timeout)
	l.pauseReplicas(t)

	result := make(chan *lagProbe, 1)
	go func() { result <- l.store.sendLagProbe("", 3*time.Second) }()
	client := l.primary.Client(t)
	testkit.Eventually(t, "the probe waits", func() bool { return waitingClient.MatchString(client.ClientList(t.Context()).Val()) })

	l.primary.Signal(t, syscall.SIGSTOP)
	time.Sleep(4 * time.Second)
	l.primary.Signal(t, syscall.SIGCONT)

	probe := testkit.Receive(t, result, "the probe's result")
	if probe == nil {
		t.Fatal("probe across a stall: got no result, want a miss")
	}
	if state := probe.replicas.state(); !probe.isMissed() || state != confirming {
		t.Errorf("probe across a stall: got %v and the state %q, want a miss and %q", probe.wait, state, confirming)
	}
}

// With this timeout, a stall fits within one probe, and afterward the primary reads the replicas' last reports as new.
func TestLaggingReplicas_LongTimeoutHidesNoPartition(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startShard(t, 20*time.Second)
	l.pauseReplicas(t)
	l.untilRenewed(t, time.Second)

	l.primary.Signal(t, syscall.SIGSTOP)
	time.Sleep(1500 * time.Millisecond) // long enough for each replica to send a report
	l.freezeReplicas(t)
	time.Sleep(time.Second) // for the link to deliver them
	l.primary.Signal(t, syscall.SIGCONT)

	newWorker(uuid.New()).fails(t, l.store, lockcore.Acquire, errUnconfirmed)
}

func TestLaggingReplicas_ProbeTellsNewReportsFromOldOnes(t *testing.T) {
	t.Parallel()
	l := startShard(t, timeout)
	l.pauseReplicas(t)
	reports := func() string {
		if probe := l.store.sendLagProbe("", time.Millisecond); probe != nil {
			return probe.reports
		}
		return ""
	}

	var first string
	testkit.Eventually(t, "a probe counts the reports", func() bool {
		first = reports()
		return first != ""
	})
	testkit.Eventually(t, "a new report changes the count", func() bool {
		next := reports()
		return next != "" && next != first
	})
	testkit.Eventually(t, "a probe alone doesn't change the count", func() bool {
		before, after := reports(), reports()
		return before != "" && before == after
	})
}

func TestLaggingReplicas_SilenceStopsAnIdleGateway(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startLagging(t)

	l.freezeReplicas(t)
	l.until(t, "neither replica has reported for five seconds", func(replica, _ string) bool { return longSilence.MatchString(replica) })
	newWorker(uuid.New()).fails(t, l.store, lockcore.Acquire, errUnconfirmed)

	do(t, l.primary, "client kill type replica") // as Redis does after repl-timeout
	if err := ping(openAt(t, Config{URL: l.primary.URL()}, timeout, io.Discard)); !errors.Is(err, errUnconfirmed) {
		t.Errorf("a restarted gateway's probe: got error %v, want %q", err, errUnconfirmed)
	}
}

var longSilence = regexp.MustCompile(`lag=([5-9]|\d\d)`)

// The partition is too recent to show as silence, so only a missing confirmation can reveal it.
func TestLaggingReplicas_IdleGatewayWaitsAgainAfterTheyCatchUp(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startLagging(t)

	for _, replica := range l.replicas {
		do(t, replica, "client unpause")
	}
	l.until(t, "the replicas have caught up", func(replica, offset string) bool { return strings.Contains(replica, "offset="+offset+",") })
	l.freezeReplicas(t)

	// The probe's reply may still be on its way. If no probe saw the replicas catch up, only their silence ends the probes.
	known := l.store.replicationAt("")
	testkit.Eventually(t, "the probes end", func() bool { return !known.isProbing.Load() })
	if got := known.state(); got != confirming {
		t.Fatalf("the last probe: got the state %q, want %q", got, confirming)
	}
	newWorker(uuid.New()).fails(t, l.store, lockcore.Acquire, errUnconfirmed)
}

// A load balancer sends each retry of a renewal to another gateway. If those only started probing then, their outages would
// add up.
func TestLaggingReplicas_AreNoticedByGatewaysWithoutRequests(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	l := startShard(t, timeout)
	url := documentedUser(t, l.primary)
	required := openSubscribed(t, Config{URL: url, MinReplicas: 1})
	idle := []*redisStore{openSubscribed(t, Config{URL: url}), openSubscribed(t, Config{URL: url, Recovery: NoRecovery})}

	l.pauseReplicas(t)
	l.holder.fails(t, l.store, lockcore.Renew, errUnconfirmed)
	for _, s := range idle {
		testkit.Eventually(t, "an idle gateway notices the lag", s.replicationAt("").isLagging)
		l.holder.gets(t, s, lockcore.Renew, lockcore.Extended)
	}

	l.holder.fails(t, required, lockcore.Renew, errUnconfirmed)
	if required.replicationAt("").isProbing.Load() {
		t.Error("with MinReplicas: got lag probes, want none")
	}

	for _, replica := range l.replicas {
		do(t, replica, "client unpause")
	}
	for _, s := range append(idle, l.store) {
		testkit.Eventually(t, "the probes end", func() bool { return !s.replicationAt("").isProbing.Load() })
	}
}

func TestLaggingReplicas_AreNoticedOnAShardThatAGatewayHasNeverUsed(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	c := newClusterFixture(t, redistest.StartCluster(t))
	node := (c.NodeOf(c.slot(t, uuid.Nil)) + 1) % len(c.Nodes)
	primary := c.Nodes[node]
	var l laggingShard
	for range 2 {
		l.replicas = append(l.replicas, c.AddReplica(t, primary, "--cluster-allow-replica-migration", "no")) // or one moves to another shard
	}

	config := Config{URL: c.URL(), Mode: Cluster}
	busy, idle := openAt(t, config, timeout, io.Discard), openAt(t, config, timeout, io.Discard)
	holder := newWorker(c.callerAt(t, busy, node).project)
	testkit.Eventually(t, "the holder gets a confirmed lock", func() bool {
		_, err := holder.try(busy, lockcore.Acquire)
		return err == nil && busy.replicationAt(primary.Addr).state() == confirming
	})
	testkit.Eventually(t, "the idle gateway subscribes", func() bool {
		_, err := newWorker(uuid.Nil).try(idle, lockcore.Read)
		return err == nil && idle.Notified()
	})

	l.pauseReplicas(t)
	holder.fails(t, busy, lockcore.Renew, errUnconfirmed)
	testkit.Eventually(t, "the idle gateway notices the lag", idle.replicationAt(primary.Addr).isLagging)
	holder.gets(t, idle, lockcore.Renew, lockcore.Extended)
}

// openSubscribed returns a store that has passed a health check and is receiving messages.
func openSubscribed(t *testing.T, c Config) *redisStore {
	t.Helper()
	s := openAt(t, c, timeout, io.Discard)
	testkit.Eventually(t, "the gateway subscribes", func() bool { return ping(s) == nil && s.Notified() })
	return s
}
