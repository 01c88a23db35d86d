package bench

import (
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/audit/history"
	meter "github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/relay"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
)

// TestScale_QuotasWithARemoteRedis starts a gateway 80 ms from a Redis that holds today's usage for many
// customers. Every tenth customer has exhausted its quota. Each customer then sends one request, starting
// before the gateway has loaded all quotas.
func TestScale_QuotasWithARemoteRedis(t *testing.T) {
	testkit.Long(t)
	const quota = 1000
	customers := sized(500, 100_000)
	perSecond := sized(100, 1000)
	length := time.Duration(customers/perSecond) * time.Second
	isExhausted := func(customer int) bool { return customer%10 == 0 }
	testkit.AvoidMidnight(length + 2*harness.MaxWait)

	redis := harness.StartVolatileRedis(t)
	g := harness.New(t, harness.Settings{
		"GATEWAY_STORE":           "redis://" + relay.Distant(t, redis.Addr, 80*time.Millisecond),
		"GATEWAY_UPSTREAM":        "http://" + fixture.StartNginx(t, "location / { return 204; }", "").Address,
		"GATEWAY_AUDIT_FORWARDED": "errors", // measure usage alone
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fmt.Sprintf(`
default: {requests_per_day: %d, when_usage_unavailable: refuse, locks_per_minute: 100000}
routes: {/: {auth: required, cost: 1}}`, quota)),
	})

	var keys []string
	today := meter.Batch{Writer: rand.Text(), Hour: meter.Hour.At(time.Now()), Finest: meter.Day}
	for i := range customers {
		e := usagetest.Requests(uuid.New(), 1)
		if isExhausted(i) {
			e.Requests = quota
		}
		e.Credits = e.Requests
		today.Entries = append(today.Entries, e)
		keys = append(keys, "Bearer "+g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: e.Project, KeyID: "key"}))
	}
	storage := usageIn(t, redis.URL())
	usagetest.AddAll(t, storage, today)
	before := storedToday(t, storage)

	g.Run()
	c := newLoadClient(t, server{address: strings.TrimPrefix(g.URL, "http://")})

	// The customers can use up their address's connection share, and the gateway then closes that address's idle
	// connections. So the worker connects from another address.
	worker := g.Client(t, uuid.New()).From(net.IPv4(127, 0, 0, 2))

	var firstFailure sync.Once
	locks := timeWithLocks(t, worker, func() {
		steadily(perSecond, length, func(i int) {
			err := c.send(harness.Get("/").With(harness.AuthorizationHeader, keys[i]), harness.MaxWait)
			isRight := err == nil
			if isExhausted(i) {
				isRight = strings.Contains(fmt.Sprint(err), fmt.Sprint("status ", http.StatusTooManyRequests))
			}
			if !isRight {
				firstFailure.Do(func() {
					t.Errorf("customer %d: got error %v, want 429 for every tenth customer and no error otherwise", i, err)
				})
			}
		})
	})

	ended := time.Now()
	if got := testkit.Await(int64(customers), func() int64 { return storedToday(t, storage) - before }); got != int64(customers) {
		t.Errorf("usage has %d new requests, want all %d", got, customers)
	}
	t.Logf("%d customers: %s; usage was complete %v later; the gateway used %.0f MiB",
		customers, locks, time.Since(ended).Round(time.Second), peakMemory(t, g))
}

