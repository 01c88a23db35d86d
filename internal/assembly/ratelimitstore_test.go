package assembly_test

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/stores"
)

const (
	failOpen   = "default: {requests_per_minute: 5}"
	failClosed = "default: {requests_per_minute: 5, when_store_unavailable: refuse}"
)

// regionalApp is an app whose gateway has a rate limit store. It serves the lock API and a guarded handler at /.
type regionalApp struct {
	*host
	log *testkit.Log
}

func newRegionalApp(t *testing.T, project uuid.UUID, locks, counts, policy string) regionalApp {
	t.Helper()
	settings := loadSettings(t, map[string]string{
		"GATEWAY_STORE": locks, "GATEWAY_RATE_LIMIT_STORE": counts, "GATEWAY_POLICY_FILE": writePolicy(t, policy),
		"GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_AUDIT_HISTORY": "memory",
	})

	r := regionalApp{&host{t: t, app: fiber.New(), project: project}, &testkit.Log{}}
	r.Gateway = open(t, gateway.Config{
		Settings: settings, Stores: stores.FromSettings, AuditLog: io.Discard, Logger: r.log.Logger(),
	})
	r.app.Use(r.Handler())
	r.app.Get("/", r.GuardFor(anyRole), teapot)
	return r.as(auth.Grant{Kind: auth.ServiceRole})
}

// as returns a copy of r that sends requests with a different credential for the same project.
func (r regionalApp) as(grant auth.Grant) regionalApp {
	grant.Project = r.project
	grant.IssuedAt = time.Now()
	if grant.Kind == auth.ServiceRole && grant.Permissions == nil {
		grant.Permissions = []string{"*"}
	}
	key, err := auth.Mint([]byte(secret), grant)
	must(r.t, err)

	other := *r.host
	other.key = key
	return regionalApp{&other, r.log}
}

// fence acquires a lock and returns the fence header for its lease.
func (r regionalApp) fence() []string {
	r.t.Helper()
	_, body := r.send(http.StatusCreated, "POST /locks/a/lease", ttl)

	var lease struct {
		Token int64 `json:"fencing_token"`
	}
	must(r.t, json.Unmarshal([]byte(body), &lease))
	return []string{"x-volcano-fence", fmt.Sprint("a=", lease.Token)}
}

// wantAdmitted sends requests to the apps in turn until one is refused, then checks how many were admitted in that window.
func wantAdmitted(t *testing.T, headers []string, apps ...regionalApp) {
	t.Helper()
	const want = 5 // the limit in these tests' policies

	admitted := map[string]int{} // keyed by the window's reset time

	for i := range 100 {
		response, body := apps[i%len(apps)].send(0, "GET /", "", headers...)
		reset := response.Header.Get("X-RateLimit-Reset")
		if response.StatusCode == http.StatusTeapot {
			admitted[reset]++
			continue
		}

		if response.StatusCode != http.StatusTooManyRequests || admitted[reset] != want {
			t.Errorf("got %d after %d admitted requests, want 429 after %d: %s", response.StatusCode, admitted[reset], want, body)
		}
		return
	}
	t.Errorf("100 requests were admitted, want %d", want)
}

// wantPage checks that an admin page contains all the given strings.
func (r regionalApp) wantPage(path string, texts ...string) {
	r.t.Helper()
	page := adminPage(r.Gateway, path)
	for _, text := range texts {
		if !strings.Contains(page, text) {
			r.t.Errorf("%s lacks %q:\n%.3000s", path, text, page)
		}
	}
}

func (r regionalApp) wantCritical(codes ...string) {
	r.t.Helper()
	var notices []struct{ Severity, Code string }
	must(r.t, json.Unmarshal([]byte(adminPage(r.Gateway, "/notices")), &notices))

	var got []string
	for _, notice := range notices {
		if notice.Severity == "critical" {
			got = append(got, notice.Code)
		}
	}
	if !slices.Equal(got, codes) {
		r.t.Errorf("the critical notices are %v, want %v", got, codes)
	}
}

