package upgrade

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// checkLockHandover releases a lock at the first gateway while a request waits for it at the second.
func checkLockHandover(t *testing.T, first, second *harness.Gateway) {
	project, owner := uuid.New(), uuid.New()
	holder, waiter := first.Client(t, project), second.Client(t, project)
	held := holder.Acquire("report", owner, 600).Granted(http.StatusCreated)
	waited := make(chan harness.Response, 1)
	go func() {
		r, _ := waiter.Send(harness.Acquire("report", uuid.New(), 600).With("Prefer", "wait=55")) // on error, the status is 0
		waited <- r
	}()
	testkit.Eventually(t, "the request is waiting", func() bool {
		_, metrics := second.AdminGet("/metrics")
		return strings.Contains(metrics, "\ngateway_waiting_requests 1\n")
	})
	holder.Release("report", owner).Want(http.StatusNoContent, "")
	if next := (<-waited).Granted(http.StatusCreated); next.Token <= held.Token {
		t.Errorf("the waiter got fencing token %d, want one above %d", next.Token, held.Token)
	}
}

// checkSharedQueue queues waiters on alternating gateways and checks that they get the lock in arrival order.
func checkSharedQueue(t *testing.T, first, second *harness.Gateway) {
	const waiters = 4
	project, owner := uuid.New(), uuid.New()
	clients := []*harness.Client{first.Client(t, project), second.Client(t, project)}
	clients[0].Acquire("key", owner, 600).Granted(http.StatusCreated)

	var all sync.WaitGroup
	tokens := make([]int64, waiters)
	for i := range waiters {
		c := clients[i%2]
		all.Go(func() {
			waiter := uuid.New()
			tokens[i] = c.Do(harness.Acquire("key", waiter, 600).With("Prefer", "wait=55")).Granted(http.StatusCreated).Token
			c.Release("key", waiter).Want(http.StatusNoContent, "")
		})
		clients[0].UntilWaiting("key", i+1)
	}

	clients[0].Release("key", owner).Want(http.StatusNoContent, "")
	all.Wait()
	if !slices.IsSorted(tokens) {
		t.Errorf("the waiters got fencing tokens %v, want them in increasing order", tokens)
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