// TestScale_NewQuotasWithARemoteRedis gives many customers their first quota and then changes billing days, all under
// load. Three more customers send nothing. They used 90% of the quota today, yesterday and the day before respectively, so
// each step adds one alert.
func TestScale_NewQuotasWithARemoteRedis(t *testing.T) {
	testkit.Long(t)
	testkit.AvoidMidnight(sized(2*time.Minute, 10*time.Minute))
	daysAgo := func(days int) time.Time { return time.Now().UTC().AddDate(0, 0, -days) }

	const routes = "routes: {/: {auth: required}}\n"
	redis := harness.StartVolatileRedis(t)
	fleet, s := fixture.NewEmptyFleet(t, "redis://"+relay.Distant(t, redis.Addr, 80*time.Millisecond), harness.BoltURL(t))
	s["GATEWAY_AUDIT_FORWARDED"] = "errors" // measure usage alone
	s["GATEWAY_UPSTREAM"] = "http://" + fixture.StartNginx(t, "location / { return 204; }", "").Address
	s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", routes)
	g := harness.New(t, s)
	fleet.Gateways[0] = g

	var keys []string
	var entries []meter.Entry
	for range sized(500, 100_000) {
		e := usagetest.Requests(uuid.New(), 1)
		entries = append(entries, e)
		keys = append(keys, "Bearer "+g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: e.Project, KeyID: "key"}))
	}
	storage := usageIn(t, redis.URL())
	storeUsage(t, storage, time.Now(), entries...)
	quiet := []uuid.UUID{uuid.New(), uuid.New(), uuid.New()}
	for days, project := range quiet {
		storeUsage(t, storage, daysAgo(days), usagetest.Requests(project, 900))
	}

	g.Run()
	defer keepCalling(t, g, keys, sized(20, 200))()
	setDefault := func(billingDay int) {
		limits := fmt.Sprintf("default: {requests_per_month: 1000, billing_day: %d, when_usage_unavailable: refuse}", billingDay)
		harness.Rewrite(t, s["GATEWAY_POLICY_FILE"], routes+limits)
	}

	setDefault(daysAgo(0).Day())
	untilNearLimits(t, g, "a first quota", 1)
	setDefault(daysAgo(1).Day())
	untilNearLimits(t, g, "a billing day from the file", 2)
	fleet.Change(http.MethodPut, fixture.RegistryPath(quiet[2]), fmt.Sprintf(`{"name":"acme","billing_day":%d}`, daysAgo(2).Day()))
	untilNearLimits(t, g, "a billing day from the registry", 3)
}

// keepCalling sends requests as random customers until stop is called. All of them must succeed.
func keepCalling(t *testing.T, g *harness.Gateway, keys []string, perSecond int) (stop func()) {
	c := newLoadClient(t, server{address: strings.TrimPrefix(g.URL, "http://")})
	var isOver atomic.Bool
	var firstFailure sync.Once
	var calling sync.WaitGroup
	calling.Go(func() {
		for !isOver.Load() {
			steadily(perSecond, time.Second, func(int) {
				if err := c.send(anyCustomer(keys), harness.MaxWait); err != nil {
					firstFailure.Do(func() { t.Error(err) })
				}
			})
		}
	})

	return func() {
		isOver.Store(true)
		calling.Wait()
	}
}

// untilNearLimits waits until the metric behind the 80% alert lists want projects. It allows time for several scans.
func untilNearLimits(t *testing.T, g *harness.Gateway, after string, want int) {
	t.Helper()
	for began := time.Now(); ; time.Sleep(time.Second) {
		_, metrics := g.AdminGet("/metrics")
		got := strings.Count(metrics, "gateway_project_usage_ratio{")
		if got == want {
			t.Logf("after %s, the metric took %v", after, time.Since(began).Round(time.Second))
			return
		}
		if time.Since(began) > sized(harness.MaxWait, 4*harness.MaxWait) {
			t.Fatalf("after %s, %d projects are near their quota, want %d", after, got, want)
		}
	}
}

// storeUsage writes usage as a gateway does.
func storeUsage(t *testing.T, to meter.Storage, at time.Time, entries ...meter.Entry) {
	t.Helper()
	usagetest.AddAll(t, to, meter.Batch{Writer: rand.Text(), Hour: meter.Hour.At(at), Finest: meter.Day, Entries: entries, IsLogged: true})
}

func usageIn(t *testing.T, redisURL string) meter.Storage {
	t.Helper()
	opened, err := redisstore.Config{URL: redisURL}.OpenHistory(audit.Retention{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = opened.Close() })
	return history.UsageAndListsOf(opened).Usage
}

// storedToday returns the number of today's requests to the API, including the refused ones.
func storedToday(t *testing.T, s meter.Storage) int64 {
	t.Helper()
	periods, err := s.Periods(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	for _, p := range periods {
		if p.Period == meter.Day.At(time.Now()) {
			return p.Requests + p.Limited
		}
	}
	return 0
}
