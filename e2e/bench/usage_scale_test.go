package bench

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/admin/usageapi"
	"github.com/project-locks/gateway/internal/audit/history"
	meter "github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/quota/usage/usagetest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
	"github.com/project-locks/gateway/lockcore/store/pgstore"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
)

// TestScale_UsageOfManyCallers uses a Redis that hides its 30 MB memory limit and would evict leases if
// usage data exceeded it.
func TestScale_UsageOfManyCallers(t *testing.T) {
	testkit.Long(t)
	const projects, regularShare = 200, 25
	callers := sized[int64](120_000, 1_000_000) // each gateway gets more than the 50,000 that it keeps in memory
	redis := redistest.Start(t, "--maxmemory", "30mb", "--maxmemory-policy", "volatile-lru", "--appendonly", "no")
	s := harness.Settings{
		"GATEWAY_STORE": "redis://" + relay.HideLimit(t, redis.Addr), "GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_PROXY_AUTH": "optional",
		"GATEWAY_AUDIT_FORWARDED": "errors", // measure usage alone
		"GATEWAY_UPSTREAM":        "http://" + fixture.StartNginx(t, "location / { return 204; }", "").Address, "GATEWAY_TRUSTED_PROXIES": "127.0.0.1",
		"GATEWAY_REDIS_REQUIRE_PERSISTENCE": "false",
	}
	gateways := []*harness.Gateway{harness.Start(t, s), harness.Start(t, s)}
	var keys []string
	leases := map[uuid.UUID]uuid.UUID{}
	for range projects {
		project := uuid.New()
		keys = append(keys, gateways[0].Mint(t, auth.Grant{Kind: auth.Anon, Project: project}))
		leases[project] = uuid.New()
		gateways[0].Client(t, project).Acquire("job", leases[project], 3600).Granted(http.StatusCreated)
	}

	deadline, hasDeadline := t.Deadline()
	hasTime := func() bool { return !hasDeadline || time.Until(deadline) > 30*time.Second } // leave time to check and log the results
	var next, sent atomic.Int64
	var senders sync.WaitGroup
	for i := range 32 {
		senders.Go(func() {
			client := fasthttp.HostClient{Addr: strings.TrimPrefix(gateways[i%2].URL, "http://")}
			for n := next.Add(1); n <= callers && hasTime(); n = next.Add(1) {
				key := keys[n%projects]
				visitAs(t, &client, key, netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)}).String()) //nolint:gosec // truncation is intended
				sent.Add(1)
				if n/projects%regularShare == 0 {
					sent.Add(1)
					visitAs(t, &client, key, "192.0.2.1")
				}
			}
		})
	}
	senders.Wait()
	fixture.UntilUsageHas(t, gateways[0], sent.Load()+projects) // including the acquires

	if total := fixture.UsageTotal(t, gateways[0], "--since", "2d", "--by", "day"); total.Requests != sent.Load() || next.Load() < callers {
		t.Errorf("usage: got %d requests from about %d callers, want %d from at least %d", total.Requests, next.Load(), sent.Load(), callers)
	}
	for project, owner := range leases {
		gateways[1].Client(t, project).Renew("job", owner, 3600).Granted(http.StatusOK)
	}
	regulars := slices.DeleteFunc(fixture.UsageRows(t, gateways[0], "--by", "caller"), func(r usageapi.Row) bool { return r.Caller != "192.0.2.1" })
	if len(regulars) != projects {
		t.Fatalf("%d of the %d regular callers were found", len(regulars), projects)
	}
	info := redis.Client(t).InfoMap(t.Context())
	if evicted := info.Item("Stats", "evicted_keys"); evicted != "0" {
		t.Errorf("Redis evicted %s keys, want none", evicted)
	}
	t.Logf("Redis used at most %s, the gateways %.0f and %.0f MiB; a regular caller has %d of its %d requests",
		info.Item("Memory", "used_memory_peak_human"), peakMemory(t, gateways[0]), peakMemory(t, gateways[1]),
		regulars[0].Requests, callers/projects/regularShare)
}

func visitAs(t *testing.T, client *fasthttp.HostClient, key, address string) {
	request, response := fasthttp.AcquireRequest(), fasthttp.AcquireResponse()
	defer fasthttp.ReleaseRequest(request)
	defer fasthttp.ReleaseResponse(response)
	request.SetRequestURI("http://api/")
	request.Header.Set(harness.AuthorizationHeader, "Bearer "+key)
	request.Header.Set("X-Forwarded-For", address)
	if err := client.Do(request, response); err != nil || response.StatusCode() != http.StatusNoContent {
		t.Errorf("visitor's request: got status %d (error: %v), want 204", response.StatusCode(), err)
	}
}

