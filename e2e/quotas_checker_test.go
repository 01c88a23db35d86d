package e2e

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// This file contains the part of the billing checker that compares the API's tally with small quotas. Its scenarios are in
// quotas_scenarios_test.go.

// The routes of a freeTier. Each route's path is its index.
const (
	freeRoute = iota
	cheapRoute
	costlyRoute
	meteredRoute // has a cost_header, which never reports more than the route's cost
)

// freeTier is a business whose customers have small quotas.
type freeTier struct {
	*business
	settings harness.Settings
	guard    *harness.Gateway // an app that embeds the gateway; may be nil
	users    []*freeUser

	// The business's mutex protects these.
	arrived map[string]map[string]bool // IDs of the requests that reached the API, by user; a retry keeps its ID
	held    chan struct{}              // the API blocks requests that have a "hold" parameter until this is closed
}

// The prefixes of a freeUser's field, which say who has the quota.
const (
	ofProjects = ""
	ofKeys     = "key_"
)

// freeUser is a project, or one of its issued keys, with one quota.
type freeUser struct {
	project     uuid.UUID
	keyID       string // empty if the project has the quota
	field       string // like credits_per_day or key_credits_per_day
	quota       int64
	billingDay  int
	guardClient *harness.Client   // one of clients, or nil
	clients     []*harness.Client // one for each gateway that can use the quota
}

func (u *freeUser) limitName() string { return strings.TrimPrefix(u.field, ofKeys) }

func (u *freeUser) inCredits() bool { return strings.HasPrefix(u.limitName(), "credits") }

// id identifies the user's requests at the API.
func (u *freeUser) id() string { return u.project.String() + u.keyID }

func (u *freeUser) String() string { return fmt.Sprint("a customer with ", u.field, ": ", u.quota) }

func openFreeTier(t *testing.T, source rand.Source, gateways int, s harness.Settings) *freeTier {
	testkit.AvoidMidnight(6 * time.Minute)

	b := newBusiness(t, source)
	b.routes = []pricedRoute{
		freeRoute: {}, cheapRoute: {cost: 1}, costlyRoute: {cost: 2 + b.random.Int64N(4)}, meteredRoute: {cost: 5, hasHeader: true},
	}
	f := &freeTier{business: b, settings: s, arrived: map[string]map[string]bool{}}
	api := httptest.NewServer(f)
	t.Cleanup(api.Close)

	s["GATEWAY_JWT_SECRET"] = harness.NewSecret()
	s["GATEWAY_UPSTREAM"] = api.URL
	s["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", fmt.Sprintf(
		"unlisted_projects: allow\ndefault: {used_up_status: 402}\nroutes:\n%s  /dead: {auth: required, cost: 1, upstream: 'http://%s'}\n", b.routesText(), redistest.FreeAddr(t)))
	addRegistry(t, s)
	for range gateways {
		b.gateways = append(b.gateways, harness.Start(t, s))
	}
	return f
}

// addGuard starts an app whose guarded handler calls the API's free route, so it uses only request quotas, not credits.
func (f *freeTier) addGuard() {
	f.guard = harness.New(f.t, f.settings)
	f.guard.Settings[guardedAPI] = fmt.Sprintf("%s/%d?status=200", f.settings["GATEWAY_UPSTREAM"], freeRoute)
	f.guard.Run(asHost)
}

func (f *freeTier) gatewaysAndGuard() []*harness.Gateway {
	if f.guard == nil {
		return f.gateways
	}
	return append([]*harness.Gateway{f.guard}, f.gateways...)
}

// signUp adds a project with a random quota for each policy field.
func (f *freeTier) signUp(fields ...string) (added []*freeUser) {
	for _, field := range fields {
		u := &freeUser{project: uuid.New(), field: field, quota: 40 + f.random.Int64N(60), billingDay: 1 + f.random.IntN(31)}
		key := f.gateways[0].Mint(f.t, auth.Grant{Kind: auth.ServiceRole, Project: u.project})
		if strings.HasPrefix(field, ofKeys) {
			issued := f.issueFor(u)
			key, u.keyID = issued.Secret, issued.ID
			f.publishKey(u)
		}
		f.connect(u, key)
		added = append(added, u)
	}

	f.users = append(f.users, added...)
	f.publishPolicy()
	return added
}

// connect gives u a client for each gateway that can use its quota.
func (f *freeTier) connect(u *freeUser, key string) {
	for _, g := range f.gatewaysAndGuard() {
		switch {
		case g != f.guard:
			u.clients = append(u.clients, g.ClientWith(f.t, key))
		case !u.inCredits():
			u.guardClient = g.ClientWith(f.t, key)
			u.clients = append(u.clients, u.guardClient)
		}
	}
}

// publish applies the changes to the users' quotas and billing days.
func (f *freeTier) publish(users ...*freeUser) {
	for _, u := range users {
		if u.keyID != "" {
			f.publishKey(u)
		}
	}
	f.publishPolicy()
}

// publishPolicy writes the projects' current limits and waits until all gateways have loaded them. Every second project also
// gets a rate limit, high enough that gateways count its requests in blocks.
func (f *freeTier) publishPolicy() {
	file := f.settings["GATEWAY_POLICY_FILE"]
	policy, _, _ := strings.Cut(harness.ReadFile(f.t, file), "projects:\n")
	version := "v" + uuid.NewString()[:8]
	policy += fmt.Sprintf("projects:\n  %s: {name: %s}\n", uuid.New(), version)
	for i, u := range f.users {
		if u.keyID != "" {
			continue
		}
		rateLimit := []string{"", ", requests_per_minute: 1000000"}[i%2]
		policy += fmt.Sprintf("  %s: {%s: %d, billing_day: %d%s}\n", u.project, u.field, u.quota, u.billingDay, rateLimit)
	}

	harness.Rewrite(f.t, file, policy)
	for _, g := range f.gatewaysAndGuard() {
		g.UntilAdmin(f.t, "/policy/names", version)
	}
}

