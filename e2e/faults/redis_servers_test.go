package faults

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// shard is the set of Redis servers that hold the main project. The fields are named for the servers' initial roles.
//
// Automatic failover is off until a fault turns it on. Otherwise a busy machine would trigger failovers and lose data in
// rounds that don't allow it.
type shard struct {
	t         *testing.T
	primary   *redistest.Server
	replicas  []*redistest.Server
	sentinels []*redistest.Server
	cluster   *redistest.Cluster
}

const masterName = "locks" // as in redistest

var noSyncDelay = []string{"--repl-diskless-sync-delay", "0"}

func (d *deployment) protectRedis() {
	switch {
	case !d.protected:
		d.settings["GATEWAY_REDIS_RECOVERY"] = "0"
		d.settings["GATEWAY_REDIS_MIN_REPLICAS"] = "0"
	case d.confirmed:
		d.settings["GATEWAY_REDIS_MIN_REPLICAS"] = "1"
	case quick():
		d.settings["GATEWAY_REDIS_RECOVERY"] = "6s" // other tests may stall a gateway for seconds
	}
}

func startRedis(t *testing.T, d *deployment) {
	d.redis = &shard{t: t, primary: redistest.Start(t, noSyncDelay...)}
	if d.confirmed {
		d.redis.addReplica()
		d.redis.addReplica()
	}
	d.proxy = redistest.StartProxy(t, d.redis.primary.Addr)
	d.settings["GATEWAY_STORE"] = d.proxy.URL()
}

func startSentinel(t *testing.T, d *deployment) {
	servers := redistest.StartSentinels(t)
	s := &shard{t: t, primary: servers.Primary, replicas: []*redistest.Server{servers.Replica}, sentinels: servers.Watch}
	s.setDownAfter(600_000)
	s.addReplica()
	s.untilReplicated()
	s.do(s.primary, "client", "kill", "type", "normal") // sentinels look for replicas when they reconnect
	for _, sentinel := range s.sentinels {
		s.until(sentinel, "slaves=2", "info", "sentinel")
	}
	d.redis, d.settings["GATEWAY_STORE"], d.settings["GATEWAY_REDIS_MODE"] = s, servers.URL(), "sentinel"
}

func startCluster(t *testing.T, d *deployment) {
	options := []string{
		"--cluster-node-timeout", "3000", "--cluster-require-full-coverage", "no", "--cluster-replica-validity-factor", "0",
		"--cluster-allow-replica-migration", "no", "--logfile", filepath.Join(d.artifacts, "cluster.log"),
	}
	c := redistest.StartCluster(t, options...)
	s := &shard{t: t, primary: c.Nodes[0], cluster: c}

	// Replicas wait for failOver. This is an option because a replica that a fault restarts would forget CONFIG SET.
	options = append(options, "--cluster-replica-no-failover", "yes")
	for range 2 {
		s.replicas = append(s.replicas, c.AddReplica(t, s.primary, options...))
	}
	if d.confirmed {
		for _, node := range c.Nodes[1:] {
			c.AddReplica(t, node, options...)
		}
	}
	d.redis, d.settings["GATEWAY_STORE"], d.settings["GATEWAY_REDIS_MODE"] = s, c.URL(), "cluster"
}

func (s *shard) addReplica() {
	options := append([]string{"--replicaof", strings.Replace(s.primary.Addr, ":", " ", 1)}, noSyncDelay...)
	s.replicas = append(s.replicas, redistest.Start(s.t, options...))
}

func (s *shard) setDownAfter(milliseconds int) {
	for _, sentinel := range s.sentinels {
		s.do(sentinel, "sentinel", "set", masterName, "down-after-milliseconds", milliseconds)
	}
}

// failOver lets the sentinels or the cluster replace a primary that doesn't respond.
func (s *shard) failOver() {
	s.setDownAfter(2000)
	if s.cluster != nil {
		for _, replica := range s.replicas {
			s.do(replica, "config", "set", "cluster-replica-no-failover", "no")
		}
	}
	s.untilPromoted()
	s.setDownAfter(600_000)
}

// untilPromoted waits until a replica is the primary, and all sentinels know it.
func (s *shard) untilPromoted() *redistest.Server {
	var promoted int
	poll(s.t, "a replica is promoted", func() bool {
		promoted = slices.IndexFunc(s.replicas, func(r *redistest.Server) bool { return s.says(r, "role:master", "info", "replication") })
		return promoted >= 0
	})
	_, port, _ := strings.Cut(s.replicas[promoted].Addr, ":")
	for _, sentinel := range s.sentinels {
		s.until(sentinel, port, "sentinel", "get-master-addr-by-name", masterName)
	}
	return s.replicas[promoted]
}

func (s *shard) untilReplicated() {
	for _, replica := range s.replicas {
		s.until(replica, "master_link_status:up", "info", "replication")
	}
}

// do retries a command until it succeeds.
func (s *shard) do(server *redistest.Server, command ...any) { s.until(server, "", command...) }

// until repeats a command until its reply contains text.
func (s *shard) until(server *redistest.Server, text string, command ...any) {
	poll(s.t, fmt.Sprintf("%s replies %q to %v", server.Addr, text, command), func() bool { return s.says(server, text, command...) })
}

func (s *shard) says(server *redistest.Server, text string, command ...any) bool {
	client := server.Client(s.t)
	defer client.Close() //nolint:errcheck // the command is over
	reply, err := client.Do(s.t.Context(), command...).Result()
	return err == nil && strings.Contains(fmt.Sprint(reply), text)
}
