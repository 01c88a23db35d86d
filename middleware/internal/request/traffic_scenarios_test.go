package request_test

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

// script holds a scenario's random parameters: who sends what, and what goes wrong.
type script struct {
	customerCount int
	victims       float64 // share of the customers that a fault hits, if it can tell them apart
	skew          float64 // maximum ratio between the busiest and the quietest customer's traffic
	users         int     // number of user tokens per customer; 0 for one service key

	perMinute       float64 // bursts per minute to each route, from all customers together
	burst           int     // number of requests per burst
	slowdown        float64 // factor by which a customer's pause changes after a bad response
	doesNotWait     bool    // true if a customer keeps sending while earlier requests are in flight
	browsers        bool    // true if each request needs a preflight
	hasOneUser      bool    // true if only the first customer uses /orders
	isUserAnonymous bool    // true if that user sends no credential
	endpoints       int     // number of routes below /orders that share its requests evenly; if it's above 0, /search has none
	arePatterns     bool    // true if those routes are patterns

	fault         scenarioFault
	lasts         time.Duration
	share         float64       // share of a victim's requests to /orders that fail
	down, up      time.Duration // the two phases of an API that keeps crashing; both 0 if it stays down
	firstBurst    int           // number of requests that each victim sends when the fault begins
	endsInSilence bool          // true if the customers send nothing after the fault

	usual      api  // what nine of ten requests to /orders get without a fault; nil for 200
	isAlarmOff bool // true if /orders has alarm: false
}

// scenarioFault describes what changes while the fault lasts.
type scenarioFault struct {
	name   string
	api    api                    // what a victim's request to /orders gets
	policy func(*scenario) string // returns the policy during the fault
	secret []byte

	dropsRoutes bool // true if status stops watching the routes, and so forgets their votes
}

const (
	scenarioRoutes = `routes:
  /orders: {upstream: "http://127.0.0.1:1", auth: optional, key_header: X-Api-Key, alarm: %v}
  /search: {upstream: "http://127.0.0.1:1", auth: required, key_header: X-Api-Key}
`
	needsPermission = "{roles: [service_role], permissions: [orders.new]}"
	scenarioTimeout = 30 * time.Second
)

func after(d time.Duration, status int) api {
	return func(*request.Record) int {
		time.Sleep(d)
		return status
	}
}

// hang returns a fault in which the API never responds and clients give up after patience, unless the gateway times out first.
func hang(patience time.Duration) scenarioFault {
	name := fmt.Sprint("hangs, with a patience of ", patience.Round(time.Millisecond))
	if patience > scenarioTimeout {
		return scenarioFault{name: name, api: after(scenarioTimeout, http.StatusGatewayTimeout)}
	}
	return scenarioFault{name: name, api: after(patience, eventcode.StatusClientLeft)}
}

func editRoutes(replacements ...string) func(*scenario) string {
	return func(s *scenario) string { return strings.NewReplacer(replacements...).Replace(s.listing(true)) }
}

var (
	apiErrs       = scenarioFault{name: "500", api: respondWith(http.StatusInternalServerError)}
	apiIsGone     = scenarioFault{name: "unreachable", api: respondWith(http.StatusBadGateway)}
	secretChanges = scenarioFault{name: "wrong secret", secret: bytes.Repeat([]byte("w"), 32)}
	onlyRestart   = scenarioFault{name: "only a restart", secret: requesttest.Secret}

	apiFaults = []scenarioFault{
		apiErrs, apiIsGone, hang(2 * time.Second),
		{name: "hangs until the timeout", api: after(5*time.Second, http.StatusGatewayTimeout)},
		{name: "421", api: respondWith(http.StatusMisdirectedRequest)},
	}
	scenarioFaults = append([]scenarioFault{
		secretChanges, onlyRestart,
		{name: "unlisted", policy: func(s *scenario) string { return s.listing(false) }},
		{
			name: "deny", dropsRoutes: true,
			policy: editRoutes("optional", "deny", "required", "deny", `upstream: "http://127.0.0.1:1", `, "", ", key_header: X-Api-Key", ""),
		},
		{name: "permission", policy: editRoutes("optional", needsPermission, "required", needsPermission)},
		{name: "renamed routes", dropsRoutes: true, policy: editRoutes("/orders", "/v2/orders", "/search", "/v2/search")},
		{name: "no key_header", policy: editRoutes("optional", "required", ", key_header: X-Api-Key", "")},
	}, apiFaults...)
)

