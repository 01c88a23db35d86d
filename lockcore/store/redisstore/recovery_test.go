package redisstore

import (
	"errors"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/batcher"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// startPair returns a server that restarts from its last snapshot, and two stores.
func startPair(t *testing.T) (server *redistest.Server, a, b *redisStore) {
	t.Helper()
	server = redistest.Start(t, "--appendonly", "no")
	a, b = openPaused(t, server.URL(), Single), openPaused(t, server.URL(), Single)
	waitForSubscribers(t, server, 2)
	return server, a, b
}

func TestRecovery_PreventsSecondOwnerAfterDataLoss(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(*redistest.Server, testing.TB){
		"empty restart": (*redistest.Server).RestartEmpty,
		"old snapshot":  (*redistest.Server).Restart,
		"FLUSHALL":      func(s *redistest.Server, t testing.TB) { do(t, s, "flushall") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server, a, b := startPair(t)
			var all holders
			project := newWorker(uuid.New()).acquires(t, a).gets(t, a, lockcore.Release, lockcore.Released).Project
			do(t, server, "save") // the snapshot includes the primary's epoch record
			for range 50 {
				all = append(all, newWorker(project).acquires(t, b), newWorker(uuid.New()).acquires(t, a))
			}
			lose(server, t)
			all.survive(t, server, a, b)
			if got := newWorker(project).acquires(t, a).lease.Leases; got != 51 {
				t.Errorf("the project has %d leases, want 51", got)
			}
			if r := b.Recoveries(); r.Count != 1 || r.Restored != 50 || r.Last.Restored != 50 || r.Conflicts != 0 || !r.LastConflict.IsZero() {
				t.Errorf("Recoveries: got %+v, want one recovery of 50 leases", r)
			}
		})
	}
}

func TestRecovery_DistrustsEpochAfterNewConnectionOrOverdueCheck(t *testing.T) {
	t.Parallel()
	s := openStore(t, redistest.Start(t).URL())
	w, checked := &watcher{}, &epoch{received: time.Now().Add(time.Hour)} // the watcher isn't started, so no new check runs
	s.recovery.watchers[""] = w
	if w.trusted.Store(&epoch{received: time.Now().Add(-time.Second)}); w.trustedEpoch() != unchecked {
		t.Error("an overdue check is trusted")
	}
	if w.trusted.Store(checked); w.trustedEpoch() != checked {
		t.Error("a recent check isn't trusted")
	}
	if must(t, s.client.Ping(t.Context()).Err()); w.trustedEpoch() != unchecked {
		t.Error("a check from before the new connection is trusted")
	}
}

// wantOneRoundTrip calls request until Redis accepts it in a single round trip. One try isn't enough, because Redis
// rejects a request after a new connection or an overdue check.
func wantOneRoundTrip(t *testing.T, server *redistest.Server, request func()) {
	t.Helper()
	client := server.Client(t)
	testkit.Eventually(t, "Redis doesn't reject the request", func() bool {
		must(t, client.ConfigResetStat(t.Context()).Err())
		request()
		return len(client.InfoMap(t.Context(), "errorstats").Val()["Errorstats"]) == 0
	})
}

func TestRecovery_FirstRequestForProjectTakesOneRoundTrip(t *testing.T) {
	t.Parallel()
	server, a, _ := startPair(t)
	wantOneRoundTrip(t, server, func() { newWorker(uuid.New()).acquires(t, a) })
}

func TestRecovery_WorksInSingleModeOnOneShardCluster(t *testing.T) {
	t.Parallel()
	server := startOneShard(t)
	s := openPaused(t, server.URL(), Single)
	all := hundredHolders(t, s)
	do(t, server, "flushall")
	all.survive(t, server, s)
}

func TestRecovery_DisabledAllowsSecondOwners(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s := openAt(t, Config{URL: server.URL(), Recovery: NoRecovery}, timeout, io.Discard)
	all := hundredHolders(t, s)
	do(t, server, "flushall")
	if count := all.secondOwners(s); count != 100 {
		t.Errorf("after data loss without recovery: %d locks got a second owner, want 100", count)
	}
}

func TestRecovery_AfterEviction(t *testing.T) {
	t.Parallel()
	server, a, b := startPair(t)
	all := hundredHolders(t, a, b)
	do(t, server, "config set maxmemory-policy volatile-random maxmemory 1 maxmemory-eviction-tenacity 100")
	do(t, server, "config set maxmemory-policy noeviction maxmemory 0")
	endPause(t, server, a, b)
	all.keepTheirLeases(t, a)
}

func TestRecovery_AfterSentinelFailover(t *testing.T) {
	t.Parallel()
	servers := startSteadySentinels(t)
	a, b := openPaused(t, servers.URL(), Sentinel), openPaused(t, servers.URL(), Sentinel)
	stopReplication(t, servers.Replica)
	all := hundredHolders(t, a, b)
	servers.Primary.Kill()
	setDownAfter(t, servers, 1500*time.Millisecond) // sentinels won't promote a replica that was disconnected for ten times this long
	all.survive(t, servers.Replica, a, b)
}

