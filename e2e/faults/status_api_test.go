package faults

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/wait"
)

// The "api" setup has API customers instead of lock clients, and its only checker is a statusChecker. Most faults last
// long enough for the checker to require a critical notice and then require it to clear.
const (
	apiCustomers     = 6
	apiClientTimeout = 3 * time.Second // how long a customer waits before disconnecting
	apiPhase         = statusDelay + 25*time.Second
)

var apiRoutes = []string{"/orders", "/search"}

// apiFault breaks something, and returns the function that repairs it.
type apiFault struct {
	name   string
	inject func(*apiRound) (repair func())
	lasts  time.Duration
}

var apiFaults = []apiFault{
	{"policy-edited", editPolicy, apiPhase},
	{"settings-edited", editSettings, apiPhase},
	{"api-broken", breakAPI, apiPhase},
	{"api-deployed", breakAPI, 15 * time.Second},
	{"api-flaky", failMostRequests, partialDelay + 15*time.Second},
	{"store-down", stopStore, apiPhase},
}

// apiRound is one fault with its own deployment.
type apiRound struct {
	*deployment
	t             *testing.T
	random        *rand.Rand
	statusChecker *statusChecker

	projects []uuid.UUID
	policy   string
	handler  atomic.Pointer[http.HandlerFunc] // the broken API's handler; nil while the API is healthy
}

// runAPISetup starts the selected faults concurrently and returns how many it started.
func runAPISetup(t *testing.T, selected *regexp.Regexp) (started int) {
	for i, f := range apiFaults {
		if !selected.MatchString("api/" + f.name) {
			continue
		}

		started++
		t.Run("api/"+f.name, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(*seed, math.MaxUint64-uint64(i))) //nolint:gosec // an index
			end := time.Now().Add(*duration)
			for pass := 0; pass == 0 || time.Now().Before(end); pass++ {
				t.Run("trial", func(t *testing.T) { deployAPI(t, random).run(f) })
			}
		})
	}
	return started
}

func deployAPI(t *testing.T, random *rand.Rand) *apiRound {
	r := &apiRound{t: t, random: random}
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if broken := r.handler.Load(); broken != nil {
			(*broken)(w, request)
		}
	}))
	t.Cleanup(api.Close)

	r.policy = "default: {requests_per_minute: 100000, when_store_unavailable: refuse}\nunlisted_projects: deny\nroutes:\n"
	for _, route := range apiRoutes {
		r.policy += fmt.Sprintf("  %s: {auth: required, key_header: X-Api-Key}\n", route)
	}
	r.policy += "  /: {auth: deny}\nprojects:\n  " + mainProject.String() + ": {}\n"
	for i := range apiCustomers {
		r.projects = append(r.projects, uuid.New())
		r.policy += fmt.Sprintf("  %s: {name: customer-%d}\n", r.projects[i], i)
	}

	r.deployment = deploy(t, setup{start: func(t *testing.T, d *deployment) {
		startRedis(t, d)
		d.gateways = d.gateways[:2]
		d.settings["GATEWAY_UPSTREAM"] = api.URL
		must(t, os.WriteFile(d.settings["GATEWAY_POLICY_FILE"], []byte(r.policy), 0o600))
	}}, true)
	r.statusChecker = newStatusChecker(t, r.deployment)
	return r
}

func (r *apiRound) run(f apiFault) {
	ctx, stop := context.WithCancel(r.t.Context())
	var clients sync.WaitGroup
	for _, project := range r.projects {
		key := r.sign(r.settings["GATEWAY_JWT_SECRET"], project)
		forged := r.sign(strings.Repeat("x", 32), project)
		clients.Go(func() { r.keepCalling(ctx, key, true) })
		clients.Go(func() { r.keepCalling(ctx, forged, false) })
	}

	r.statusChecker.setHealthy(true)
	stopWatching := r.statusChecker.watch(func() bool { return false })
	time.Sleep(15 * time.Second)
	repair := f.inject(r)
	time.Sleep(f.lasts)
	repair()
	time.Sleep(apiPhase)

	stopWatching()
	stop()
	clients.Wait()
	r.t.Logf("api/%s: %v", f.name, r.statusChecker.polls)
}

func (r *apiRound) sign(secret string, project uuid.UUID) string {
	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: project, Permissions: []string{"orders"}, IssuedAt: time.Now()})
	must(r.t, err)
	return key
}

