package lockbench

import (
	"net"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// lockStore is a store for gateways. Like etcd, each writes every change to disk before it responds.
type lockStore struct {
	url  func(t *testing.T, delay time.Duration) string
	pids []int
}

func localStore() lockStore {
	return lockStore{url: func(t *testing.T, _ time.Duration) string { return "bolt://" + filepath.Join(t.TempDir(), "locks.db") }}
}

// startRedis starts a primary with two replicas.
func startRedis(t *testing.T) (s lockStore) {
	start := func(args ...string) *redistest.Server {
		server := redistest.Start(t, append(args, "--appendfsync", "always", "--repl-diskless-sync-delay", "0")...)
		pid, err := strconv.Atoi(server.Client(t).InfoMap(t.Context(), "server").Item("Server", "process_id"))
		must(t, err)
		s.pids = append(s.pids, pid)
		return server
	}
	primary := start()
	host, port, _ := net.SplitHostPort(primary.Addr)
	for range 2 {
		start("--replicaof", host, port)
	}
	client := primary.Client(t)
	testkit.Eventually(t, "both replicas are online", func() bool {
		return strings.Count(client.Info(t.Context(), "replication").Val(), "state=online") == 2
	})
	s.url = func(t *testing.T, delay time.Duration) string { return "redis://" + delayed(t, primary.Addr, delay) }
	return s
}

// startPostgres starts a primary with default settings and a synchronous standby.
func startPostgres(t *testing.T) lockStore {
	primary := pgtest.Start(t, "fsync=on", "shared_buffers=128MB")
	return lockStore{
		url:  func(t *testing.T, delay time.Duration) string { return primary.URLAt(delayed(t, primary.Addr, delay)) },
		pids: []int{primary.PID(), primary.StartStandby(t).PID()},
	}
}