func TestRateLimitStore_RegionsCountSeparatelyButShareLocks(t *testing.T) {
	t.Parallel()
	testkit.AvoidMidnight(time.Minute)
	locks, east, west := redistest.Start(t), redistest.Start(t), redistest.Start(t)
	project := uuid.New()
	in := func(counts *redistest.Server) regionalApp {
		return newRegionalApp(t, project, locks.URL(), counts.URL(), "default: {requests_per_minute: 5, caller_requests_per_day: 50}")
	}
	east1, east2, west1 := in(east), in(east), in(west)

	fence := east1.fence()
	west1.send(http.StatusConflict, "POST /locks/a/lease", ttl)

	wantAdmitted(t, nil, east1, east2.as(auth.Grant{Kind: auth.Anon}))
	wantAdmitted(t, fence, west1)

	for server, unwanted := range map[*redistest.Server][]string{locks: {"day"}, east: {"quota", "lease:*", "fence"}} {
		for _, name := range unwanted {
			if keys := server.Client(t).Keys(t.Context(), "*:"+name).Val(); len(keys) > 0 {
				t.Errorf("the keys %v are in the wrong store", keys)
			}
		}
	}
	window := locks.Client(t).Get(t.Context(), "{"+project.String()+"}:requests").Val() // checking a fence leaves a counter of 0
	if window != "" && !strings.HasSuffix(window, ":0") {
		t.Errorf("the lock store counted forwarded requests: got counter %s, want none or 0", window)
	}
	if east.Client(t).Exists(t.Context(), "{"+project.String()+"}:day").Val() != 1 {
		t.Error("the caller's daily counter isn't in the rate limit store")
	}
}

func TestRateLimitStore_CanShareRedisWithLockStore(t *testing.T) {
	t.Parallel()
	redis := redistest.Start(t)
	project := uuid.New()
	with := newRegionalApp(t, project, redis.URL(), redis.URL(), failOpen)
	without := newRegionalApp(t, project, redis.URL(), "", failOpen)

	fence := with.fence()
	wantAdmitted(t, fence, with, without)

	redis.RestartEmpty(t)
	testkit.Eventually(t, "recovery has restored the lease", func() bool {
		response, _ := without.send(0, "POST /locks/a/lease", ttl)
		if response.StatusCode == http.StatusCreated {
			t.Fatal("the lock got a second owner after Redis had lost its data")
		}
		return response.StatusCode == http.StatusConflict
	})
}

func TestRateLimitStore_KeepsLimitsWhileTheLockStoreIsDown(t *testing.T) {
	t.Parallel()
	locks := redistest.Start(t)
	r := newRegionalApp(t, uuid.New(), locks.URL(), redistest.Start(t).URL(), failClosed)
	fence := r.fence()

	locks.Kill()
	wantAdmitted(t, nil, r)

	r.project = uuid.New() // a project that hasn't used up its limit
	other := r.as(auth.Grant{Kind: auth.ServiceRole})
	if _, body := other.send(http.StatusServiceUnavailable, "GET /", "", fence...); !strings.Contains(body, "lock_service_unavailable") {
		t.Errorf("a fenced request got %s, want lock_service_unavailable", body)
	}

	r.wantCritical("store_unavailable")
	r.wantPage("/metrics", "\ngateway_store_up 0", "\ngateway_rate_limit_store_up 1", "\ngateway_forward_uncounted_total 0")
}

func TestRateLimitStore_LocksAndFencesWorkDuringOutage(t *testing.T) {
	t.Parallel()
	locks, counts := redistest.Start(t), redistest.Start(t)
	project := uuid.New()
	allowing := newRegionalApp(t, project, locks.URL(), counts.URL(), failOpen)
	refusing := newRegionalApp(t, project, locks.URL(), counts.URL(), failClosed)

	counts.Kill()
	fence := allowing.fence()
	allowing.send(http.StatusTeapot, "GET /", "")
	allowing.send(http.StatusTeapot, "GET /", "", fence...)
	allowing.send(http.StatusPreconditionFailed, "GET /", "", "x-volcano-fence", "a=1")
	for _, headers := range [][]string{nil, fence} {
		if _, body := refusing.send(http.StatusServiceUnavailable, "GET /", "", headers...); !strings.Contains(body, "quota_unavailable") {
			t.Errorf("with refuse, a request with the headers %v got %s, want quota_unavailable", headers, body)
		}
	}

	allowing.wantCritical("rate_limit_store_unavailable")
	allowing.wantPage("/readyz", `"status":"ok"`, `"warning":"the rate limit store is unavailable`)
	allowing.wantPage("/metrics", "\ngateway_store_up 1", "\ngateway_rate_limit_store_up 0", "\ngateway_forward_uncounted_total 2",
		`gateway_store_failures_total{outcome="down"} 0`, `gateway_store_failures_total{outcome="not_applied"} 0`)
	if allowing.log.Count("rate limit store unavailable") != 1 || allowing.log.Count("lock requests get 503") != 0 {
		t.Errorf("want one line about the rate limit store, and none about lock requests:\n%s", allowing.log)
	}

	counts.RestartEmpty(t)
	testkit.Eventually(t, "the store is back", func() bool { return refusing.log.Count("rate limit store is back") == 1 })
	wantAdmitted(t, nil, refusing)
	refusing.wantCritical()
}