// keepCalling calls each route on each gateway in turn. It reports responses to the status checker only if isCustomer is true.
func (r *apiRound) keepCalling(ctx context.Context, key string, isCustomer bool) {
	client := &http.Client{Transport: &http.Transport{}, Timeout: apiClientTimeout}
	defer client.CloseIdleConnections()

	longestPause := time.Second
	if isCustomer {
		longestPause /= 4 // so that each route at each gateway gets 300 requests a minute, even on a busy machine
	}

	for turn := 0; wait.Sleep(ctx, rand.N(longestPause)); turn++ {
		route := apiRoutes[turn%len(apiRoutes)]
		gateway := turn / len(apiRoutes) % len(r.gateways)
		request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+r.gateways[gateway].address+route, nil) // the URL is valid
		request.Header.Set("X-Api-Key", key)

		status := 0
		response, err := client.Do(request)
		switch {
		case err == nil:
			_, _ = io.Copy(io.Discard, response.Body)
			_ = response.Body.Close()
			status = response.StatusCode
		case !errors.Is(err, context.DeadlineExceeded):
			continue // the gateway is restarting, so a load balancer would try the other one
		}

		if isCustomer {
			r.statusChecker.note(gateway, route, key, status)
		}
	}
}

// edit replaces what a regular expression matches.
type edit struct{ pattern, replacement string }

// editPolicy makes one or two random edits. An edit may affect all customers, a few customers, one route, or nothing.
func editPolicy(r *apiRound) (repair func()) {
	someRoutes := []string{"/orders", "/search", "/(?:orders|search)", "/(?:orders|search)"}[r.random.IntN(4)]
	setRouteFields := func(fields string) edit { return edit{`(?m)^(  ` + someRoutes + `): .*$`, "$1: {" + fields + "}"} }
	edits := []edit{
		{`(?m)^  (` + someRoutes + `):`, "  /v2$1:"},
		setRouteFields("auth: deny"),
		setRouteFields("auth: required"),
		setRouteFields("auth: {roles: [anon]}, key_header: X-Api-Key"),
		setRouteFields("auth: {roles: [service_role], permissions: [order]}, key_header: X-Api-Key"),
		setRouteFields("auth: {roles: [service_role], permissions: [orders]}, key_header: X-Api-Key"),
		setRouteFields(`auth: required, key_header: X-Api-Key, upstream: "http://` + redistest.FreeAddr(r.t) + `"`),
		{fmt.Sprintf(`(?m)^.*customer-[0-%d]}\n`, r.random.IntN(apiCustomers)), ""},
		{`requests_per_minute: \d+`, "requests_per_minute: 10"},
	}

	edited := r.policy
	for range 1 + r.random.IntN(2) {
		e := edits[r.random.IntN(len(edits))]
		r.t.Logf("editing the policy: replacing %s with %q", e.pattern, e.replacement)
		edited = regexp.MustCompile(e.pattern).ReplaceAllString(edited, e.replacement)
	}

	r.writePolicy(edited)
	return func() { r.writePolicy(r.policy) }
}

func (r *apiRound) writePolicy(text string) {
	path := r.settings["GATEWAY_POLICY_FILE"]
	must(r.t, os.WriteFile(path+".new", []byte(text), 0o600))
	must(r.t, os.Rename(path+".new", path))
}

// editSettings changes one setting with a rolling restart.
func editSettings(r *apiRound) (repair func()) {
	edits := [][2]string{
		{"GATEWAY_JWT_SECRET", strings.Repeat("w", 32)},
		{"GATEWAY_JWT_ISSUER", "https://login.example"},
		{"GATEWAY_JWT_AUDIENCE", "another-api"},
		{"GATEWAY_UPSTREAM", "http://" + redistest.FreeAddr(r.t)},
		{"GATEWAY_UPSTREAM_TIMEOUT", "20s"},
	}
	e := edits[r.random.IntN(len(edits))]
	r.t.Logf("setting %s to %s", e[0], e[1])

	before := maps.Clone(r.settings)
	r.settings[e[0]] = e[1]
	r.restartAll()
	return func() {
		delete(r.settings, e[0])
		maps.Copy(r.settings, before)
		r.restartAll()
	}
}

func (r *apiRound) restartAll() {
	for _, g := range r.gateways {
		g.stop(syscall.SIGTERM)
		g.start()
	}
}

// breakAPI makes one route or all of them fail, hang or refuse everyone.
func breakAPI(r *apiRound) (repair func()) {
	prefix := []string{"/", "/orders"}[r.random.IntN(2)]
	status := []int{0, http.StatusInternalServerError, http.StatusServiceUnavailable, http.StatusForbidden}[r.random.IntN(4)]
	r.t.Logf("under %s, the API responds with status %d (0 means that it hangs)", prefix, status)

	r.handler.Store(new(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		switch {
		case !strings.HasPrefix(request.URL.Path, prefix):
		case status == 0:
			<-request.Context().Done()
		default:
			w.WriteHeader(status)
		}
	})))
	return func() { r.handler.Store(nil) }
}

// failMostRequests makes four out of five requests fail.
func failMostRequests(r *apiRound) (repair func()) {
	r.handler.Store(new(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if rand.N(5) > 0 {
			w.WriteHeader(http.StatusInternalServerError)
		}
	})))
	return func() { r.handler.Store(nil) }
}

func stopStore(r *apiRound) (repair func()) {
	r.statusChecker.setHealthy(false)
	r.redis.primary.Kill()
	return func() {
		r.redis.primary.Restart(r.t)
		r.statusChecker.setHealthy(true)
	}
}
