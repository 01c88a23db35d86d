package e2e

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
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
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

var windowsSeed = flag.Uint64("windows-seed", 1, "random seed for the rate limit checker's plans and requests")

const windowRoutes = `
routes:
  /:  {auth: required}
  /a: {auth: required, limit_groups: left}
  /b: {auth: required, limit_groups: [left, right]}
  /c: {auth: required, limit_groups: right, billable: false}
default: {requests_per_minute: 1000000} # high enough for blocks
`

var (
	windowScopes  = map[string][]string{"": nil, "/a": {"/a"}, "/b": {"/b"}, "left": {"/a", "/b"}, "right": {"/b", "/c"}}
	windowPeriods = map[string]time.Duration{
		"second": time.Second, "2s": 2 * time.Second, "3s": 3 * time.Second, "minute": time.Minute, "15m": 15 * time.Minute, "day": 24 * time.Hour,
	}
)

// randomRatePlan is a project with its own randomly generated plan.
type randomRatePlan struct {
	project uuid.UUID
	text    string // the plan as written in the policy file
	rules   []rateRule
	seed    uint64 // seed for the project's requests
}

func newRandomRatePlan(random *rand.Rand) randomRatePlan {
	plan := randomRatePlan{project: uuid.New(), seed: random.Uint64()}
	scopes := slices.Sorted(maps.Keys(windowScopes))
	periods := slices.Sorted(maps.Keys(windowPeriods))

	fields := map[string]string{} // by scope
	for wanted := 3 + random.IntN(5); len(plan.rules) < wanted; {
		scope := scopes[random.IntN(len(scopes))]
		period := periods[random.IntN(len(periods))]
		rule := rateRule{period: windowPeriods[period], perCaller: random.IntN(2) == 0, paths: windowScopes[scope]}
		rule.limit = (3 + random.IntN(10)) * min(int(rule.period.Seconds()), 4) // so that most windows fill during the test

		field := " requests_per_" + period + ":"
		if rule.perCaller {
			field = " caller_" + field[1:]
			rule.limit /= 3
		}

		isQuota := scope == "" && period == "day"
		if !isQuota && !strings.Contains(fields[scope], field) {
			fields[scope] += fmt.Sprintf("%s %d,", field, rule.limit)
			plan.rules = append(plan.rules, rule)
		}
	}

	var routes string
	for _, scope := range scopes {
		if scope != "" && fields[scope] != "" {
			routes += fmt.Sprintf("%s: {%s}, ", scope, fields[scope])
		}
	}
	plan.text = fmt.Sprintf("{%s routes: {%s}}", fields[""], routes)
	return plan
}

// send has two users and two workers send requests concurrently, each through random gateways. One worker sends fenced
// requests.
func (p randomRatePlan) send(t *testing.T, gateways []*harness.Gateway) []rateObservation {
	held := gateways[0].Client(t, p.project).Acquire("report", uuid.New(), 600).Granted(http.StatusCreated)
	senders := []struct {
		user  string
		fence []string
	}{{user: "ada"}, {user: "bob"}, {}, {fence: []string{fmt.Sprintf("report=%d", held.Token)}}}

	seen := make([][]rateObservation, len(senders))
	var running sync.WaitGroup
	for i, sender := range senders {
		random := rand.New(rand.NewPCG(p.seed, uint64(i)))
		clients := clientsOfUser(t, gateways, p.project, sender.user)

		running.Go(func() {
			for range 45 {
				path := []string{"/", "/a", "/b", "/c"}[random.IntN(4)]
				got, err := clients[random.IntN(len(clients))].Send(harness.Get(path).With("X-Volcano-Fence", sender.fence...))
				if err != nil {
					t.Error(err)
					return
				}

				seen[i] = append(seen[i], rateObservation{got, sender.user})
				time.Sleep(time.Duration(random.IntN(3)) * 80 * time.Millisecond)
			}
		})
	}

	running.Wait()
	return slices.Concat(seen...)
}

// clientsOfUser returns a client for each gateway. If user is empty, the clients use a service-role key.
func clientsOfUser(t *testing.T, gateways []*harness.Gateway, project uuid.UUID, user string) (clients []*harness.Client) {
	grant := auth.Grant{Kind: auth.ServiceRole, Project: project}
	if user != "" {
		grant = auth.Grant{Kind: auth.AuthUser, Project: project, UserID: user, ExpiresAt: time.Now().Add(time.Hour)}
	}

	for _, g := range gateways {
		clients = append(clients, g.ClientWith(t, g.Mint(t, grant)))
	}
	return clients
}

