package middleware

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
)

var statusScenes = flag.Uint64("status-scenes", 6, "number of scenes of each kind that TestStatus_AgreesWithTheClientsInManyScenes draws")

// Each scene has customers, a rate, and a fault with a start and an end. The judge knows none of that. It compares the
// gateway's problems with the responses that the customers got: see tally.
func TestStatus_AgreesWithTheClients(t *testing.T) { playScenes(t, 1, true) }

func TestStatus_AgreesWithTheClientsInManyScenes(t *testing.T) {
	testkit.Long(t)
	playScenes(t, *statusScenes, false, true)
}

// No single route has enough of these requests to show the outage.
func TestStatus_SeesAnOutageThatIsSpreadOverManyRoutes(t *testing.T) {
	for _, arePatterns := range []bool{true, false} {
		kind := sceneKind{vary: func(s *script, _ dice) {
			*s = script{
				customerCount: 4, victims: 1, skew: 1, perMinute: 20, burst: 1, slowdown: 1, endpoints: 40, arePatterns: arePatterns,
				fault: apiErrs, lasts: 3 * time.Minute, share: 1,
			}
		}}

		synctest.Test(t, func(t *testing.T) {
			if demands := drawScene(t, kind, 1).play(false); !demands[mustAlarm] {
				t.Errorf("with patterns=%v: the judge demanded no alarm, so the scene shows nothing", arePatterns)
			}
		})
	}
}

func playScenes(t *testing.T, ofEachKind uint64, withStrangers ...bool) {
	demands := map[verdict]int{}
	plays := 0
	kinds := uint64(len(sceneKinds))
	for seed := range ofEachKind * kinds {
		kind := sceneKinds[seed%kinds]
		for _, hasStrangers := range withStrangers {
			t.Run(fmt.Sprintf("%s,seed=%d,strangers=%v", kind.name, seed, hasStrangers), func(t *testing.T) {
				plays++
				synctest.Test(t, func(t *testing.T) {
					for demand := range drawScene(t, kind, seed).play(hasStrangers) {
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
	script
	seed      uint64
	customers []*sceneCustomer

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
	share    float64 // its part of the route's requests
}

func (s *scene) senders() (all []sender) {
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

// play runs the scene, and judges each second. It returns what the judge has demanded.
func (s *scene) play(hasStrangers bool) map[verdict]bool {
	ctx, stop := context.WithCancel(s.t.Context())
	defer s.clients.Wait()
	defer stop()

	for i, from := range s.senders() {
		s.request(from, 1)                                                                                  // so that all are known when the fault begins
		s.clients.Go(func() { s.keepSending(ctx, from, dice{rand.New(rand.NewPCG(s.seed, uint64(1+i)))}) }) //nolint:gosec // an index
	}
	if hasStrangers {
		s.clients.Go(func() { s.intrude(ctx) })
	}

	demands := map[verdict]bool{}
	watch := func(d time.Duration) {
		for end := time.Now().Add(d); time.Now().Before(end) && !s.t.Failed(); {
			time.Sleep(min(time.Second, time.Until(end)))
			synctest.Wait()

			problems := s.monitor().Problems()
			demand, why := s.tally.judge(time.Now(), len(problems) > 0)
			demands[demand] = true
			if (demand == mustAlarm && len(problems) == 0) || (demand == mustBeCalm && len(problems) > 0) {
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
	return demands
}

func (s *scene) beginFault() {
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

func (s *scene) keepSending(ctx context.Context, from sender, d dice) {
	usual := float64(time.Minute) / (s.perMinute * from.share)
	for pause := usual * d.Float64(); wait.Sleep(ctx, time.Duration(pause)) && !s.isSilent.Load(); {
		pause = usual * (0.8 + 0.4*d.Float64())
		for range s.burst - 1 {
			s.clients.Go(func() { s.request(from, 0) })
		}

		luck := d.Float64()
		if s.doesNotWait {
			s.clients.Go(func() { s.request(from, luck) })
		} else if !s.request(from, luck) {
			pause *= s.slowdown
		}
	}
}

// request sends a customer's request, and reports whether the response was good. luck is between 0 and 1. It picks the
// credential, and a request with little of it is hit by what hits only some.
func (s *scene) request(from sender, luck float64) bool {
	c := s.customers[from.customer]
	respond := s.apiFor(from, luck)
	path := s.nextPath(from)

	// An API that is reached at all responds to preflights. The manual admits that status misses one that keeps crashing, if
	// browsers get no further than their preflights.
	isDownForAll := s.fault.name == apiIsGone.name && s.hitsAll() && s.share == 1 && s.usual == nil
	status := http.StatusOK
	switch {
	case s.browsers && isDownForAll && s.up == 0:
		status = s.sendPreflight(respond, path)
	case s.browsers:
		status = s.sendPreflight(respondWith(http.StatusOK), path)
	}

	headers := []string{"X-Api-Key", c.keys[int(luck*float64(len(c.keys)-1))]}
	if s.isOneStranger && from.route == "/orders" {
		headers = nil
	}

	sent := time.Now()
	reachedAPI := false
	if status == http.StatusOK {
		status = s.send(func(r *Record) int {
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
func (s *scene) apiFor(from sender, luck float64) api {
	isDown := s.isBroken.Load() && s.fault.api != nil && (s.up == 0 || time.Since(s.brokeAt)%(s.down+s.up) < s.down)
	switch {
	case from.route != "/orders":
	case isDown && s.customers[from.customer].isVictim && luck < s.share:
		return s.fault.api
	case s.usual != nil && luck < 0.9:
		return s.usual
	}
	return respondWith(http.StatusOK)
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
	status := []int{http.StatusOK, http.StatusInternalServerError, eventcode.StatusClientLeft}[random.IntN(3)]
	if s.browsers && s.fault.name == apiIsGone.name {
		status = http.StatusUnauthorized // nobody gets a good response from an API that is down
	}

	// Strangers do decide on an optional route that no customer has used since a restart, or since the route came back.
	customersVote := !s.isOneStranger && s.fault.secret == nil && !s.fault.dropsRoutes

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