func TestRecovery_InCluster(t *testing.T) {
	t.Parallel()
	c := newClusterFixture(t, redistest.StartCluster(t))
	replica := c.AddReplica(t, c.Nodes[0])
	run := func(name string, test func(t *testing.T, a, b *redisStore)) {
		t.Run(name, func(t *testing.T) { test(t, openPaused(t, c.URL(), Cluster), openPaused(t, c.URL(), Cluster)) })
	}
	t.Run("confirmation follows redirects", func(t *testing.T) { testClusterConfirmation(t, c) })
	run("only the first request of a project needs a check", func(t *testing.T, a, b *redisStore) {
		project := newWorker(c.callerAt(t, a, 1).project).acquires(t, a).Project
		want := b.recovery.watch(c.Nodes[1].Addr).latest.Load().id
		if got, err := c.client.Get(t.Context(), hashTag(project)+":epoch").Int64(); got != want {
			t.Errorf("after its first request, the project has the epoch %d, want its node's %d; error %v", got, want, err)
		}
	})
	run("moving slots is no loss", func(t *testing.T, a, b *redisStore) {
		all := append(hundredHolders(t, a, b), newWorker(c.callerAt(t, a, 1).project).acquires(t, a))
		c.BeginMove(t, c.slot(t, all[100].Project), c.Nodes[1], c.Nodes[2]).End(t)
		for _, nodes := range [][2]*redistest.Server{{c.Nodes[1], c.Nodes[2]}, {c.Nodes[2], c.Nodes[1]}} {
			record := a.recovery.watch(nodes[0].Addr).latest.Load().project
			move := c.BeginMove(t, c.slot(t, record), nodes[0], nodes[1])
			move.Some(t, 100)
			settle(t, a, b)
			move.End(t)
			all.keepTheirLeases(t, a)
			testkit.Eventually(t, "the gateways see the slot at its new node", func() bool {
				settle(t, a, b)
				return a.addrOf(record) == nodes[1].Addr && b.addrOf(record) == nodes[1].Addr
			})
			settle(t, a, b)
		}
		if count := a.Recoveries().Count + b.Recoveries().Count; count > 0 {
			t.Errorf("slot migration caused %d recoveries, want 0", count)
		}
	})
	run("FLUSHALL on one node", func(t *testing.T, a, b *redisStore) {
		all := hundredHolders(t, a, b)
		do(t, c.Nodes[1], "flushall")
		newWorker(c.callerAt(t, a, 0).project).acquires(t, a) // the other nodes don't pause
		all.survive(t, c.Nodes[1], a, b)
	})
	run("failover to a lagging replica", func(t *testing.T, a, b *redisStore) {
		idle, previous := c.callerAt(t, a, 0).project, a.recovery.watch(c.Nodes[0].Addr).latest.Load().id
		stopReplication(t, replica)
		all := hundredHolders(t, a, b)
		c.Nodes[0].Kill()
		do(t, replica, "cluster failover takeover")
		all.survive(t, replica, a, b)
		client := replica.Client(t)
		wantOneRoundTrip(t, replica, func() { // the project's first request in this epoch
			must(t, client.Set(t.Context(), hashTag(idle)+":epoch", previous, 0).Err())
			newWorker(idle).acquires(t, a)
		})
	})
}

func TestRecovery_PauseServesOnlyHolders(t *testing.T) {
	t.Parallel()
	server, a, b := startPair(t)
	w := newWorker(uuid.New()).acquires(t, a)
	do(t, server, "flushall")
	for _, op := range []lockcore.Op{lockcore.Acquire, lockcore.Read, lockcore.ForceRelease, lockcore.List} {
		w.fails(t, a, op, store.ErrRecovering)
	}
	w.rival().fails(t, a, lockcore.Renew, store.ErrRecovering) // its lease may be about to be restored
	if _, err := b.FreeAll(t.Context(), w.Project); !errors.Is(err, store.ErrRecovering) {
		t.Errorf("FreeAll during the pause: got error %v, want ErrRecovering", err)
	}
	w.gets(t, b, lockcore.Renew, lockcore.Extended).gets(t, b, lockcore.Release, lockcore.Released)
	if used := decide(t, a, ratelimit.Charge{Project: w.Project, Limit: 10}, lockcore.Command{}).Quota.Used; used > 3 { // fewer if a new minute has begun
		t.Errorf("%d requests were counted, want only the 3 that were served", used)
	}
	must(t, ping(a))
}

