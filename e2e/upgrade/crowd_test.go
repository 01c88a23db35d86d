package upgrade

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// TestPreviousRelease_SharesACrowdedQueue covers what 0.19.0 added: batches of polls that rewrite a queue only once.
func TestPreviousRelease_SharesACrowdedQueue(t *testing.T) {
	t.Parallel()
	for kind, store := range map[string]func(*testing.T) string{
		"redis":    func(t *testing.T) string { return harness.StartRedis(t).URL() },
		"postgres": func(t *testing.T) string { return pgtest.Start(t).URL() },
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			previous := harness.StartPrevious(t, harness.Settings{
				"GATEWAY_STORE":         store(t),
				"GATEWAY_STORE_TIMEOUT": "30s",
				"GATEWAY_POLICY_FILE":   harness.WriteFile(t, "policy.yaml", "default: {locks_per_minute: unlimited}"),
			})
			checkSharedCrowd(t, previous, harness.Start(t, previous.Settings))
		})
	}
}

// checkSharedCrowd sends a crowd of waiters to both gateways concurrently. Most then give up by sending a release to the
// other gateway, and must not get the lock. The rest must get it one at a time.
func checkSharedCrowd(t *testing.T, first, second *harness.Gateway) {
	const (
		crowd   = 140 // more than a full Redis batch of 64 at each gateway
		staying = 20
	)
	project, owner := uuid.New(), uuid.New()
	clients := []*harness.Client{first.Client(t, project), second.Client(t, project)}
	clients[0].Acquire("key", owner, 600).Granted(http.StatusCreated)

	var (
		waiters, releases sync.WaitGroup
		lastFence         atomic.Int64
	)
	tokens := make([]uuid.UUID, crowd)
	for i := range tokens {
		tokens[i] = uuid.New()
		own, other := clients[i%2], clients[(i+1)%2]
		waiters.Go(func() {
			r := own.Do(harness.Acquire("key", tokens[i], 600).With("Prefer", "wait=55"))
			if i >= staying {
				r.Want(http.StatusConflict, "lock_held")
				return
			}

			held := r.Granted(http.StatusCreated)
			if last := lastFence.Swap(held.Token); held.Token <= last {
				t.Errorf("waiter %d got fencing token %d, want one above the last holder's %d", i, held.Token, last)
			}
			other.Renew("key", tokens[i], 600).Granted(http.StatusOK) // fails if the lock has a second owner
			other.Release("key", tokens[i]).Want(http.StatusNoContent, "")
		})
	}
	for _, c := range clients {
		c.UntilWaiting("key", crowd)
	}

	for i := staying; i < crowd; i++ {
		releases.Go(func() { clients[(i+1)%2].Release("key", tokens[i]).Want(http.StatusConflict, "lock_ownership_lost") })
	}
	releases.Wait()
	for _, c := range clients {
		c.UntilWaiting("key", staying)
	}

	clients[1].Release("key", owner).Want(http.StatusNoContent, "")
	waiters.Wait()
	clients[0].Read("key").Free()
}
