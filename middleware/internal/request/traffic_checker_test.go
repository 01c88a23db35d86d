package request_test

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/audit/eventcode"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/wait"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

var statusScenarios = flag.Uint64("status-scenarios", 6, "number of scenarios of each kind to run in TestStatus_AgreesWithTheClientsInManyScenarios")

// Each scenario has customers, a request rate, and a fault with a start and an end. The checker knows none of that. It only
// compares the problems that the gateway reports with the responses that the customers got (see tally).
func TestStatus_AgreesWithTheClients(t *testing.T) { playScenarios(t, 1, true) }

func TestStatus_AgreesWithTheClientsInManyScenarios(t *testing.T) {
	testkit.Long(t)
	playScenarios(t, *statusScenarios, false, true)
}

// No single route has enough of these requests to show the outage.
func TestStatus_SeesAnOutageThatIsSpreadOverManyRoutes(t *testing.T) {
	for _, arePatterns := range []bool{true, false} {
		kind := scenarioKind{vary: func(s *script, _ dice) {
			*s = script{
				customerCount: 4, victims: 1, skew: 1, perMinute: 20, burst: 1, slowdown: 1, endpoints: 40, arePatterns: arePatterns,
				fault: apiErrs, lasts: 3 * time.Minute, share: 1,
			}
		}}

		synctest.Test(t, func(t *testing.T) {
			if expectations := drawScenario(t, kind, 1).play(false); !expectations[mustAlarm] {
				t.Errorf("with patterns=%v: the checker never required an alarm, so the scenario proves nothing", arePatterns)
			}
		})
	}
}

func playScenarios(t *testing.T, ofEachKind uint64, withOutsider ...bool) {
	expectations := map[expectation]int{}
	runs := 0
	kinds := uint64(len(scenarioKinds))
	for seed := range ofEachKind * kinds {
		kind := scenarioKinds[seed%kinds]
		for _, hasOutsider := range withOutsider {
			t.Run(fmt.Sprintf("%s,seed=%d,outsider=%v", kind.name, seed, hasOutsider), func(t *testing.T) {
				runs++
				synctest.Test(t, func(t *testing.T) {
					for expected := range drawScenario(t, kind, seed).play(hasOutsider) {
						expectations[expected]++
					}
				})
			})
		}
	}

	if least := runs / 6; expectations[mustAlarm] < least || expectations[mustNotAlarm] < least {
		t.Errorf("the checker required an alarm in %d runs and no alarm in %d; want at least %d of each, or the test proves nothing",
			expectations[mustAlarm], expectations[mustNotAlarm], least)
	}
	t.Logf("%d runs, of which %d required an alarm", runs, expectations[mustAlarm])
}

// scenario is one run of a gateway with its customers and a fault.
type scenario struct {
	*watchedGateway
	script
	seed      uint64
	customers []*scenarioCustomer

	clients  sync.WaitGroup
	brokeAt  time.Time // set before isBroken
	isBroken atomic.Bool
	isSilent atomic.Bool
	tally    tally
}

// sender is a customer on one route.
type sender struct {
	customer int
	route    string
	share    float64 // its fraction of the route's requests
}

func (s *scenario) senders() (all []sender) {
	for i, c := range s.customers {
		if s.endpoints == 0 {
			all = append(all, sender{i, "/search", c.share})
		}
		if !s.hasOneUser {
			all = append(all, sender{i, "/orders", c.share})
		}
	}
	if s.hasOneUser {
		all = append(all, sender{0, "/orders", 1})
	}
	return all
}

// play runs the scenario and checks the status every second. It returns the set of expectations that the checker had.
func (s *scenario) play(hasOutsider bool) map[expectation]bool {
	ctx, stop := context.WithCancel(s.t.Context())
	defer s.clients.Wait()
	defer stop()

	for i, from := range s.senders() {
		// Send one request now, so that status knows every customer when the fault begins.
		s.request(from, 1)
		s.clients.Go(func() { s.keepSending(ctx, from, dice{rand.New(rand.NewPCG(s.seed, uint64(1+i)))}) }) //nolint:gosec // an index
	}
	if hasOutsider {
		s.clients.Go(func() { s.sendHostileTraffic(ctx) })
	}

	expectations := map[expectation]bool{}
	watch := func(d time.Duration) {
		for end := time.Now().Add(d); time.Now().Before(end) && !s.t.Failed(); {
			time.Sleep(min(time.Second, time.Until(end)))
			synctest.Wait()

			problems := s.monitor().Problems()
			expected, why := s.tally.check(time.Now(), len(problems) > 0)
			expectations[expected] = true
			if (expected == mustAlarm && len(problems) == 0) || (expected == mustNotAlarm && len(problems) > 0) {
				s.t.Errorf("at %s, %s, but the problems are %v\nthe fault began at %s, in %+v",
					time.Now().Format(time.TimeOnly), why, problems, s.brokeAt.Format(time.TimeOnly), s.script)
			}
		}
	}

	watch(3*time.Minute + time.Duration(s.seed%97)*time.Second/10)
	s.beginFault()
	watch(s.lasts)
	s.setBroken(false)
	s.isSilent.Store(s.endsInSilence)
	watch(6 * time.Minute)
	return expectations
}