// ServeHTTP records a request and passes it to the business's handler.
func (f *freeTier) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	user, id, _ := strings.Cut(r.Header.Get("X-Order"), " ")
	var held chan struct{}
	f.update(func() {
		if f.arrived[user] == nil {
			f.arrived[user] = map[string]bool{}
		}
		f.arrived[user][id] = true
		held = f.held
	})

	if r.URL.Query().Has("hold") {
		select {
		case <-held:
		case <-f.t.Context().Done():
		}
	}
	f.business.ServeHTTP(w, r)
}

// order returns a request for a route.
func (u *freeUser) order(route any, query string) harness.Request {
	return harness.Get(fmt.Sprintf("/%v?%s", route, query)).With("X-Order", u.id()+" "+uuid.NewString())
}

// pickClient returns a random client and the request to send through it. The app always calls the API's free route, so
// its guard must not charge another route's price.
func (u *freeUser) pickClient(random *rand.Rand, request harness.Request) (*harness.Client, harness.Request) {
	client := oneOf(random, u.clients...)
	if client == u.guardClient {
		request.Path = fmt.Sprint("/", freeRoute)
	}
	return client, request
}

// randomOrder returns a request that may fail at the API, cost less than it reserves, or never be forwarded.
func (u *freeUser) randomOrder(random *rand.Rand) harness.Request {
	query := fmt.Sprintf("status=%d&pause=%s&manner=%s&cost=%d", oneOf(random, 200, 200, 404, 500), oneOf(random, "0s", "0s", "20ms"),
		oneOf(random, "plain", "plain", "plain", "plain", "crash"), random.IntN(6))

	switch random.IntN(10) {
	case 0:
		return u.order("dead", query)
	case 1:
		return u.order(costlyRoute, query).With("X-Volcano-Fence", "ended=1")
	}
	return u.order(random.IntN(meteredRoute+1), query)
}

func (f *freeTier) requestsOf(u *freeUser) (n int64) {
	f.update(func() { n = int64(len(f.arrived[u.id()])) })
	return n
}

// served returns the API's tally for a user, in the unit of its quota.
func (f *freeTier) served(u *freeUser) (n int64) {
	if !u.inCredits() {
		return f.requestsOf(u)
	}
	f.update(func() {
		n = f.tally[u.project]
		if u.keyID != "" {
			n = f.keyTally[u.keyID]
		}
	})
	return n
}

// startClients starts concurrent clients for each user. The returned function waits until each client has been told that the
// quota is used up.
func (f *freeTier) startClients(users ...*freeUser) (wait func()) {
	var all sync.WaitGroup
	f.t.Cleanup(func() { testkit.Wait(f.t, all.Wait, "the clients to stop") })
	for _, u := range users {
		for range 4 + f.random.IntN(6) {
			random := rand.New(rand.NewPCG(f.random.Uint64(), 0))
			all.Go(func() {
				f.untilUsedUp(u, random, func() harness.Request { return u.randomOrder(random) })
				f.untilUsedUp(u, random, func() harness.Request { return u.order(cheapRoute, "status=200") }) // spends the last credits

				// A request is counted just before the API sees it, so only credits can be compared immediately.
				if got := f.served(u); u.inCredits() && got < u.quota {
					f.t.Errorf("%v got 402 when the API had served only %d, want the full quota", u, got)
				}
			})
		}
	}
	return all.Wait
}

// untilUsedUp sends requests to random gateways until one responds with 402.
func (f *freeTier) untilUsedUp(u *freeUser, random *rand.Rand, next func() harness.Request) {
	for began := time.Now(); time.Since(began) < 2*harness.MaxWait; time.Sleep(time.Millisecond) {
		client, request := u.pickClient(random, next())
		got, err := client.Send(request)
		switch {
		case got.Status == http.StatusPaymentRequired:
			return
		case asksForRetryInOneSecond(got):
			time.Sleep(time.Second)
		case err != nil, got.Status == http.StatusTooManyRequests, got.Status == http.StatusServiceUnavailable:
			f.t.Errorf("%v got %v, %v; want no refusal but 402, or 429 with Retry-After: 1", u, got, err)
			return
		}
	}
	f.t.Errorf("%v never got 402; the API has served %d", u, f.served(u))
}

func asksForRetryInOneSecond(r harness.Response) bool {
	return r.Status == http.StatusTooManyRequests && r.Header.Get("Retry-After") == "1"
}

// wantExact uses up the quotas and checks that the API served each user exactly its quota.
func (f *freeTier) wantExact(scenario string, users ...*freeUser) {
	f.startClients(users...)()
	for _, u := range users {
		if got := f.served(u); got != u.quota {
			f.t.Errorf("%s: the API has served %d to %v, want exactly its quota", scenario, got, u)
		}
	}
}

// wantBounded injects a fault while clients use up new quotas. Each gateway may then admit a whole quota, but no user may
// get less than its quota.
func (f *freeTier) wantBounded(scenario string, fault func()) {
	users := f.signUp(quotaFields...)
	wait := f.startClients(users...)
	testkit.Eventually(f.t, "the clients are sending requests", func() bool { return f.served(users[0]) >= 5 })
	fault()
	wait()

	for _, u := range users {
		got := f.served(u)
		f.t.Logf("%s: the API has served %d to %v", scenario, got, u)
		if got < u.quota || got > u.quota*int64(len(u.clients)) {
			f.t.Errorf("%s: the API has served %d to %v, want between 1 and %d times its quota", scenario, got, u, len(u.clients))
		}
	}
}