func TestRecovery_DoesNotRestoreEndedLeases(t *testing.T) {
	t.Parallel()
	t.Run("released at another gateway", func(t *testing.T) {
		server, a, b := startPair(t)
		w := newWorker(uuid.New()).acquires(t, a)
		do(t, server, "save")
		w.gets(t, a, lockcore.Renew, lockcore.Extended).gets(t, b, lockcore.Release, lockcore.Released)
		server.Restart(t)
		endPause(t, server, b, a)
		w.rival().acquires(t, a)
	})
	t.Run("released at a since-stopped gateway, with no data loss", func(t *testing.T) {
		server, a, b := startPair(t)
		w := newWorker(uuid.New()).acquires(t, a).gets(t, b, lockcore.Release, lockcore.Released)
		must(t, b.Close())
		settle(t, a)
		do(t, server, "save")
		server.Restart(t)
		endPause(t, server, a)
		w.rival().acquires(t, a)
	})
	for name, free := range map[string]func(*redisStore, *worker) error{
		"force release": func(s *redisStore, w *worker) error { _, err := w.try(s, lockcore.ForceRelease); return err },
		"FreeAll":       func(s *redisStore, w *worker) error { _, err := s.FreeAll(t.Context(), w.Project); return err },
	} {
		t.Run(name+" by a process that is gone", func(t *testing.T) {
			server, a, b := startPair(t)
			w := newWorker(uuid.New()).acquires(t, a)
			do(t, server, "save")
			before := a.recovery.ledger.Stats().Writes
			must(t, errors.Join(free(b, w), b.Close()))
			testkit.Eventually(t, "the gateway is notified of the release", func() bool { return a.recovery.ledger.Stats().Writes > before })
			server.Restart(t)
			settle(t, a)
			w.fails(t, a, lockcore.Renew, store.ErrRecovering)
			endPause(t, server, a)
			w.gets(t, a, lockcore.Renew, lockcore.OwnershipLost).rival().acquires(t, a)
		})
	}
}

func TestRecovery_IgnoresOtherDatabases(t *testing.T) {
	t.Parallel()
	s := openStore(t, "redis://"+redistest.FreeAddr(t)+"/2")
	for _, database := range []string{"1", "2"} {
		s.releases.deliver("freed " + database + " 7 7 " + hashTag(uuid.New()) + ":lease:key")
	}
	if got := s.Recoveries().Remembered; got != 1 {
		t.Errorf("the ledger holds %d releases, want 1", got)
	}
}

func TestRecovery_LateGatewayReportsConflicts(t *testing.T) {
	t.Parallel()
	server, log := redistest.Start(t), &testkit.Log{}
	proxy := redistest.StartProxy(t, server.Addr)
	late := openAt(t, Config{URL: proxy.URL(), Recovery: time.Hour}, timeout, log)
	displaced, kept := newWorker(uuid.New()).acquires(t, late), newWorker(uuid.New()).acquires(t, late)
	proxy.Stop()
	do(t, server, "flushall")
	fresh := openPaused(t, server.URL(), Single) // mistakes the server for a fresh installation
	second := displaced.rival().acquires(t, fresh)
	proxy.Resume(t)
	settle(t, late, fresh)
	kept.rival().fails(t, fresh, lockcore.Acquire, store.ErrRecovering)
	endPause(t, server, late)
	holders{kept, second}.keepTheirLeases(t, late)
	if log.Count("may have lost data") != 1 || log.Count("ERROR", "restored=1", "conflicts=1") != 1 {
		t.Errorf("want one data loss message and one error with restored=1 and conflicts=1, got log:\n%s", log)
	}
	if r := late.Recoveries(); r.LastConflict.Before(r.Last.At) {
		t.Errorf("after a recovery with a conflict: got %+v, want the time of that conflict", r)
	}
}

func TestRecovery_ReplyFromBeforeDataLossHasUnknownOutcome(t *testing.T) {
	t.Parallel()
	server, a, _ := startPair(t)
	w := newWorker(uuid.New()).acquires(t, a)
	call := w.call(lockcore.Acquire)
	late, sent := a.group([]*batcher.Call{call}), a.recovery.ledger.Generation()
	testkit.Eventually(t, "the lock is granted", func() bool { a.send(t.Context(), a.client, late); return call.Err == nil })
	do(t, server, "flushall")
	settle(t, a)
	if a.recovery.remember(late, sent); !errors.Is(call.Err, store.ErrUnknown) {
		t.Errorf("reply from before the data loss: got error %v, want %q", call.Err, store.ErrUnknown)
	}
}

func TestRecovery_ManyLeasesProlongThePause(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s := openAt(t, Config{URL: server.URL(), Recovery: time.Millisecond}, timeout, io.Discard)
	acquireMany(t, s, 2*restoreBatch)
	do(t, server, "flushall")
	settle(t, s)
	if e := s.recovery.watch("").latest.Load(); e.pausedUntil-e.id < restoreHold.Microseconds() || s.Recoveries().Restored != 2*restoreBatch {
		t.Errorf("after restoring two batches: got %+v in epoch %s, want all leases restored and the pause extended", s.Recoveries(), e.record)
	}
}

func acquireMany(t testing.TB, s *redisStore, count int) {
	var all sync.WaitGroup
	for range 100 {
		all.Go(func() {
			project := uuid.New()
			for range count / 100 {
				if _, err := newWorker(project).try(s, lockcore.Acquire); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
}