type dice struct{ *rand.Rand }

// between returns a log-uniform random value, so every order of magnitude is equally likely.
func (d dice) between(low, high float64) float64 { return low * math.Pow(high/low, d.Float64()) }

func (d dice) seconds(low, high float64) time.Duration {
	return time.Duration((low + (high-low)*d.Float64()) * float64(time.Second))
}

func (d dice) isHeads() bool { return d.IntN(2) == 0 }

func oneOf[T any](d dice, all ...T) T { return all[d.IntN(len(all))] }

// scenarioKind is a variation on the default script, in which traffic is steady and the fault hits all of a victim's requests.
type scenarioKind struct {
	name string
	vary func(*script, dice)
}

var scenarioKinds = append(steadyKinds(),
	scenarioKind{"short fault", makeBrief},
	scenarioKind{"crashing API", func(s *script, d dice) {
		s.keepBusy(d)
		s.fault = oneOf(d, apiErrs, apiIsGone)
		s.down = d.seconds(22, 28)
		s.up = d.seconds(3, 8)
	}},
	scenarioKind{"bursts", func(s *script, d dice) {
		s.customerCount = 1 + d.IntN(5)
		s.skew = 1
		s.perMinute = float64(s.customerCount) / d.between(1, 4)
		s.burst = 12 + d.IntN(20)
		s.slowdown = 1
		if d.IntN(3) == 0 {
			makeBrief(s, d)
		}
	}},
	scenarioKind{"one customer's route", leaveToOneUser},
	scenarioKind{"an anonymous user's route", func(s *script, d dice) {
		leaveToOneUser(s, d)
		s.isUserAnonymous = true
	}},
	scenarioKind{"a share fails", func(s *script, d dice) {
		s.keepBusy(d)
		s.fault = oneOf(d, apiFaults...)
		s.share = oneOf(d, 0.1, 0.4, 0.8, 0.8, 0.8)
	}},
	scenarioKind{"patience", func(s *script, d dice) {
		s.fault = hang(time.Duration(d.between(0.1, 90) * float64(time.Second)))
		if d.isHeads() { // a cache serves the others
			s.keepBusy(d)
			s.share = 0.8
		}
	}},
	scenarioKind{"many users", func(s *script, d dice) {
		s.keepBusy(d)
		s.customerCount = 1 + d.IntN(2)
		s.skew = 1
		s.users = int(d.between(300, 2000))
		s.fault = oneOf(d, secretChanges, secretChanges, onlyRestart)
	}},
	scenarioKind{"looks bad", lookBad},
	scenarioKind{"looks bad, but is exempt", func(s *script, d dice) {
		lookBad(s, d)
		s.isAlarmOff = true
	}},
	scenarioKind{"many routes", func(s *script, d dice) {
		s.endpoints = int(d.between(2, 100))
		s.arePatterns = d.isHeads()
		s.fault = oneOf(d, apiFaults...)
		if d.IntN(3) == 0 {
			makeBrief(s, d)
		}
	}},
)

func steadyKinds() (kinds []scenarioKind) {
	for _, fault := range scenarioFaults {
		kinds = append(kinds, scenarioKind{fault.name, func(s *script, _ dice) { s.fault = fault }})
	}
	return kinds
}

func makeBrief(s *script, d dice) {
	s.lasts = d.seconds(0.5, 19.9)
	s.firstBurst = oneOf(d, 0, 12, 40)
	s.endsInSilence = d.isHeads()
	if d.isHeads() { // each customer retries a few times per second
		s.slowdown = s.perMinute / float64(s.customerCount) / 200
	}
}

func leaveToOneUser(s *script, d dice) {
	s.hasOneUser = true
	s.fault = oneOf(d, apiFaults...)
	if d.isHeads() {
		makeBrief(s, d)
	}
}

// lookBad makes errors normal on /orders, as on a route for long polling, "503 until ready" or password guessing.
func lookBad(s *script, d dice) {
	s.usual = oneOf(d, after(25*time.Second, eventcode.StatusClientLeft), respondWith(http.StatusServiceUnavailable), respondWith(http.StatusUnauthorized))
}

