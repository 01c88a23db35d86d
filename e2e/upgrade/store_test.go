package upgrade

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// TestPreviousRelease_SharesAStore runs both versions on one store, as during a rolling upgrade and its rollback.
func TestPreviousRelease_SharesAStore(t *testing.T) {
	t.Parallel()
	for kind, store := range map[string]func(*testing.T) string{
		"redis":    func(t *testing.T) string { return harness.StartRedis(t).URL() },
		"postgres": func(t *testing.T) string { return pgtest.Start(t).URL() },
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			limited := uuid.New()
			issuer, userToken := issuerWithPEM(t)
			limits := "default: {caller_requests_per_day: 100}\nprojects: {" + limited.String() + ": {max_leases: 1}}"
			shared := harness.Settings{
				"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": store(t), "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"),
				"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", limits+sharedRoutes+issuer), "GATEWAY_SEND_TIMEOUT": "2m",
			}
			project, owner := uuid.New(), uuid.New()
			previous := harness.StartPrevious(t, shared)
			held := previous.Client(t, project).Acquire("upgrade", owner, 600).Granted(http.StatusCreated)
			current := harness.Start(t, shared)
			current.Client(t, project).Read("upgrade").Shows(held)

			for name, pair := range map[string][2]*harness.Gateway{"previous first": {previous, current}, "current first": {current, previous}} {
				t.Run(name, func(t *testing.T) {
					checkSharedLease(t, pair[0], pair[1])
					checkLockHandover(t, pair[0], pair[1])
					checkSharedQueue(t, pair[0], pair[1])
					checkSharedQuota(t, pair[0], pair[1])
					checkSharedCallerQuota(t, pair[0], pair[1])
					checkSharedHistory(t, pair[0], pair[1])
					checkSharedRoutes(t, userToken, pair[0], pair[1])
				})
			}
			checkSharedRefusals(t, limited, previous, current)
			raceForLocks(t, previous, current)
			checkSharedUsage(t, previous, current)
			checkSharedJobs(t, previous, current)
			checkGatewayList(t, previous, current)

			held = current.Client(t, project).Renew("upgrade", owner, 900).Granted(http.StatusOK)
			current.Stop()
			previous.Kill()
			previous.Run() // must start even if the current release migrated the store
			previous.Client(t, project).Read("upgrade").Shows(held)
		})
	}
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

	fenced := harness.Get("/page").With("X-Volcano-Fence", fmt.Sprint("report=", held.Token))
	if r := b.Do(fenced); r.Status != http.StatusOK {
		t.Errorf("fenced request while the lock is held: got %v, want 200", r)
	}
	b.Release("report", owner).Want(http.StatusNoContent, "")
	a.Read("report").Free()
	a.Do(fenced).Want(http.StatusPreconditionFailed, "lease_ended")
	a.Do(renewalByPost).Want(http.StatusConflict, "lock_ownership_lost")
}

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

func checkSharedQuota(t *testing.T, first, second *harness.Gateway) {
	project := uuid.New()
	a, b := first.Client(t, project), second.Client(t, project)
	for range 2 { // a new minute may begin during one attempt
		if a.Read("key").Quota().Remaining-1 == b.Read("key").Quota().Remaining {
			return
		}
	}
	t.Error("the gateways don't count requests against the same quota")
}

// checkSharedCallerQuota checks that both gateways use the same daily counter for a visitor, and likewise for a user.
func checkSharedCallerQuota(t *testing.T, first, second *harness.Gateway) {
	for caller, grant := range map[string]auth.Grant{
		"a visitor": {Kind: auth.Anon, Project: uuid.New()},
		"a user":    {Kind: auth.AuthUser, Project: uuid.New(), UserID: "user-1", ExpiresAt: time.Now().Add(time.Hour)},
	} {
		key := first.Mint(t, grant)
		before := first.ClientWith(t, key).Do(harness.Get("/page")).Quota()
		after := second.ClientWith(t, key).Do(harness.Get("/page")).Quota()

		isSameDay := after.Reset == before.Reset
		if isSameDay && after.Remaining != before.Remaining-1 {
			t.Errorf("%s: %d requests were left at the first gateway, and then %d at the second; want one less", caller, before.Remaining, after.Remaining)
		}
	}
}

func checkSharedHistory(t *testing.T, first, second *harness.Gateway) {
	id := first.Client(t, uuid.New()).Acquire("recorded", uuid.New(), 600).Header.Get(harness.RequestIDHeader)
	testkit.Eventually(t, "the other gateway finds the event", func() bool {
		_, events := second.AdminGet("/audit?request_id=" + id)
		return strings.Contains(events, `"lock_key":"recorded"`)
	})
}

// checkSharedRefusals checks that each gateway can show which limit refused a request on the other.
// The project must be limited to one lease.
func checkSharedRefusals(t *testing.T, project uuid.UUID, first, second *harness.Gateway) {
	first.Client(t, project).Acquire("only", uuid.New(), 600).Granted(http.StatusCreated)
	for refusing, queried := range map[*harness.Gateway]*harness.Gateway{first: second, second: first} {
		id := refusing.Client(t, project).Acquire("another", uuid.New(), 600).Header.Get(harness.RequestIDHeader)
		queried.UntilAdmin(t, "/audit?request_id="+id, `"limit":"max_leases"`)
	}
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