func TestRateLimitStore_WrongPasswordFailsReadiness(t *testing.T) {
	t.Parallel()
	counts := redistest.Start(t, "--user", "counter", "on", ">old", "~*", "+@all")
	r := newRegionalApp(t, uuid.New(), redistest.Start(t).URL(), "redis://counter:hidden@"+counts.Addr, failOpen)

	r.wantPage("/readyz", `"status":"unavailable"`, `"error":"the rate limit store is unavailable`, "WRONGPASS")
	r.wantPage("/readyz/forwarding", `"status":"ok"`)

	must(t, counts.Client(t).Do(t.Context(), "acl", "setuser", "counter", ">hidden").Err())
	testkit.Eventually(t, "the gateway is ready", func() bool { return strings.Contains(adminPage(r.Gateway, "/readyz"), `"status":"ok"`) })
}

func TestRateLimitStore_ConsoleShowsURLWithoutPassword(t *testing.T) {
	t.Parallel()
	counts := redistest.Start(t, "--requirepass", "s3cr3t")
	r := newRegionalApp(t, uuid.New(), redistest.Start(t).URL(), "redis://:s3cr3t@"+counts.Addr, failOpen)
	project := "/projects/" + r.project.String()

	testkit.Eventually(t, "the console shows this minute's requests", func() bool {
		r.send(0, "GET /", "")
		return strings.Contains(adminPage(r.Gateway, project), "<b>5</b> of 5 forwarded requests used this minute, in this region")
	})

	for _, path := range []string{"/gateways", "/status", project} {
		r.wantPage(path, counts.URL())
		if strings.Contains(adminPage(r.Gateway, path), "s3cr3t") {
			t.Errorf("%s shows the password", path)
		}
	}
}

func TestRateLimitStore_IsExcludedFromLockStoreMetrics(t *testing.T) {
	t.Parallel()
	r := newRegionalApp(t, uuid.New(), redistest.Start(t).URL(), redistest.Start(t).URL(), "default: {requests_per_minute: 1000000}")

	for range 200 { // enough for the gateway to start counting in blocks
		r.send(http.StatusTeapot, "GET /", "")
	}
	r.wantPage("/metrics", `gateway_lease_decisions_total{operation="none",verdict="nothing"} 200`+"\n",
		"\ngateway_store_decision_duration_seconds_count 0\n")
}

func TestRateLimitStore_IsOpenedThroughConfigStores(t *testing.T) {
	t.Parallel()
	counts := redistest.Start(t)
	settings := loadSettings(t, map[string]string{"GATEWAY_STORE": redistest.Start(t).URL(), "GATEWAY_RATE_LIMIT_STORE": counts.URL()})
	quiet := slog.New(slog.DiscardHandler)

	var calls []string
	wrapping := func(s configs.Settings) (store.Opener, audit.Keeper) {
		calls = append(calls, "Stores")
		opener, keeper := stores.FromSettings(s)
		return func(o store.Options) (store.Store, error) {
			calls = append(calls, "opener")
			opened, err := opener(o)
			return opaqueWrapper{opened}, err
		}, keeper
	}
	g := open(t, gateway.Config{Settings: settings, Stores: wrapping, Logger: quiet})
	if isUp := strings.Contains(adminPage(g, "/metrics"), "\ngateway_rate_limit_store_up 1"); !isUp || len(calls) != 2 {
		t.Errorf("with a wrapped store, the rate limit store is up: %t, after the calls %v; want true, after one call of each", isUp, calls)
	}

	own := func(configs.Settings) (store.Opener, audit.Keeper) { return newStore(t), nil }
	for name, config := range map[string]gateway.Config{"Store": {Store: newStore(t)}, "Stores": {Stores: own}} {
		config.Settings = settings
		config.Logger = quiet
		if _, err := gateway.New(config); !strings.Contains(fmt.Sprint(err), "GATEWAY_RATE_LIMIT_STORE: set, but the app's store doesn't open it") {
			t.Errorf("with the app's own %s, New gave the error %v, want one that names the setting", name, err)
		}
	}
}
