package e2e

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// These tests check that trouble with one project, record or server doesn't affect the others.

func TestLeaseLimit_StopsOnlyTheProjectThatReachesIt(t *testing.T) {
	t.Parallel()
	greedy, other, owner := uuid.New(), uuid.New(), uuid.New()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "projects:\n  "+greedy.String()+":\n    max_leases: 2\n"),
	})
	c := g.Client(t, greedy)
	c.Acquire("a", owner, 300).Granted(http.StatusCreated)
	c.Acquire("b", owner, 300).Granted(http.StatusCreated)
	c.Acquire("c", owner, 300).Want(http.StatusTooManyRequests, "lease_limit_reached")
	c.Read("c").Free()
	g.Client(t, other).Acquire("c", owner, 300).Granted(http.StatusCreated)

	free := []string{"locks", "free-all", "--project", greedy.String()}
	harness.Call(t, g.Settings, "", free...).WantError(t, "in use by another process")
	g.Stop()
	if r := harness.Call(t, g.Settings, "", free...); r.Code != 0 || !strings.Contains(r.Stdout, "freed 2 locks") {
		t.Errorf("locks free-all: got %+v, want 2 locks freed", r)
	}
	missing := harness.BoltURL(t)
	harness.Call(t, harness.Settings{
		"GATEWAY_JWT_SECRET": harness.NewSecret(),
		"GATEWAY_STORE":      missing,
	}, "", free...).WantError(t, "GATEWAY_STORE", strings.TrimPrefix(missing, "bolt://"))
	g.Run()
	g.Client(t, greedy).Acquire("c", owner, 300).Granted(http.StatusCreated)
	g.Client(t, other).Acquire("c", uuid.New(), 300).Want(http.StatusConflict, "lock_held")
}

func TestHolderReserve_KeepsLocksOfAnExhaustedProject(t *testing.T) {
	t.Parallel()
	project, owner := uuid.New(), uuid.New()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_STORE":       harness.StartRedis(t).URL(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fixture.LockQuota(project, 20)+"    holder_reserve: 20\n"),
	})
	c := g.Client(t, project)
	c.Acquire("key", owner, 300).Granted(http.StatusCreated)
	for range 100 { // a runaway worker; a new minute may begin meanwhile
		c.Do(harness.Read("key"))
		c.Do(harness.Renew("key", uuid.New(), 300))
	}
	c.Do(harness.Renew("key", owner, 300)).Granted(http.StatusOK)
	c.Do(harness.Release("key", owner)).Want(http.StatusNoContent, "")
}

func TestRedis_DamagedRecordAffectsItsProjectOnly(t *testing.T) {
	t.Parallel()
	redis, damaged, owner := harness.StartRedis(t), uuid.New(), uuid.New()
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": redis.URL()})
	bad, good := g.Client(t, damaged), g.Client(t, uuid.New())
	expires := time.Now().Add(time.Hour).UnixMilli()
	err := redis.Client(t).HSet(t.Context(), "{"+damaged.String()+"}:lease:key",
		"owner", owner.String(), "fence", 0, "expires", expires, "deadline", expires).Err()
	if err != nil {
		t.Fatal(err)
	}
	for range 10 {
		bad.Do(harness.Renew("key", owner, 300)).Want(http.StatusServiceUnavailable, "lock_service_unavailable")
		good.Acquire("key", owner, 300).Granted(http.StatusCreated)
	}
}

func TestCluster_FailedNodeAffectsItsProjectsOnly(t *testing.T) {
	t.Parallel()
	cluster := redistest.StartCluster(t, "--cluster-require-full-coverage", "no")
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": cluster.URL(), "GATEWAY_REDIS_MODE": "cluster", "GATEWAY_STORE_TIMEOUT": "5s"})
	slots := cluster.Nodes[0].Client(t)
	clients := make([]*harness.Client, len(cluster.Nodes)) // one for each node
	for found := 0; found < len(clients); {
		project := uuid.New()
		slot, err := slots.ClusterKeySlot(context.Background(), "{"+project.String()+"}").Result()
		if err != nil {
			t.Fatal(err)
		}
		if node := cluster.NodeOf(int(slot)); clients[node] == nil {
			clients[node] = g.Client(t, project)
			clients[node].Acquire("key", uuid.New(), 300).Granted(http.StatusCreated)
			found++
		}
	}
	for _, failure := range []func(){
		func() { cluster.Nodes[2].Signal(t, syscall.SIGSTOP) },
		func() { cluster.Nodes[2].Kill() },
	} {
		failure()
		for range 5 {
			clients[2].Do(harness.Read("key")).Want(http.StatusServiceUnavailable, "lock_service_unavailable")
			for _, c := range clients[:2] {
				for range 10 {
					c.Do(harness.Read("key")).Want(http.StatusOK, "")
				}
			}
		}
		g.WantAdmin("/readyz", http.StatusOK, "")
	}
}

func TestStoreFile_DamagedFileFailsStartup(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, nil)
	g.Client(t, uuid.New()).Acquire("key", uuid.New(), 300).Granted(http.StatusCreated)
	g.Stop()
	path := strings.TrimPrefix(g.Settings["GATEWAY_STORE"], "bolt://")
	if err := os.Truncate(path, int64(4*os.Getpagesize())); err != nil {
		t.Fatal(err)
	}
	harness.Call(t, g.Settings, "", "serve").WantError(t, "GATEWAY_STORE", filepath.Base(path), "damaged", "backup")
}
