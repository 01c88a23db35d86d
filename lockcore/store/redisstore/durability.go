package redisstore

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore/store"
)

var _ store.Describer = (*Store)(nil)

// setup has what decides which failures leases survive. In a cluster, the weakest primary counts.
type setup struct {
	logged       bool          // appendonly yes
	synced       bool          // appendfsync always, as far as Redis shows it
	fullCoverage bool          // a cluster that doesn't show cluster-require-full-coverage no
	replicas     int           // connected
	minReplicas  int           // that have to confirm
	pause        time.Duration // 0 without recovery
}

// Durability implements store.Describer.
func (s *Store) Durability(ctx context.Context) ([]string, error) {
	all := setup{logged: true, synced: true, replicas: math.MaxInt, minReplicas: s.config.MinReplicas, pause: max(0, s.config.Recovery)}
	var mu sync.Mutex
	err := s.eachPrimary(ctx, func(ctx context.Context, server *redis.Client) error {
		found, err := server.InfoMap(ctx).Result()
		replicas, _ := strconv.Atoi(found["Replication"]["connected_slaves"])
		// The documented user may not read the configuration, and most cloud services hide it.
		config := func(name string) string { return server.ConfigGet(ctx, name).Val()[name] }
		synced, partial := config("appendfsync") == "always", s.cluster == nil || config("cluster-require-full-coverage") == "no"
		mu.Lock()
		defer mu.Unlock()
		all.logged = all.logged && found["Persistence"]["aof_enabled"] == "1"
		all.synced, all.fullCoverage, all.replicas = all.synced && synced, all.fullCoverage || !partial, min(all.replicas, replicas)
		return err
	})
	if err != nil {
		return nil, err
	}
	return all.describe(s.timeout), nil
}

func (s setup) describe(timeout time.Duration) []string {
	lines := []string{"leases survive a restart or crash of any gateway", s.restart(), s.failover(), s.loss()}
	if s.minReplicas > 0 && s.replicas <= s.minReplicas {
		lines = append(lines, "lock requests fail after a failover, and while a replica is down: add a spare replica")
	}
	if s.pause > 0 && s.pause < timeout+time.Second {
		lines = append(lines, "a gateway that waits for a dead primary can miss the recovery: "+
			"set GATEWAY_REDIS_RECOVERY at least a second longer than GATEWAY_STORE_TIMEOUT")
	}
	if s.fullCoverage {
		lines = append(lines, "one dead shard stops the locks of all projects, unless cluster-require-full-coverage is no on every node")
	}
	return lines
}

func (s setup) restart() string {
	switch {
	case !s.logged:
		return "Redis loses leases when it restarts: set appendonly to yes"
	case !s.synced:
		return "leases survive a restart of Redis; a crash of its machine loses the newest, unless appendfsync is always"
	}
	return "leases survive a restart of Redis, and a crash of its machine"
}

func (s setup) failover() string {
	switch {
	case s.minReplicas > 0:
		return "leases survive a failover to a replica that has confirmed them, even if a gateway dies too"
	case s.replicas == 0:
		return "a primary has no replica, so there are no locks while it's down"
	}
	return "a failover can lose the newest leases: set GATEWAY_REDIS_MIN_REPLICAS=1, with two replicas"
}

func (s setup) loss() string {
	if s.pause == 0 {
		return "recovery is off, so a lock whose lease Redis loses can get a second owner: unset GATEWAY_REDIS_RECOVERY"
	}
	return fmt.Sprintf("a lease that Redis loses is put back if the gateway that last granted or renewed it still runs, "+
		"and reaches Redis within %v; otherwise its lock can get a second owner", s.pause)
}
