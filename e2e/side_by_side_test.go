package e2e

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
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// TestPreviousRelease_SharesAStore runs both versions on one store, as during a rolling upgrade and its rollback.
func TestPreviousRelease_SharesAStore(t *testing.T) {
	t.Parallel()
	for kind, store := range map[string]func(*testing.T) string{
		"redis":    func(t *testing.T) string { return startRedis(t).URL() },
		"postgres": func(t *testing.T) string { return pgtest.Start(t).URL() },
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			limited := uuid.New()
			issuer, userToken := issuerWithPEM(t)
			limits := "default: {caller_requests_per_day: 100}\nprojects: {" + limited.String() + ": {max_leases: 1}}"
			shared := settings{
				"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": store(t), "GATEWAY_UPSTREAM": publish(t, http.StatusOK, "a page"),
				"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", limits+sharedRoutes+issuer),
			}
			project, owner := uuid.New(), uuid.New()
			previous := startPrevious(t, shared)
			held := previous.client(t, project).acquire("upgrade", owner, 600).granted(http.StatusCreated)
			current := start(t, shared)
			current.client(t, project).read("upgrade").shows(held)

			for name, pair := range map[string][2]*gateway{"previous first": {previous, current}, "current first": {current, previous}} {
				t.Run(name, func(t *testing.T) {
					shareALease(t, pair[0], pair[1])
					handOverALock(t, pair[0], pair[1])
					shareALine(t, pair[0], pair[1])
					shareAQuota(t, pair[0], pair[1])
					shareACallersDay(t, pair[0], pair[1])
					shareTheHistory(t, pair[0], pair[1])
					shareRoutes(t, userToken, pair[0], pair[1])
				})
			}
			shareRefusals(t, limited, previous, current)
			raceForLocks(t, previous, current)
			shareUsage(t, previous, current)
			shareTheJobs(t, previous, current)
			listEachOther(t, previous, current)

			held = current.client(t, project).renew("upgrade", owner, 900).granted(http.StatusOK)
			current.stop()
			previous.kill()
			previous.run() // it has to accept whatever the current one has migrated
			previous.client(t, project).read("upgrade").shows(held)
		})
	}
}

func shareALease(t *testing.T, first, second *gateway) {
	project, owner := uuid.New(), uuid.New()
	a, b := first.client(t, project), second.client(t, project)
	held := a.do(acquire("report", owner, 600).with(holderHeader, "cron-3 pid 4711")).granted(http.StatusCreated)
	b.read("report").shows(held)
	b.acquire("report", uuid.New(), 600).want(http.StatusConflict, "lock_held")
	var list struct{ Locks []state }
	b.do(get("/locks")).want(http.StatusOK, "").parse(&list)
	if len(list.Locks) != 1 || list.Locks[0].Holder != "cron-3 pid 4711" {
		t.Errorf("listed %+v, want the lock and its holder", list.Locks)
	}

	renewed := b.renew("report", owner, 900).granted(http.StatusOK)
	if renewed.Token != held.Token {
		t.Errorf("the fencing token has changed from %d to %d", held.Token, renewed.Token)
	}
	a.read("report").shows(renewed)

	fenced := get("/page").with("X-Volcano-Fence", fmt.Sprint("report=", held.Token))
	if r := b.do(fenced); r.status != http.StatusOK {
		t.Errorf("a fenced request: %v", r)
	}
	b.release("report", owner).want(http.StatusNoContent, "")
	a.read("report").free()
	a.do(fenced).want(http.StatusPreconditionFailed, "lease_ended")
}

// handOverALock releases a lock at the first gateway while a request waits for it at the second.
func handOverALock(t *testing.T, first, second *gateway) {
	project, owner := uuid.New(), uuid.New()
	holder, waiter := first.client(t, project), second.client(t, project)
	held := holder.acquire("report", owner, 600).granted(http.StatusCreated)
	waited := make(chan response, 1)
	go func() {
		r, _ := waiter.send(acquire("report", uuid.New(), 600).with("Prefer", "wait=55")) // an error leaves no status
		waited <- r
	}()
	testkit.Eventually(t, "the request is waiting", func() bool {
		_, metrics := second.adminGet("/metrics")
		return strings.Contains(metrics, "\ngateway_waiting_requests 1\n")
	})
	holder.release("report", owner).want(http.StatusNoContent, "")
	if next := (<-waited).granted(http.StatusCreated); next.Token <= held.Token {
		t.Errorf("the fencing token %d follows %d", next.Token, held.Token)
	}
}

func shareAQuota(t *testing.T, first, second *gateway) {
	project := uuid.New()
	a, b := first.client(t, project), second.client(t, project)
	for range 2 { // a new minute may begin during one attempt
		if a.read("key").quota().remaining-1 == b.read("key").quota().remaining {
			return
		}
	}
	t.Error("the gateways don't count against one quota")
}

// shareACallersDay checks that both gateways count a visitor, and a user, under the same name.
func shareACallersDay(t *testing.T, first, second *gateway) {
	for caller, grant := range map[string]auth.Grant{
		"a visitor": {Kind: auth.Anon, Project: uuid.New()},
		"a user":    {Kind: auth.AuthUser, Project: uuid.New(), UserID: "user-1", ExpiresAt: time.Now().Add(time.Hour)},
	} {
		key := first.mint(t, grant)
		before := first.clientWith(t, key).do(get("/page")).quota()
		after := second.clientWith(t, key).do(get("/page")).quota()

		isSameDay := after.reset == before.reset
		if isSameDay && after.remaining != before.remaining-1 {
			t.Errorf("%s: %d requests were left at the first gateway, and then %d at the second; want one less", caller, before.remaining, after.remaining)
		}
	}
}

func shareTheHistory(t *testing.T, first, second *gateway) {
	id := first.client(t, uuid.New()).acquire("recorded", uuid.New(), 600).header.Get(requestIDHeader)
	testkit.Eventually(t, "the other gateway finds the event", func() bool {
		_, events := second.adminGet("/audit?request_id=" + id)
		return strings.Contains(events, `"lock_key":"recorded"`)
	})
}

// shareRefusals checks that each gateway shows which limit has refused a request at the other. The project may hold one lock.
func shareRefusals(t *testing.T, project uuid.UUID, first, second *gateway) {
	first.client(t, project).acquire("only", uuid.New(), 600).granted(http.StatusCreated)
	for refusing, asked := range map[*gateway]*gateway{first: second, second: first} {
		id := refusing.client(t, project).acquire("another", uuid.New(), 600).header.Get(requestIDHeader)
		asked.untilAdmin(t, "/audit?request_id="+id, `"limit":"max_leases"`)
	}
}

// raceForLocks asks all gateways for the same locks at the same time.
func raceForLocks(t *testing.T, gateways ...*gateway) {
	project := uuid.New()
	var clients []*client
	for _, g := range slices.Repeat(gateways, 2) {
		clients = append(clients, g.client(t, project))
	}
	for key := range 20 {
		statuses := make([]int, len(clients))
		var racers sync.WaitGroup
		for i, c := range clients {
			racers.Go(func() {
				r, _ := c.send(acquire(fmt.Sprint("race-", key), uuid.New(), 600)) // an error leaves no status
				statuses[i] = r.status
			})
		}
		racers.Wait()
		slices.Sort(statuses)
		if statuses[0] != http.StatusCreated || statuses[1] != http.StatusConflict || statuses[len(statuses)-1] != http.StatusConflict {
			t.Errorf("statuses %v, want one 201 and otherwise 409", statuses)
		}
	}
}