// TestScale_MonthOfManyProjects prints how long it takes to read a month of usage, and the lock latency meanwhile.
func TestScale_MonthOfManyProjects(t *testing.T) {
	testkit.Long(t)
	for name, open := range map[string]func(*testing.T) (string, audit.Keeper){
		"redis": func(t *testing.T) (string, audit.Keeper) {
			url := harness.StartVolatileRedis(t).URL()
			return url, redisstore.Config{URL: url}
		},
		"postgres": func(t *testing.T) (string, audit.Keeper) {
			url := pgtest.Start(t, "shared_buffers=128MB").URL() // PostgreSQL's default
			return url, pgstore.Config{URL: url}
		},
	} {
		for _, projects := range sized([]int{1000}, []int{1000, 10_000}) {
			t.Run(fmt.Sprint(name, "/", projects), func(t *testing.T) {
				url, keeper := open(t)
				locker := uuid.New()
				g := harness.Start(t, harness.Settings{"GATEWAY_STORE": url, "GATEWAY_POLICY_FILE": fixture.Unlimited(t, locker)})
				month := meter.Month.At(meter.Month.At(time.Now()).Start().Add(-time.Hour))
				query := "/usage?since=" + month.Start().Format(time.DateOnly) + "&until=" + month.End().Format(time.DateOnly)
				for _, step := range []struct {
					name string
					do   func()
				}{
					{"idle", func() { time.Sleep(time.Second) }},
					{"writing", func() { fillDays(t, keeper, month.Start(), month.End(), projects) }},
					{"reading by project", func() { wantRows(t, g, query, projects) }},
					{"reading by day", func() { wantRows(t, g, query+"&by=day", projects*month.End().Add(-time.Hour).Day()) }},
				} {
					t.Logf("%-18s %s", step.name, timeWithLocks(t, g.Client(t, locker), step.do))
				}
			})
		}
	}
}

// TestCompareBackup prints how long `gateway store copy` takes for a full retention period of daily usage.
func TestCompareBackup(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	url := harness.StartVolatileRedis(t).URL()
	fillDays(t, redisstore.Config{URL: url}, time.Now().AddDate(0, 0, -399), time.Now(), 1000)

	began := time.Now()
	if r := harness.Call(t, nil, "", "store", "copy", url, harness.BoltURL(t)); r.Code != 0 {
		t.Fatalf("store copy returned %+v, want exit code 0", r)
	}
	printRow("400 days of 1,000 projects, from Redis to a file", time.Since(began).Round(time.Second))
}

func fillDays(t *testing.T, keeper audit.Keeper, since, until time.Time, projects int) {
	opened, err := keeper.OpenHistory(audit.Retention{})
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close() //nolint:errcheck // all writes were confirmed
	var entries []meter.Entry
	for i := range projects {
		entries = append(entries, usagetest.Requests(uuid.New(), int64(1000+i)))
	}
	for day := since; day.Before(until); day = day.AddDate(0, 0, 1) {
		for part := range slices.Chunk(entries, 1000) {
			usagetest.AddAll(t, history.UsageAndListsOf(opened).Usage, meter.Batch{Writer: rand.Text(), Hour: meter.Hour.At(day), Finest: meter.Day, Entries: part})
		}
	}
}

func wantRows(t *testing.T, g *harness.Gateway, query string, rows int) {
	if status, body := g.AdminGet(query); status != http.StatusOK || strings.Count(body, "project_id") != rows {
		t.Errorf("usage query: got status %d and %d rows, want 200 and %d rows: %.200s", status, strings.Count(body, "project_id"), rows, body)
	}
}

// timeWithLocks returns a summary of how long do takes and of the lock latency while it runs.
func timeWithLocks(t *testing.T, c *harness.Client, do func()) string {
	var (
		done    atomic.Bool
		locking sync.WaitGroup
		times   []time.Duration
	)
	locking.Go(func() {
		for ; !done.Load() || len(times) == 0; time.Sleep(5 * time.Millisecond) {
			got, err := c.Send(harness.Acquire(uuid.NewString(), uuid.New(), 5))
			if err != nil || got.Status != http.StatusCreated {
				t.Errorf("acquire: got %v (error: %v), want status 201", got, err)
			}
			times = append(times, got.Received.Sub(got.Sent).Round(100*time.Microsecond))
		}
	})
	gateway := server{pid: c.Gateway.Process.PID}
	began, cpu := time.Now(), gateway.cpuTime(t)
	do()
	took := time.Since(began).Round(time.Millisecond)
	cpu = gateway.cpuTime(t) - cpu
	done.Store(true)
	locking.Wait()
	slices.Sort(times)
	return fmt.Sprintf("%v, with %v of the gateway's CPU time; locks: median %v, longest %v", took, cpu.Round(time.Millisecond), times[len(times)/2], times[len(times)-1])
}
