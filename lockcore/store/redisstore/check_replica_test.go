package redisstore

import (
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/shardtest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisinfo"
)

// startOrphan starts a replica whose primary is down.
func startOrphan(t *testing.T, args ...string) *redistest.Server {
	t.Helper()
	host, port, _ := strings.Cut(redistest.FreeAddr(t), ":")
	return redistest.Start(t, append(args, "--replicaof", host, port)...)
}

func TestReplica_NoticesSayToUseThePrimary(t *testing.T) {
	t.Parallel()
	for setting, want := range map[string]string{
		"replica-read-only yes":       "Unless a failover is in progress, connect to the primary",
		"replica-serve-stale-data no": "Unless a failover is in progress, connect to the primary",
		"replica-read-only no":        "Connect to the primary, or promote the replica",
	} {
		replica := startOrphan(t)
		do(t, replica, "config set "+setting)
		s := openStore(t, replica.URL())
		_, acquireErr := newWorker(uuid.New()).try(s, lockcore.Acquire)
		pingErr := ping(s)
		wantText(t, pingErr, "connect to the primary")

		// Either error can open the circuit breaker and become the notice's cause.
		for call, err := range map[string]error{"acquire": acquireErr, "ping": pingErr} {
			if got := health.StoreUnavailable.Of(err); len(got) != 1 || !strings.HasPrefix(got[0].WhatToDo(), want) {
				t.Errorf("%s with %s: got the problems %q, want one with the advice %q", call, setting, got, want)
			}
		}
	}
}

// A rate limit store has no leases, and its notice refers to its own setting.
func TestReplica_CountingKeepsTheGeneralAdvice(t *testing.T) {
	t.Parallel()
	readOnly := startOrphan(t).Client(t).Set(t.Context(), "key", "value", 0).Err()
	var counting attempt
	counting.fail(readOnly)

	if got := health.StoreUnavailable.Of(counting.failure); len(got) != 1 || got[0].Advice != "" {
		t.Errorf("counting on a replica: got the problems %q, want one without special advice", got)
	}
}

func TestWritableReplica_IsRefusedUntilPromoted(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		recovery  time.Duration
		hidesInfo bool
	}{
		"with recovery":      {recovery: pause},
		"without recovery":   {recovery: NoRecovery},
		"no INFO in scripts": {recovery: pause, hidesInfo: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			replica := startOrphan(t, "--replica-read-only", "no")
			addr := shardtest.Proxy{Shards: []string{replica.Addr}, NoInfoInScripts: c.hidesInfo}.Start(t)
			s := openAt(t, Config{URL: "redis://" + addr, Recovery: c.recovery}, timeout, t.Output())
			wantText(t, ping(s), "writable replica", "promote")

			do(t, replica, "replicaof no one")
			must(t, ping(s))
			testkit.Eventually(t, "a lock is granted after the recovery pause", func() bool {
				lease, _ := newWorker(uuid.New()).try(s, lockcore.Acquire)
				return lease.Verdict == lockcore.Granted
			})
		})
	}
}

func TestWritableReplica_CanCountRequests(t *testing.T) {
	t.Parallel()
	s, _ := openRateLimits(t, Config{URL: startOrphan(t, "--replica-read-only", "no").URL()})
	must(t, s.Ping(t.Context()))
}

// A former primary redirects the probe to its successor, so refusing it would only add an outage to each failover.
func TestWritableReplica_IsNotRefusedInCluster(t *testing.T) {
	t.Parallel()
	s := openWith(t, "redis://"+redistest.FreeAddr(t), Cluster, timeout)
	must(t, s.checkRole(redisinfo.Reply{"Replication": {"role": "slave", "slave_read_only": "0"}}))
}

func TestWritableReplica_LocksKeepOneOwnerAfterFailover(t *testing.T) {
	t.Parallel()
	former := redistest.Start(t, "--replica-read-only", "no")
	promoted := startReplica(t, former)
	s := openAt(t, Config{URL: former.URL(), Recovery: time.Hour}, timeout, t.Output())
	address := &movingAddress{nodeHook: nodeHook{store: s}}
	address.server.Store(former)
	s.client.AddHook(address)
	held := newWorker(uuid.New()).acquires(t, s)

	do(t, former, "failover")
	testkit.Eventually(t, "the gateway refuses the former primary", func() bool {
		return redis.HasErrorPrefix(checkAll(t.Context(), s), writableReplicaReply)
	})
	newWorker(held.Project).fails(t, s, lockcore.Acquire, store.ErrNotApplied)

	address.server.Store(promoted)
	holders{held}.survive(t, promoted, s)
}

// Lock commands succeed on a writable replica, so a connection that was busy when the gateway noticed would stay in use.
func TestWritableReplica_NoConnectionToItIsReused(t *testing.T) {
	t.Parallel()
	for name, notice := range map[string]func(*redisStore){
		"after a probe": func(s *redisStore) { _ = ping(s) },
		"after a check": func(s *redisStore) { _ = (&watcher{recovery: newRecovery(s, pause), ctx: t.Context()}).check() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			former, current := redistest.Start(t, "--replica-read-only", "no"), redistest.Start(t)
			s := openAt(t, Config{URL: former.URL(), Recovery: NoRecovery}, timeout, t.Output())
			address := &movingAddress{nodeHook: nodeHook{store: s}}
			address.server.Store(former)
			s.client.AddHook(address)
			fillPool(t, s)
			client, _ := s.client.(*redis.Client)
			busy := client.Conn()
			must(t, busy.Ping(t.Context()).Err())

			do(t, former, "replicaof 127.0.0.1 1")
			address.server.Store(current)
			notice(s)
			must(t, busy.Close())

			for i := range poolSize {
				if role := client.InfoMap(t.Context(), "replication").Item("Replication", "role"); role != "master" {
					t.Fatalf("command %d reached a server with the role %q, want master", i+1, role)
				}
			}
		})
	}
}

// Every gateway runs the check several times per second, and INFO is its most expensive command.
func TestEpoch_CheckReadsEachInfoSectionOnce(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s := openAt(t, Config{URL: server.URL(), Recovery: NoRecovery}, timeout, t.Output())
	w := &watcher{recovery: newRecovery(s, pause), ctx: t.Context()} // not started, so no other check runs

	do(t, server, "config resetstat")
	must(t, w.check())
	got := server.Client(t).InfoMap(t.Context(), "commandstats").Item("Commandstats", "cmdstat_info")
	if !strings.HasPrefix(got, "calls=2,") {
		t.Errorf("INFO statistics after one check: got %q, want 2 calls, for the replication and stats sections", got)
	}
}