func TestWindows_AdmitTheirLimitAndNoMore(t *testing.T) {
	t.Parallel()
	stores := harness.Together(t)
	defer stores.Wait()

	stores.Run("local", func(t *testing.T) { checkRandomRatePlans(t, 1, harness.Settings{}) })
	stores.Run("redis", func(t *testing.T) {
		checkRandomRatePlans(t, 2, harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL()})
	})
	stores.Run("postgres", func(t *testing.T) {
		checkRandomRatePlans(t, 2, harness.Settings{"GATEWAY_STORE": pgtest.Start(t).URL()})
	})
	stores.Run("cluster", func(t *testing.T) {
		checkRandomRatePlans(t, 2, harness.Settings{"GATEWAY_STORE": redistest.StartCluster(t).URL(), "GATEWAY_REDIS_MODE": "cluster"})
	})
	stores.Run("rate limit store", func(t *testing.T) {
		checkRandomRatePlans(t, 2, harness.Settings{"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_RATE_LIMIT_STORE": harness.StartRedis(t).URL()})
	})
}

// checkRandomRatePlans starts count gateways with random plans and checks the traffic of each plan's project.
func checkRandomRatePlans(t *testing.T, count int, shared harness.Settings) {
	random := rand.New(rand.NewPCG(*windowsSeed, 0))
	plans := make([]randomRatePlan, 6)
	planLines, projectLines := "plans:\n", "unlisted_projects: allow\nprojects:\n"
	for i := range plans {
		plans[i] = newRandomRatePlan(random)
		planLines += fmt.Sprintf("  p%d: %s\n", i, plans[i].text)
		projectLines += fmt.Sprintf("  %s: {plan: p%d}\n", plans[i].project, i)
	}

	shared["GATEWAY_JWT_SECRET"] = harness.NewSecret()
	shared["GATEWAY_UPSTREAM"] = fixture.StartStaticAPI(t, http.StatusOK, "a page")
	shared["GATEWAY_POLICY_FILE"] = harness.WriteFile(t, "policy.yaml", windowRoutes+planLines+projectLines)
	gateways := make([]*harness.Gateway, count)
	for i := range gateways {
		gateways[i] = harness.Start(t, shared)
	}

	seen := make([][]rateObservation, len(plans))
	projects := harness.Together(t)
	for i, plan := range plans {
		projects.Run(fmt.Sprint("plan ", i), func(t *testing.T) {
			seen[i] = plan.send(t, gateways)
			if err := checkRateRules(plan.rules, seen[i]); err != nil {
				t.Errorf("with -windows-seed=%d and the plan %s, %v", *windowsSeed, plan.text, err)
			}
		})
	}
	projects.Wait()

	statuses := map[int]int{}
	for _, s := range slices.Concat(seen...) {
		statuses[s.Status]++
	}
	t.Logf("responses by status: %v", statuses)
	if statuses[http.StatusTooManyRequests] == 0 {
		t.Error("no request was refused, so the plans have tested nothing")
	}
}

func TestWindows_DocumentedExamplesEnforceTheirLimits(t *testing.T) {
	t.Parallel()
	post := func(path string) harness.Request { return harness.Request{Method: http.MethodPost, Path: path} }
	const (
		quarter = 15 * time.Minute
		strava  = `"requests-15m";q=200;w=900, "day";q=2000;w=86400`
	)

	type step struct {
		harness.Request
		listed string // expected RateLimit-Policy
	}
	for api, c := range map[string]struct {
		rules []rateRule
		steps []step
	}{
		"GitHub": {
			[]rateRule{{limit: 5000, period: time.Hour, paths: []string{"/user"}}, {limit: 30, period: time.Minute, paths: []string{"/search/issues"}}},
			[]step{{harness.Get("/search/issues"), `"route";q=30;w=60`}, {harness.Get("/user"), `"route-hour";q=5000;w=3600`}},
		},
		"Strava": {
			[]rateRule{{limit: 200, period: quarter}},
			[]step{{harness.Get("/athlete"), strava}, {post("/uploads"), strava}},
		},
		"Stripe": {
			[]rateRule{{limit: 100, period: time.Second, paths: []string{"/v1/charges"}}, {limit: 100, period: time.Second, paths: []string{"/v1/balance"}}},
			[]step{{post("/v1/charges"), `"group-writes-second";q=100;w=1`}, {harness.Get("/v1/balance"), `"group-reads-second";q=100;w=1`}},
		},
	} {
		g := harness.Start(t, harness.Settings{
			"GATEWAY_UPSTREAM":    fixture.StartStaticAPI(t, http.StatusOK, "a page"),
			"GATEWAY_POLICY_FILE": harness.RepoPath("examples/rate-limits/" + strings.ToLower(api) + ".yaml"),
		})
		customer := g.Client(t, uuid.New())

		var seen []rateObservation
		for _, step := range c.steps {
			first := len(seen)
			for range 150 {
				seen = append(seen, rateObservation{Response: customer.Do(step.Request)})
			}
			if got := seen[first].Header.Get("RateLimit-Policy"); got != step.listed {
				t.Errorf("%s: %s has the RateLimit-Policy %s, want %s", api, step.Path, got, step.listed)
			}
		}

		if err := checkRateRules(c.rules, seen); err != nil {
			t.Errorf("the %s example: %v", api, err)
		}
	}
}
