package upgrade

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestLocks_AreShared(t *testing.T) {
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		previous, current := startBoth(t, "default: {locks_per_minute: unlimited}", harness.Settings{
			"GATEWAY_STORE": store, "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"),
		})

		t.Run("lease", func(t *testing.T) { bothWays(t, previous, current, checkSharedLease) })
		t.Run("handover", func(t *testing.T) { bothWays(t, previous, current, checkLockHandover) })
		t.Run("queue", func(t *testing.T) { bothWays(t, previous, current, checkSharedQueue) })
		t.Run("crowd", func(t *testing.T) { checkSharedCrowd(t, previous, current) })
		t.Run("race", func(t *testing.T) { raceForLocks(t, previous, current) })

		project := uuid.New()
		held := current.Client(t, project).Acquire("upgrade", uuid.New(), 600).Granted(http.StatusCreated)
		current.Stop()
		previous.Kill()
		previous.Run() // must start even if the current release migrated the store
		previous.Client(t, project).Read("upgrade").Shows(held)
	})
}

func checkSharedLease(t *testing.T, first, second *harness.Gateway) {
	project, owner := uuid.New(), uuid.New()
	a, b := first.Client(t, project), second.Client(t, project)
	held := a.Do(harness.Acquire("report", owner, 600).With(harness.HolderHeader, "cron-3 pid 4711")).Granted(http.StatusCreated)
	b.Read("report").Shows(held)
	b.Acquire("report", uuid.New(), 600).Want(http.StatusConflict, "lock_held")
	var list struct{ Locks []harness.HeldLock }
	b.Do(harness.Get("/locks")).Want(http.StatusOK, "").Parse(&list)
	if len(list.Locks) != 1 || list.Locks[0].Holder != "cron-3 pid 4711" {
		t.Errorf("listed %+v, want the lock and its holder", list.Locks)
	}

	renewed := b.Renew("report", owner, 900).Granted(http.StatusOK)
	if renewed.Token != held.Token {
		t.Errorf("the renewal changed the fencing token from %d to %d", held.Token, renewed.Token)
	}
	a.Read("report").Shows(renewed)

	renewalByPost := harness.Acquire("report", owner, 1200).With("X-HTTP-Method-Override", http.MethodPatch)
	renewed = a.Do(renewalByPost).Granted(http.StatusOK)
	b.Read("report").Shows(renewed)

	fenced := harness.Get("/page").With(fenceHeader, fmt.Sprint("report=", held.Token))
	if r := b.Do(fenced); r.Status != http.StatusOK {
		t.Errorf("fenced request while the lock is held: got %v, want 200", r)
	}
	b.Release("report", owner).Want(http.StatusNoContent, "")
	a.Read("report").Free()
	a.Do(fenced).Want(http.StatusPreconditionFailed, "lease_ended")
	a.Do(renewalByPost).Want(http.StatusConflict, "lock_ownership_lost")
}

// raceForLocks requests the same locks from all gateways concurrently and checks that each is granted only once.
func raceForLocks(t *testing.T, gateways ...*harness.Gateway) {
	project := uuid.New()
	var clients []*harness.Client
	for _, g := range slices.Repeat(gateways, 2) {
		clients = append(clients, g.Client(t, project))
	}
	for key := range 20 {
		statuses := make([]int, len(clients))
		var racers sync.WaitGroup
		for i, c := range clients {
			racers.Go(func() {
				r, _ := c.Send(harness.Acquire(fmt.Sprint("race-", key), uuid.New(), 600)) // on error, the status is 0
				statuses[i] = r.Status
			})
		}
		racers.Wait()
		slices.Sort(statuses)
		if statuses[0] != http.StatusCreated || statuses[1] != http.StatusConflict || statuses[len(statuses)-1] != http.StatusConflict {
			t.Errorf("concurrent acquires: got statuses %v, want one 201 and the rest 409", statuses)
		}
	}
}
