package upgrade

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestLimits_ShareProjectAndCallerCounters(t *testing.T) {
	t.Parallel()
	eachStore(t, func(t *testing.T, store string) {
		const policy = "default: {caller_requests_per_day: 100}\nroutes: {/: {auth: optional}}"
		previous, current := startBoth(t, policy, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page")})

		t.Run("lock requests", func(t *testing.T) { bothWays(t, previous, current, checkSharedQuota) })
		t.Run("callers", func(t *testing.T) { bothWays(t, previous, current, checkSharedCallerQuota) })
	})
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

func TestLimits_ShareARateLimitStore(t *testing.T) {
	t.Parallel()
	const policy = `
default: {requests_per_minute: 5, routes: {/export: {requests_per_minute: 2}}}
routes: {/: {auth: required}, /export: {auth: required}}`

	// Each gateway keeps its locks in its own local file, so they can share counters only through the rate limit store.
	previous, current := startBoth(t, policy, harness.Settings{
		"GATEWAY_RATE_LIMIT_STORE": harness.StartRedis(t).URL(), "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"),
	})
	gateways := []*harness.Gateway{previous, current}
	for path, want := range map[string][]int{"/export": {200, 200, 429, 429}, "/page": {200, 200, 200, 200, 200, 429, 429}} {
		if got := roundRobinStatuses(t, gateways, path, len(want)); !slices.Equal(got, want) {
			t.Errorf("requests for %s, alternating between releases: got %v, want %v", path, got, want)
		}
	}
}

func TestLimits_ShareWindowsAndSmallQuotas(t *testing.T) {
	t.Parallel()
	const policy = `
default: {requests_per_day: 5, routes: {heavy: {requests_per_hour: 2}}}
routes: {/: {auth: required}, /export: {auth: required, limit_groups: heavy}}`
	previous, current := startBoth(t, policy, harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"),
	})

	gateways := []*harness.Gateway{previous, current}
	for path, want := range map[string][]int{"/export": {200, 200, 429, 429}, "/page": {200, 200, 200, 200, 200, 429, 429}} {
		if got := roundRobinStatuses(t, gateways, path, len(want)); !slices.Equal(got, want) {
			t.Errorf("requests for %s, alternating between releases: got %v, want %v", path, got, want)
		}
	}
}

func TestLimits_SharePermitsAndBuckets(t *testing.T) {
	t.Parallel()
	arrived, proceed := make(chan struct{}), make(chan struct{})
	api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow/first" {
			arrived <- struct{}{}
			<-proceed
		}
	}))
	t.Cleanup(api.Close)

	const policy = `
default: {routes: {/slow: {concurrent_requests: 1}, /chat: {credits_per_12h: 4}}}
routes: {/: {auth: deny}, /slow: {auth: required}, /chat: {auth: required, cost: 2}}`
	previous, current := startBoth(t, policy, harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_UPSTREAM": api.URL,
	})
	gateways := []*harness.Gateway{previous, current}

	want := []int{200, 200, 429, 429}
	if got := roundRobinStatuses(t, gateways, "/chat", len(want)); !slices.Equal(got, want) {
		t.Errorf("requests for /chat, alternating between releases: got %v, want %v", got, want)
	}

	for i, holder := range gateways {
		project := uuid.New()
		var first sync.WaitGroup
		first.Go(func() { holder.Client(t, project).Do(harness.Get("/slow/first")) })
		<-arrived

		if got := gateways[1-i].Client(t, project).Do(harness.Get("/slow/second")); got.Status != http.StatusTooManyRequests {
			t.Errorf("request while the other release holds the only permit: got %v, want 429", got)
		}
		proceed <- struct{}{}
		first.Wait()
	}
}

func TestLimits_ShareTheHoldersReserve(t *testing.T) {
	t.Parallel()
	const limit = 100
	policy := fmt.Sprintf("default: {locks_per_minute: %d, holder_reserve: %[1]d}", limit)
	previous, current := startBoth(t, policy, harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_STORE_TIMEOUT": "30s"})

	testkit.InOneMinute(t, func(t testing.TB) {
		project, owner := uuid.New(), uuid.New()
		clients := []*harness.Client{previous.Client(t, project), current.Client(t, project)}

		const locks = 20 // one lease gets only a share of the reserve
		for i := range locks {
			clients[0].Acquire(fmt.Sprint("report-", i), owner, 600).Granted(http.StatusCreated)
		}

		const renewals = 2*limit - locks // the rest of the limit, and the whole reserve
		for i := range renewals {
			if got := clients[i%2].Renew(fmt.Sprint("report-", i%locks), owner, 600); got.Status != http.StatusOK {
				t.Fatalf("renewal %d of %d, alternating between releases: got %v, want 200", i+1, renewals, got)
			}
		}
		for _, c := range clients {
			c.Renew("report-0", owner, 600).Want(http.StatusTooManyRequests, "lock_rate_limited")
		}
	})
}

func TestPreviousRelease_SharesTheCountersOfInheritedLimits(t *testing.T) {
	t.Parallel()
	const policy = `
default: {routes: {/minute: {requests_per_minute: 2}, /hour: {requests_per_hour: 2}, heavy: {requests_per_hour: 2}}}
routes:
  /minute: {auth: required}
  /hour: {auth: required}
  /group: {auth: required, limit_groups: heavy}
  /minute/a: {timeout: 5m}
  /hour/a: {timeout: 5m}
  /group/a: {timeout: 5m}
`
	previous, current := startBoth(t, policy, harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_STORE_TIMEOUT": "30s",
		"GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"),
	})

	gateways := []*harness.Gateway{previous, current}
	for _, path := range []string{"/minute/a", "/hour/a", "/group/a"} {
		want := []int{200, 200, 429, 429}
		if got := roundRobinStatuses(t, gateways, path, len(want)); !slices.Equal(got, want) {
			t.Errorf("requests for %s, alternating between releases: got %v, want %v", path, got, want)
		}
	}
}

// roundRobinStatuses sends requests for a new project to each gateway in turn, all in the same minute, and returns
// their statuses.
func roundRobinStatuses(t *testing.T, gateways []*harness.Gateway, path string, requests int) (statuses []int) {
	testkit.InOneMinute(t, func(testing.TB) {
		statuses = nil
		project := uuid.New()
		for i := range requests {
			statuses = append(statuses, gateways[i%len(gateways)].Client(t, project).Do(harness.Get(path)).Status)
		}
	})
	return statuses
}
