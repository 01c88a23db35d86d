package middleware

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/wait"
)

var statusScenes = flag.Uint64("status-scenes", 110, "number of scenes that TestStatus_AgreesWithTheClientsInManyScenes draws")

// Each scene has customers, a rate, and a fault with a start and an end. The judge knows none of that. It compares the
// gateway's problems with the responses that the customers got: see tally.
func TestStatus_AgreesWithTheClients(t *testing.T) { playScenes(t, uint64(len(sceneFaults))) }

func TestStatus_AgreesWithTheClientsInManyScenes(t *testing.T) {
	testkit.Long(t)
	playScenes(t, *statusScenes)
}

func playScenes(t *testing.T, count uint64) {
	demands := map[verdict]int{}
	plays := 0
	for seed := range count {
		for _, hasStrangers := range []bool{false, true} {
			t.Run(fmt.Sprintf("seed=%d,strangers=%v", seed, hasStrangers), func(t *testing.T) {
				plays++
				synctest.Test(t, func(t *testing.T) {
					for demand := range drawScene(t, seed).play(hasStrangers) {
						demands[demand]++
					}
				})
			})
		}
	}

	if least := plays / 6; demands[mustAlarm] < least || demands[mustBeCalm] < least {
		t.Errorf("the judge demanded an alarm in %d plays and calm in %d; want %d of each at least, or it shows nothing",
			demands[mustAlarm], demands[mustBeCalm], least)
	}
	t.Logf("%d plays, of which %d demanded an alarm", plays, demands[mustAlarm])
}

// scene is the story of one gateway.
type scene struct {
	*watched
	seed      uint64
	customers []*sceneCustomer
	perMinute float64 // requests of all customers to each route
	slowdown  float64 // factor by which a customer's pause grows after a bad response
	browsers  bool    // true if each request needs a preflight
	fault     sceneFault
	lasts     time.Duration

	isBroken atomic.Bool
	tally    tally
}

type sceneCustomer struct {
	id       uuid.UUID
	key      string
	anonKey  string
	share    float64 // its part of the requests
	isVictim bool    // true if a fault that hits only some customers hits this one
}

// sceneFault says what is different while the fault lasts.
type sceneFault struct {
	name   string
	api    func() int          // what a victim's request to /orders gets
	policy func(*scene) string // the policy
	secret []byte
}

const sceneRoutes = `routes:
  /orders: {upstream: "http://127.0.0.1:1", auth: optional, key_header: X-Api-Key}
  /search: {upstream: "http://127.0.0.1:1", auth: required, key_header: X-Api-Key}
`

func after(d time.Duration, status int) func() int {
	return func() int {
		time.Sleep(d)
		return status
	}
}

func editRoutes(replacements ...string) func(*scene) string {
	return func(s *scene) string { return strings.NewReplacer(replacements...).Replace(s.listing(true)) }
}

var sceneFaults = []sceneFault{
	{name: "500", api: after(0, http.StatusInternalServerError)},
	{name: "unreachable", api: after(0, http.StatusBadGateway)},
	{name: "hangs until the timeout", api: after(5*time.Second, http.StatusGatewayTimeout)},
	{name: "hangs until clients leave", api: after(2*time.Second, traffic.StatusClientLeft)},
	{name: "unlisted", policy: func(s *scene) string { return s.listing(false) }},
	{name: "deny", policy: editRoutes("optional", "deny", "required", "deny", `upstream: "http://127.0.0.1:1", `, "", ", key_header: X-Api-Key", "")},
	{name: "permission", policy: editRoutes("optional", needsPermission, "required", needsPermission)},
	{name: "renamed routes", policy: editRoutes("/orders", "/v2/orders", "/search", "/v2/search")},
	{name: "no key_header", policy: editRoutes("optional", "required", ", key_header: X-Api-Key", "")},
	{name: "wrong secret", secret: bytes.Repeat([]byte("w"), 32)},
	{name: "only a restart", secret: secret},
}

const needsPermission = "{roles: [service_role], permissions: [orders.new]}"

func drawScene(t *testing.T, seed uint64) *scene {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	between := func(low, high float64) float64 { return low * math.Pow(high/low, random.Float64()) } // small values are as likely as large ones

	s := &scene{
		seed: seed, perMinute: between(3, 600), slowdown: 1, fault: sceneFaults[seed%uint64(len(sceneFaults))],
		lasts: time.Duration((0.2 + 9*random.Float64()) * float64(time.Minute)),
	}
	if random.IntN(2) == 0 {
		s.slowdown = between(1, s.perMinute/3)
	}
	s.browsers = s.fault.api != nil && random.IntN(3) == 0

	victims := []float64{1, 1, 1, 0.7, 0.3, 0}[random.IntN(6)] // the first customer always is one
	skew := between(1, 10)
	var total float64
	for i := range int(between(1, 51)) {
		c := &sceneCustomer{id: uuid.New(), share: between(1, skew), isVictim: i == 0 || random.Float64() < victims}
		c.key = mint(t, secret, auth.Grant{Kind: auth.ServiceRole, Project: c.id, Permissions: []string{"orders.read"}})
		c.anonKey = mint(t, secret, auth.Grant{Kind: auth.Anon, Project: c.id})
		s.customers = append(s.customers, c)
		total += c.share
	}
	for _, c := range s.customers {
		c.share /= total
	}

	s.tally.customers = len(s.customers)
	s.watched = newWatched(t, s.listing(true))
	return s
}

// listing returns a policy that lists the customers.
func (s *scene) listing(withVictims bool) string {
	text := sceneRoutes + "unlisted_projects: deny\nprojects:\n  " + uuid.Max.String() + ": {}\n"
	for _, c := range s.customers {
		if withVictims || !c.isVictim {
			text += fmt.Sprintf("  %s: {}\n", c.id)
		}
	}
	return text
}

