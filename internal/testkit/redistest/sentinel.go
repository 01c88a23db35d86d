package redistest

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
)

const masterName = "locks"

// Sentinels is a primary with one replica and three sentinels, with a quorum of two.
type Sentinels struct {
	Primary, Replica *Server   // initial roles
	Watch            []*Server // the sentinels
}

// StartSentinels starts the servers and waits until the sentinels can fail over.
func StartSentinels(t testing.TB) *Sentinels {
	t.Helper()
	s := &Sentinels{Primary: Start(t, "--repl-diskless-sync-delay", "0")}
	host, port := s.Primary.hostPort()
	s.Replica = Start(t, "--repl-diskless-sync-delay", "0", "--replicaof", host+" "+port)

	addrs := []string{FreeAddr(t), FreeAddr(t), FreeAddr(t)}
	for i, addr := range addrs {
		watch := newServer(t, addr)
		config := filepath.Join(watch.dir, "sentinel.conf")
		if err := os.WriteFile(config, []byte(s.config(addrs, i)), 0o600); err != nil {
			t.Fatal(err)
		}
		watch.args = append([]string{config, "--sentinel"}, watch.args...)
		watch.Restart(t)
		s.Watch = append(s.Watch, watch)
	}

	for _, watch := range s.Watch {
		watch.until(t, "can fail over", canFailOver)
	}

	// Shorten the timeout last, or a busy machine could trigger a failover while the servers are starting.
	for _, watch := range s.Watch {
		watch.until(t, "fails over quickly", func(ctx context.Context, client *redis.Client) error {
			return client.Do(ctx, "sentinel", "set", masterName, "down-after-milliseconds", 500).Err()
		})
	}
	return s
}

// config returns one sentinel's configuration. It lists all servers up front, because discovery would take seconds.
func (s *Sentinels) config(addrs []string, self int) string {
	address := func(addr string) string { return strings.ReplaceAll(addr, ":", " ") }
	id := func(i int) string { return strings.Repeat(fmt.Sprint(i+1), 40) }
	lines := []string{
		"sentinel myid " + id(self),
		"sentinel monitor " + masterName + " " + address(s.Primary.Addr) + " 2",
		"sentinel failover-timeout " + masterName + " 2000",
		"sentinel known-replica " + masterName + " " + address(s.Replica.Addr),
	}

	for i, addr := range addrs {
		if i != self {
			lines = append(lines, "sentinel known-sentinel "+masterName+" "+address(addr)+" "+id(i))
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

func canFailOver(ctx context.Context, client *redis.Client) error {
	if err := client.Do(ctx, "sentinel", "ckquorum", masterName).Err(); err != nil {
		return err
	}

	replies, err := client.Do(ctx, "sentinel", "replicas", masterName).Slice()
	if err != nil {
		return err
	}
	for _, reply := range replies {
		if replica, ok := reply.(map[any]any); ok && replica["flags"] == "slave" && replica["master-link-status"] == "ok" {
			return nil
		}
	}
	return errors.New("no replica is in sync")
}

// URL returns the URL for the gateway, in sentinel mode.
func (s *Sentinels) URL() string {
	query := url.Values{"master_name": {masterName}}
	for _, watch := range s.Watch[1:] {
		query.Add("addr", watch.Addr)
	}
	return s.Watch[0].URL() + "?" + query.Encode()
}
