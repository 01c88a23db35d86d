package upgrade

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
)

// TestPreviousRelease_SharesARateLimitStore covers what 0.11.0 added: the rate limit store, the strict audit log and route timeouts.
func TestPreviousRelease_SharesARateLimitStore(t *testing.T) {
	t.Parallel()
	const policy = `
default: {requests_per_minute: 5, routes: {/export: {requests_per_minute: 2}}}
routes: {/: {auth: required}, /export: {auth: required, timeout: 2m}}`
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_RATE_LIMIT_STORE": harness.StartRedis(t).URL(), "GATEWAY_AUDIT_STRICT": "true",
		"GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"), "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy),
	}

	// Each gateway keeps its locks in its own local file, so they can share counters only through the rate limit store.
	gateways := []*harness.Gateway{harness.StartPrevious(t, shared), harness.Start(t, shared)}
	for path, want := range map[string][]int{"/export": {200, 200, 429, 429}, "/page": {200, 200, 200, 200, 200, 429, 429}} {
		if got := roundRobinStatuses(t, gateways, path, len(want)); !slices.Equal(got, want) {
			t.Errorf("requests for %s, alternating between releases: got %v, want %v", path, got, want)
		}
	}

	// After a rollback, the previous release must be able to find a request in the current release's audit log.
	previous, current := gateways[0], gateways[1]
	id := current.Client(t, uuid.New()).Do(harness.Get("/page")).Header.Get(harness.RequestIDHeader)
	current.Kill()

	search := harness.CommandOf(t, previous.Program, nil, "audit", id, "--json", "--file", harness.WriteFile(t, "audit.jsonl", current.Stdout.String()))
	if printed, err := search.CombinedOutput(); err != nil || !strings.Contains(string(printed), `"path":"/page"`) {
		t.Errorf("%s: got error %v and output %q, want the event for /page", search, err, printed)
	}
}

// TestPreviousRelease_SharesWindowsAndSmallQuotas covers what 0.12.0 added: limits for any period, groups, and exact quotas.
func TestPreviousRelease_SharesWindowsAndSmallQuotas(t *testing.T) {
	t.Parallel()
	const policy = `
default: {requests_per_day: 5, routes: {heavy: {requests_per_hour: 2}}}
routes: {/: {auth: required}, /export: {auth: required, limit_groups: heavy}}`
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_STORE_TIMEOUT": "30s",
		"GATEWAY_UPSTREAM": fixture.StartStaticAPI(t, http.StatusOK, "a page"), "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy),
	}

	gateways := []*harness.Gateway{harness.StartPrevious(t, shared), harness.Start(t, shared)}
	for path, want := range map[string][]int{"/export": {200, 200, 429, 429}, "/page": {200, 200, 200, 200, 200, 429, 429}} {
		if got := roundRobinStatuses(t, gateways, path, len(want)); !slices.Equal(got, want) {
			t.Errorf("requests for %s, alternating between releases: got %v, want %v", path, got, want)
		}
	}
}

// TestPreviousRelease_SharesPermitsAndBuckets covers what 0.13.0 added: limits on concurrent requests, and token buckets.
func TestPreviousRelease_SharesPermitsAndBuckets(t *testing.T) {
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
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_STORE_TIMEOUT": "30s",
		"GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", policy),
	}
	gateways := []*harness.Gateway{harness.StartPrevious(t, shared), harness.Start(t, shared)}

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

// TestPreviousRelease_SharesARaisedReserve covers what 0.15.0 added: a holders' reserve that grows with locks_per_minute.
func TestPreviousRelease_SharesARaisedReserve(t *testing.T) {
	t.Parallel()
	const limit = 610 // just above the smallest default reserve
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET":    harness.NewSecret(),
		"GATEWAY_STORE":         harness.StartRedis(t).URL(),
		"GATEWAY_STORE_TIMEOUT": "30s",
		"GATEWAY_POLICY_FILE":   harness.WriteFile(t, "policy.yaml", fmt.Sprintf("default: {locks_per_minute: %d}", limit)),
	}
	previous, current := harness.StartPrevious(t, shared), harness.Start(t, shared)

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

// The previous release must enforce an hourly limit that the current release saved in the registry, and preserve it
// when updating the project.
func TestPreviousRelease_PreservesHourlyLimitInRegistry(t *testing.T) {
	t.Parallel()
	database := pgtest.Start(t).URL()
	f, shared := fixture.NewEmptyFleet(t, database, database)
	shared["GATEWAY_UPSTREAM"] = fixture.StartStaticAPI(t, http.StatusOK, "a page")
	previous, current := harness.StartPrevious(t, shared), harness.Start(t, shared)

	f.Gateways = [2]*harness.Gateway{current, previous}
	acme := f.SignUp("acme")
	f.Change(http.MethodPatch, fixture.RegistryPath(acme.Project), `{"requests_per_hour":5000}`)
	f.Gateways = [2]*harness.Gateway{previous, current}
	f.Change(http.MethodPatch, fixture.RegistryPath(acme.Project), `{"requests_per_minute":4000}`)

	const want = `"requests";q=4000;w=60, "requests-hour";q=5000;w=3600`
	for _, g := range f.Gateways {
		customer := g.ClientWith(t, acme.Key)
		if got := testkit.Await(want, func() string { return customer.Do(harness.Get("/orders")).Header.Get("RateLimit-Policy") }); got != want {
			t.Errorf("RateLimit-Policy is %s, want %s", got, want)
		}
	}
}