// play runs the scene, and judges each second. It returns what the judge has demanded.
func (s *scene) play(hasStrangers bool) map[verdict]bool {
	ctx, stop := context.WithCancel(s.t.Context())
	var clients sync.WaitGroup
	defer clients.Wait()
	defer stop()

	for i, c := range s.customers {
		for j, route := range []string{"/orders", "/search"} {
			s.request(i, route)                                                                                          // so that all are known when the fault begins
			clients.Go(func() { s.keepSending(ctx, i, route, c.share, rand.New(rand.NewPCG(s.seed, uint64(1+2*i+j)))) }) //nolint:gosec // i and j are indexes
		}
	}
	if hasStrangers {
		clients.Go(func() { s.intrude(ctx) })
	}

	demands := map[verdict]bool{}
	watch := func(d time.Duration) {
		for end := time.Now().Add(d); time.Now().Before(end) && !s.t.Failed(); {
			time.Sleep(time.Second)
			synctest.Wait()

			demand, why := s.tally.judge(time.Now())
			demands[demand] = true
			problems := s.watch().Problems()
			if (demand == mustAlarm && len(problems) == 0) || (demand == mustBeCalm && len(problems) > 0) {
				s.t.Errorf("%s\nat %s, %s, but the problems are %v", s, time.Now().Format(time.TimeOnly), why, problems)
			}
		}
	}

	watch(3*time.Minute + time.Duration(s.seed%7)*time.Second)
	s.setBroken(true)
	watch(s.lasts)
	s.setBroken(false)
	watch(6 * time.Minute)
	return demands
}

func (s *scene) String() string {
	victims := slices.DeleteFunc(slices.Clone(s.customers), func(c *sceneCustomer) bool { return !c.isVictim })
	return fmt.Sprintf("seed %d: %q from 00:03 for %s, %d victims among %d customers, %.1f requests a minute, slowdown %.1f, browsers: %v",
		s.seed, s.fault.name, s.lasts.Round(time.Second), len(victims), len(s.customers), s.perMinute, s.slowdown, s.browsers)
}

func (s *scene) setBroken(isBroken bool) {
	s.isBroken.Store(isBroken)
	if s.fault.secret != nil {
		s.tally.noteRestart()
	}

	switch {
	case s.fault.secret != nil && isBroken:
		s.restart(s.fault.secret)
	case s.fault.secret != nil:
		s.restart(secret)
	case s.fault.policy != nil && isBroken:
		s.setPolicy(s.fault.policy(s))
	default:
		s.setPolicy(s.listing(true))
	}
}

func (s *scene) keepSending(ctx context.Context, customer int, route string, share float64, random *rand.Rand) {
	usual := float64(time.Minute) / (s.perMinute * share)
	for pause := usual * random.Float64(); wait.Sleep(ctx, time.Duration(pause)); {
		pause = usual * (0.8 + 0.4*random.Float64())
		if !s.request(customer, route) {
			pause *= s.slowdown
		}
	}
}

// request sends a customer's request, and reports whether the response was good.
func (s *scene) request(customer int, route string) bool {
	c := s.customers[customer]
	respond := respondWith(http.StatusOK)
	if s.isBroken.Load() && s.fault.api != nil && c.isVictim && route == "/orders" {
		respond = func(*Record) int { return s.fault.api() }
	}

	// An API that is reached at all responds to preflights.
	status := http.StatusOK
	isAllDown := s.fault.name == "unreachable" && !slices.ContainsFunc(s.customers, func(c *sceneCustomer) bool { return !c.isVictim })
	switch {
	case s.browsers && isAllDown:
		status = s.sendPreflight(respond, route)
	case s.browsers:
		status = s.sendPreflight(respondWith(http.StatusOK), route)
	}

	if status == http.StatusOK {
		status = s.send(respond, http.MethodGet, route, "X-Api-Key", c.key)
	}
	s.tally.add(route, customer, status)
	return status == http.StatusOK
}

// intrude sends what a stranger can, who knows the customers' ids and anon keys and has a project of its own.
func (s *scene) intrude(ctx context.Context) {
	random := rand.New(rand.NewPCG(s.seed, math.MaxUint64))
	var credentials []string
	for _, c := range s.customers {
		credentials = append(credentials,
			mint(s.t, bytes.Repeat([]byte("x"), 32), auth.Grant{Kind: auth.ServiceRole, Project: c.id}),
			mint(s.t, secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New()}))
	}

	// It sticks to one trick, so that its own requests don't cancel each other.
	status := []int{http.StatusOK, http.StatusInternalServerError, traffic.StatusClientLeft}[random.IntN(3)]
	if s.browsers && s.fault.name == "unreachable" {
		status = http.StatusUnauthorized // nobody gets a good response from an API that is down
	}

	for wait.Sleep(ctx, time.Duration(random.Int64N(int64(2*time.Second)))) {
		path := []string{"/orders", "/search", "/wp-login.php"}[random.IntN(3)]
		switch random.IntN(4) {
		case 0:
			s.send(respondWith(status), http.MethodGet, path, "Authorization", "Bearer "+credentials[random.IntN(len(credentials))])
		case 1:
			s.send(respondWith(status), http.MethodGet, "/wp-login.php", "X-Api-Key", s.customers[random.IntN(len(s.customers))].anonKey)
		case 2:
			s.sendPreflight(respondWith(status), path)
		case 3:
			if status != http.StatusUnauthorized {
				s.send(respondWith(status), http.MethodGet, path)
			}
		}
	}
}
