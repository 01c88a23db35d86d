package lockbench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"
	"go.etcd.io/etcd/api/v3/version"
	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// startEtcd builds the version in go.mod, and starts three nodes.
func startEtcd(t *testing.T) contender {
	build := exec.CommandContext(t.Context(), "go", "tool", "-n", "go.etcd.io/etcd/server/v3")
	build.Stderr = os.Stderr
	program, err := build.Output()
	must(t, err)
	var addrs, peers, cluster []string
	for i := range 3 {
		addrs, peers = append(addrs, redistest.FreeAddr(t)), append(peers, "http://"+redistest.FreeAddr(t))
		cluster = append(cluster, fmt.Sprintf("%d=%s", i, peers[i]))
	}
	var pids []int
	for i, addr := range addrs {
		pids = append(pids, launch(t, exec.CommandContext(t.Context(), strings.TrimSpace(string(program)), //nolint:gosec // built above
			"--name", strconv.Itoa(i), "--data-dir", t.TempDir(), "--log-level", "error", "--initial-cluster", strings.Join(cluster, ","),
			"--listen-client-urls", "http://"+addr, "--advertise-client-urls", "http://"+addr,
			"--listen-peer-urls", peers[i], "--initial-advertise-peer-urls", peers[i])))
	}
	return contender{"etcd " + version.Version, func(t *testing.T, l layout) service {
		client := connectEtcd(t, delayed(t, leaderOf(t, addrs), l.delay))
		return service{try: etcdTransactions(t, client), wait: etcdMutexes(t, client), stores: pids}
	}}
}

func connectEtcd(t *testing.T, addrs ...string) *etcd.Client {
	client, err := etcd.New(etcd.Config{Endpoints: addrs})
	must(t, err)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

func leaderOf(t *testing.T, addrs []string) (leader string) {
	client := connectEtcd(t, addrs...)
	testkit.Eventually(t, "etcd has a leader", func() bool {
		for _, addr := range addrs {
			if status, err := client.Status(t.Context(), addr); err == nil && status.Leader == status.Header.MemberId {
				leader = addr
			}
		}
		return leader != ""
	})
	return leader
}

// etcdTransactions is etcd's best case: one request to lock and one to unlock, because all locks share a lease.
func etcdTransactions(t *testing.T, client *etcd.Client) lockFunc {
	lease, err := client.Grant(t.Context(), 3600)
	must(t, err)
	change := func(condition etcd.Cmp, op etcd.Op) error {
		response, err := client.Txn(context.Background()).If(condition).Then(op).Commit()
		if err == nil && !response.Succeeded {
			return errors.New("the lock has another owner")
		}
		return err
	}
	return func(_ int, key string) (func() error, error) {
		token := uuid.NewString()
		unlock := func() error { return change(etcd.Compare(etcd.Value(key), "=", token), etcd.OpDelete(key)) }
		return unlock, change(etcd.Compare(etcd.CreateRevision(key), "=", 0), etcd.OpPut(key, token, etcd.WithLease(lease.ID)))
	}
}

// etcdMutexes waits with etcd's own mutex. Each client keeps its session.
func etcdMutexes(t *testing.T, client *etcd.Client) lockFunc {
	var sessions []*concurrency.Session
	for range clients {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(3600))
		must(t, err)
		sessions = append(sessions, session)
	}
	return func(client int, key string) (func() error, error) {
		mutex := concurrency.NewMutex(sessions[client], key)
		return func() error { return mutex.Unlock(t.Context()) }, mutex.Lock(t.Context())
	}
}
