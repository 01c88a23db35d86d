package redistest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

const slots = 16384

// Cluster is a Redis cluster of three primaries, each with a third of the slots.
type Cluster struct {
	Nodes    []*Server
	Replicas []*Server
	Proxies  []*Proxy // a proxy in front of each node; nil unless StartClusterBehindProxies made the cluster
}

// StartCluster starts a cluster and waits until it's ready. args are extra redis-server options for every node.
func StartCluster(t testing.TB, args ...string) *Cluster {
	t.Helper()
	c := &Cluster{}
	for range 3 {
		c.Nodes = append(c.Nodes, startNode(t, FreeAddr(t), args...))
	}
	c.form(t)
	return c
}

// StartClusterBehindProxies is like StartCluster, but puts a proxy in front of each node. Clients see only the proxy addresses.
func StartClusterBehindProxies(t testing.TB, args ...string) *Cluster {
	t.Helper()
	c := &Cluster{}
	for range 3 {
		addr := FreeAddr(t)
		proxy := StartProxy(t, addr)
		_, announced, _ := net.SplitHostPort(proxy.Addr)
		c.Proxies = append(c.Proxies, proxy)
		c.Nodes = append(c.Nodes, startNode(t, addr, append([]string{
			"--cluster-announce-port", announced, "--cluster-announce-bus-port", bus(addr),
		}, args...)...))
	}
	c.form(t)
	return c
}

func startNode(t testing.TB, addr string, args ...string) *Server {
	t.Helper()
	s := newServer(t, addr, append([]string{
		"--cluster-enabled", "yes", "--cluster-node-timeout", "5000", "--repl-diskless-sync-delay", "0",
	}, args...)...)
	s.Restart(t)
	return s
}

// bus returns the cluster bus port of the node at an address.
func bus(addr string) string {
	_, port, _ := net.SplitHostPort(addr) // an address from FreeAddr is valid
	n, _ := strconv.Atoi(port)
	return strconv.Itoa(n + busOffset)
}

