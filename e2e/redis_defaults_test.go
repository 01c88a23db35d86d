package e2e

import (
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

func TestRedis_WithoutPersistenceGrantsOnlyLocalLocks(t *testing.T) {
	t.Parallel()
	redis := harness.StartVolatileRedis(t)
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": redis.URL()})
	c, owner := g.Client(t, uuid.New()), uuid.New()
	proxied := func(r harness.Request) harness.Request { return r.With("X-Forwarded-For", "198.51.100.1") }

	c.Acquire("local", owner, 300).Granted(http.StatusCreated)
	g.UntilAdmin(t, "/notices", "acquires from other machines get 503")

	c.Do(proxied(harness.Acquire("remote", owner, 300))).Want(http.StatusServiceUnavailable, "lock_service_unavailable").
		Mentions("appendonly", "GATEWAY_REDIS_REQUIRE_PERSISTENCE=false")
	g.UntilAdmin(t, "/notices", "redis_volatile")
	c.Do(proxied(harness.Renew("local", owner, 300))).Granted(http.StatusOK)
	g.WantAdmin("/readyz", http.StatusOK, "")

	accepting := harness.Start(t, harness.Settings{"GATEWAY_STORE": redis.URL(), "GATEWAY_REDIS_REQUIRE_PERSISTENCE": "false"})
	accepting.Client(t, uuid.New()).Do(proxied(harness.Acquire("remote", owner, 300))).Granted(http.StatusCreated)

	if err := redis.Client(t).ConfigSet(t.Context(), "appendonly", "yes").Err(); err != nil {
		t.Fatal(err)
	}
	c.Do(proxied(harness.Acquire("remote", owner, 300))).Granted(http.StatusCreated)
}

func TestRedis_SilentReplicasStopLocksUnlessConfirmationIsOff(t *testing.T) {
	t.Parallel()
	primary := redistest.Start(t, "--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "1")
	addReplica := func() *redistest.Server {
		return redistest.Start(t, "--replicaof", strings.Replace(primary.Addr, ":", " ", 1))
	}
	first := addReplica()
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": primary.URL()})
	g.UntilAdmin(t, "/notices", "a second replica prevents that")

	second := addReplica()
	testkit.Eventually(t, "the warning clears", func() bool {
		_, notices := g.AdminGet("/notices")
		return !strings.Contains(notices, "replica")
	})

	first.Signal(t, syscall.SIGSTOP)
	second.Signal(t, syscall.SIGSTOP)
	g.UntilAdmin(t, "/notices", "redis-cli DEL")
	g.WantAdmin("/readyz", http.StatusServiceUnavailable, "")

	off := harness.Start(t, harness.Settings{"GATEWAY_STORE": primary.URL(), "GATEWAY_REDIS_MIN_REPLICAS": "0"})
	off.Client(t, uuid.New()).UntilDecided(harness.Acquire("key", uuid.New(), 60)).Granted(http.StatusCreated)

	first.Signal(t, syscall.SIGCONT)
	g.Client(t, uuid.New()).UntilDecided(harness.Acquire("key", uuid.New(), 60)).Granted(http.StatusCreated)
}