func (s *scenario) beginFault() {
	s.brokeAt = time.Now()
	s.setBroken(true)

	for _, from := range s.senders() {
		for range s.firstBurst {
			if s.customers[from.customer].isVictim {
				s.clients.Go(func() { s.request(from, 0) })
			}
		}
	}
}

func (s *scenario) setBroken(isBroken bool) {
	s.isBroken.Store(isBroken)
	if s.fault.secret != nil {
		s.tally.noteRestart()
	}

	switch {
	case s.fault.secret != nil && isBroken:
		s.restart(s.fault.secret)
	case s.fault.secret != nil:
		s.restart(requesttest.Secret)
	case s.fault.policy != nil && isBroken:
		s.setPolicy(s.fault.policy(s))
	default:
		s.setPolicy(s.listing(true))
	}
}

func (s *scenario) keepSending(ctx context.Context, from sender, d dice) {
	usual := float64(time.Minute) / (s.perMinute * from.share)
	for pause := usual * d.Float64(); wait.Sleep(ctx, time.Duration(pause)) && !s.isSilent.Load(); {
		pause = usual * (0.8 + 0.4*d.Float64())
		for range s.burst - 1 {
			s.clients.Go(func() { s.request(from, 0) })
		}

		roll := d.Float64()
		if s.doesNotWait {
			s.clients.Go(func() { s.request(from, roll) })
		} else if !s.request(from, roll) {
			pause *= s.slowdown
		}
	}
}

// request sends a customer's request and reports whether it succeeded. roll is a number from 0 to 1 that selects the
// credential. A partial fault affects the requests with the lowest rolls.
func (s *scenario) request(from sender, roll float64) bool {
	c := s.customers[from.customer]
	respond := s.apiFor(from, roll)
	path := s.nextPath(from)

	// Any reachable API responds to preflights. As the manual notes, status misses an API that keeps crashing if browsers
	// never get past their preflights.
	isDownForAll := s.fault.name == apiIsGone.name && s.hitsAll() && s.share == 1 && s.usual == nil
	status := http.StatusOK
	switch {
	case s.browsers && isDownForAll && s.up == 0:
		status = s.sendPreflight(respond, path)
	case s.browsers:
		status = s.sendPreflight(respondWith(http.StatusOK), path)
	}

	headers := []string{"X-Api-Key", c.keys[int(roll*float64(len(c.keys)-1))]}
	if s.isUserAnonymous && from.route == "/orders" {
		headers = nil
	}

	sent := time.Now()
	reachedAPI := false
	if status == http.StatusOK {
		status = s.send(func(r *request.Record) int {
			reachedAPI = true
			return respond(r)
		}, http.MethodGet, path, headers...)
	}

	// The operator has said that whatever the API does on this route is normal.
	if reachedAPI && s.isAlarmOff && from.route == "/orders" {
		status = http.StatusOK
	}
	s.tally.add(from.customer, path, status, time.Since(sent), reachedAPI)
	return status == http.StatusOK
}

// apiFor returns what the API does with a request now.
func (s *scenario) apiFor(from sender, roll float64) api {
	isDown := s.isBroken.Load() && s.fault.api != nil && (s.up == 0 || time.Since(s.brokeAt)%(s.down+s.up) < s.down)
	switch {
	case from.route != "/orders":
	case isDown && s.customers[from.customer].isVictim && roll < s.share:
		return s.fault.api
	case s.usual != nil && roll < 0.9:
		return s.usual
	}
	return respondWith(http.StatusOK)
}

// sendHostileTraffic acts as an outsider who knows the customers' IDs and anon keys, and who has a project of their own.
func (s *scenario) sendHostileTraffic(ctx context.Context) {
	random := rand.New(rand.NewPCG(s.seed, math.MaxUint64))
	var credentials []string
	for _, c := range s.customers {
		credentials = append(credentials,
			requesttest.Mint(s.t, bytes.Repeat([]byte("x"), 32), auth.Grant{Kind: auth.ServiceRole, Project: c.id}),
			requesttest.Mint(s.t, requesttest.Secret, auth.Grant{Kind: auth.ServiceRole, Project: uuid.New()}))
	}

	// The outsider provokes the same status every time, so that its requests don't cancel each other out.
	status := []int{http.StatusOK, http.StatusInternalServerError, eventcode.StatusClientLeft}[random.IntN(3)]
	if s.browsers && s.fault.name == apiIsGone.name {
		status = http.StatusUnauthorized // nobody gets a good response from an API that is down
	}

	// Unauthenticated requests do determine the status of an optional-auth route that no customer has used since a restart,
	// or since the route was restored.
	customersVote := !s.isUserAnonymous && s.fault.secret == nil && !s.fault.dropsRoutes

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
			if status != http.StatusUnauthorized && customersVote {
				s.send(respondWith(status), http.MethodGet, path)
			}
		}
	}
}