// form divides the slots among the nodes, and joins them into a cluster.
func (c *Cluster) form(t testing.TB) {
	t.Helper()
	ctx := context.Background()
	for i, node := range c.Nodes {
		client := node.Client(t)
		first := i * slots / len(c.Nodes)
		last := (i+1)*slots/len(c.Nodes) - 1
		err := errors.Join(
			client.ClusterAddSlotsRange(ctx, first, last).Err(),
			client.Do(ctx, "cluster", "set-config-epoch", i+1).Err())
		if i > 0 {
			err = errors.Join(err, meet(ctx, client, c.Nodes[0]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	c.WaitUntilItServes(t)
}

func meet(ctx context.Context, client *redis.Client, other *Server) error {
	host, port := other.hostPort()
	return client.Do(ctx, "cluster", "meet", host, port, bus(other.Addr)).Err()
}

// WaitUntilItServes waits until every node is ready and knows the roles of all the others. Until then, nodes may not
// serve requests or vote in failovers.
func (c *Cluster) WaitUntilItServes(t testing.TB) {
	t.Helper()
	for _, node := range slices.Concat(c.Nodes, c.Replicas) {
		node.until(t, "is ready in its cluster", func(ctx context.Context, client *redis.Client) error {
			info, err := client.ClusterInfo(ctx).Result()
			nodes, more := client.ClusterNodes(ctx).Result()
			if err = errors.Join(err, more); err != nil {
				return err
			}

			nodes = strings.ReplaceAll(nodes, ",nofailover", "") // an option, unlike the other flags with "fail"
			replicas := len(c.Replicas)
			all := len(c.Nodes) + replicas
			isUp := strings.Contains(info, "cluster_state:ok\r") && strings.Contains(info, fmt.Sprintf("cluster_slots_ok:%d\r", slots))
			knowsAll := strings.Count(nodes, " connected") == all && strings.Count(nodes, "slave ") == replicas
			isSettled := !strings.Contains(nodes, "fail") && !strings.Contains(nodes, "handshake")
			if isUp && knowsAll && isSettled {
				return nil
			}
			return fmt.Errorf("%s %s", info, nodes)
		})
	}
}

// AddReplica adds a replica to a primary and waits until it's in sync.
func (c *Cluster) AddReplica(t testing.TB, primary *Server, args ...string) *Server {
	t.Helper()
	replica := startNode(t, FreeAddr(t), args...)
	id := primary.NodeID(t)
	if err := meet(context.Background(), replica.Client(t), primary); err != nil {
		t.Fatal(err)
	}

	replica.until(t, "knows "+primary.Addr, func(ctx context.Context, client *redis.Client) error {
		return client.ClusterReplicate(ctx, id).Err()
	})
	replica.until(t, "is in sync", func(ctx context.Context, client *redis.Client) error {
		info, err := client.Info(ctx, "replication").Result()
		if err == nil && !strings.Contains(info, "master_link_status:up") {
			err = errors.New(info)
		}
		return err
	})

	c.Replicas = append(c.Replicas, replica)
	c.WaitUntilItServes(t)
	return replica
}

// NodeID returns the server's ID in its cluster.
func (s *Server) NodeID(t testing.TB) string {
	t.Helper()
	id, err := s.Client(t).Do(context.Background(), "cluster", "myid").Text()
	if err != nil {
		t.Fatal(err)
	}
	return id
}

// URL returns the URL for the gateway, in cluster mode.
func (c *Cluster) URL() string {
	addr := func(i int) string {
		if c.Proxies != nil {
			return c.Proxies[i].Addr
		}
		return c.Nodes[i].Addr
	}
	return "redis://" + addr(0) + "?addr=" + addr(1) + "&addr=" + addr(2)
}

// Move is the migration of a slot from one primary to another.
type Move struct {
	cluster  *Cluster
	slot     int
	from, to *Server
}

// BeginMove starts migrating a slot. Existing keys stay where they are, new keys are created on the new primary, and
// commands that need keys from both are rejected.
func (c *Cluster) BeginMove(t testing.TB, slot int, from, to *Server) *Move {
	t.Helper()
	m := &Move{cluster: c, slot: slot, from: from, to: to}
	m.set(t, to, "importing", from)
	m.set(t, from, "migrating", to)
	return m
}

// Some migrates up to n of the slot's keys and returns the number migrated.
func (m *Move) Some(t testing.TB, n int) int {
	t.Helper()
	ctx := context.Background()
	client := m.from.Client(t)
	keys, err := client.ClusterGetKeysInSlot(ctx, m.slot, n).Result()
	if err != nil {
		t.Fatal(err)
	}

	for _, key := range keys {
		host, port := m.to.hostPort()
		if err := client.Migrate(ctx, host, port, key, 0, 30*time.Second).Err(); err != nil {
			t.Fatal(err)
		}
	}
	return len(keys)
}

// End moves the remaining keys and assigns the slot to the new primary.
func (m *Move) End(t testing.TB) {
	t.Helper()
	for left := 1; left > 0; { // terminates, because new keys are created on the new primary
		left = m.Some(t, 100)
	}
	for _, node := range append([]*Server{m.to, m.from}, m.cluster.Nodes...) {
		m.set(t, node, "node", m.to)
	}
}

func (m *Move) set(t testing.TB, at *Server, state string, other *Server) {
	t.Helper()
	err := at.Client(t).Do(context.Background(), "cluster", "setslot", m.slot, state, other.NodeID(t)).Err()
	if err != nil {
		t.Fatal(err)
	}
}

// NodeOf returns the index of the primary that initially owned the slot.
func (c *Cluster) NodeOf(slot int) int {
	for i := range c.Nodes {
		if slot < (i+1)*slots/len(c.Nodes) {
			return i
		}
	}
	return len(c.Nodes) - 1
}