// keepBusy gives a script enough traffic and time for a partial failure to be detected.
func (s *script) keepBusy(d dice) {
	s.perMinute = d.between(300, 400)
	s.slowdown = 1
	s.doesNotWait = true
	s.victims = 1
	s.lasts = d.seconds(240, 300)
}

func drawScenario(t *testing.T, kind scenarioKind, seed uint64) *scenario {
	t.Helper()
	d := dice{rand.New(rand.NewPCG(seed, 0))}
	s := &scenario{seed: seed, script: script{
		customerCount: int(d.between(1, 51)), victims: oneOf(d, 1, 1, 1, 0.7, 0.3, 0), skew: d.between(1, 10),
		perMinute: d.between(3, 600), burst: 1,
		fault: oneOf(d, scenarioFaults...), lasts: d.seconds(12, 552), share: 1,
	}}
	s.slowdown = oneOf(d, 1, d.between(1, s.perMinute/3))
	kind.vary(&s.script, d)
	s.browsers = s.fault.api != nil && d.IntN(3) == 0

	var total float64
	for i := range s.customerCount {
		c := newScenarioCustomer(t, derivedID(uuid.Nil, seed, i), s.users)
		c.share = d.between(1, s.skew)
		c.isVictim = i == 0 || d.Float64() < s.victims
		s.customers = append(s.customers, c)
		total += c.share
	}
	for _, c := range s.customers {
		c.share /= total
	}

	s.watchedGateway = newWatchedGateway(t, s.listing(true))
	return s
}

type scenarioCustomer struct {
	id       uuid.UUID
	keys     []string // a service key, or the tokens of its users
	anonKey  string
	share    float64 // its fraction of all requests
	isVictim bool    // true if a fault that hits only some customers hits this one
	sent     atomic.Int64
}

// derivedID returns a deterministic ID. Status breaks ties by ID, so the seed must determine the IDs too.
func derivedID(parent uuid.UUID, numbers ...any) uuid.UUID {
	return uuid.NewSHA1(parent, fmt.Append(nil, numbers...))
}

func newScenarioCustomer(t *testing.T, id uuid.UUID, users int) *scenarioCustomer {
	t.Helper()
	c := &scenarioCustomer{id: id}
	c.anonKey = requesttest.Mint(t, requesttest.Secret, auth.Grant{Kind: auth.Anon, Project: c.id})

	for i := range users {
		grant := auth.Grant{Kind: auth.AuthUser, Project: c.id, UserID: derivedID(id, i).String(), ExpiresAt: time.Now().Add(time.Hour)}
		c.keys = append(c.keys, requesttest.Mint(t, requesttest.Secret, grant))
	}
	if users == 0 {
		c.keys = []string{requesttest.Mint(t, requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: c.id, Permissions: []string{"orders.read"}})}
	}
	return c
}

// listing returns a policy that lists the customers.
func (s *scenario) listing(withVictims bool) string {
	text := s.routeSection() + "unlisted_projects: deny\nprojects:\n  " + uuid.Max.String() + ": {}\n"
	for _, c := range s.customers {
		if withVictims || !c.isVictim {
			text += fmt.Sprintf("  %s: {}\n", c.id)
		}
	}
	return text
}

func (s *scenario) routeSection() string {
	text := fmt.Sprintf(scenarioRoutes, !s.isAlarmOff)
	if s.endpoints > 0 { // unauthenticated requests would determine the status of an open route that no customer uses
		text = strings.Replace(text, "optional", "required", 1)
	}

	endpoint := `  /orders/%d: {upstream: "http://127.0.0.1:1", auth: required, key_header: X-Api-Key}`
	if s.arePatterns {
		endpoint = "  GET /orders/%d/{id}: {auth: required}"
	}
	for i := range s.endpoints {
		text += fmt.Sprintf(endpoint+"\n", i)
	}
	return text
}

// nextPath returns the path of a sender's next request.
func (s *scenario) nextPath(from sender) string {
	if s.endpoints == 0 {
		return from.route
	}

	// Each customer cycles through the routes, starting at a different offset.
	turn := 7*from.customer + int(s.customers[from.customer].sent.Add(1))
	return fmt.Sprintf("%s/%d/item", from.route, turn%s.endpoints)
}

func (s *scenario) hitsAll() bool {
	return !slices.ContainsFunc(s.customers, func(c *scenarioCustomer) bool { return !c.isVictim })
}
