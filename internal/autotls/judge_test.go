package autotls

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/storage/lists"
	"github.com/project-locks/gateway/internal/testkit"
)

var (
	firstSeed = flag.Uint64("schedule-seed", 1, "seed of the first scene that judges the schedule")
	scenes    = flag.Uint64("schedule-scenarios", 8, "number of scenes that judge the schedule")
)

// TestSchedule_KeepsItsPromises draws gateways, names and faults, and judges what clients and the authority see:
//
//   - Every gateway always serves a valid certificate for every name that leads to it, also right after a restart.
//   - While the store works, orders for one name don't overlap, wait for the authority's Retry-After, and replace no
//     certificate that isn't due.
//   - Soon after a fault, all gateways serve the same certificates, and report exactly the names that lack one.
func TestSchedule_KeepsItsPromises(t *testing.T) {
	judgeScenes(t, 2*time.Hour, 3*time.Hour)
}

func TestSchedule_KeepsItsPromisesForDays(t *testing.T) {
	testkit.Long(t)
	judgeScenes(t, 6*time.Hour, day, 3*day)
}

func judgeScenes(t *testing.T, lifetimes ...time.Duration) {
	for seed := *firstSeed; seed < *firstSeed+*scenes; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			live := []string{api, "www.example.test"}[:1+random.IntN(2)]
			names := slices.Clone(live)
			if random.IntN(3) == 0 {
				names = slices.Insert(names, random.IntN(2), deadName)
			}

			inWorld(t, pick(random, lifetimes), names, func(w *world) {
				s := scene{world: w, draws: random, live: live}
				s.play()
			})
		})
	}
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// scene is a world in which faults follow each other, with calm times between them.
type scene struct {
	*world
	draws *rand.Rand
	live  []string // the names that lead to the gateways

	story    []string
	unshared []span // times in which gateways couldn't rely on the row
	urgent   []time.Time
}

type span struct{ from, to time.Time }

func (s *scene) play() {
	s.adviceInterval = pick(s.draws, []time.Duration{0, s.lifetime / 24})
	for range 1 + s.draws.IntN(3) {
		s.start()
	}
	s.pass(2 * validationTime)
	s.note("%d gateways have started, with the names %v and a lifetime of %v", len(s.running()), s.names, s.lifetime)

	for end := time.Now().Add(3 * s.lifetime); time.Now().Before(end) && !s.t.Failed(); {
		if s.draws.IntN(3) > 0 { // most faults begin just before or during a renewal
			s.watch(time.Until(renewalTime(s.running()[0].served(api))) + s.upTo(2*validationTime) - validationTime)
		}

		pick(s.draws, faults)(s)
		s.watch(s.lifetime / 5)
		s.judgeCalm()
	}

	s.judgeOrders()
	if s.t.Failed() {
		s.t.Log("the scene:\n" + strings.Join(s.story, "\n"))
	}
}

func (s *scene) note(format string, args ...any) {
	s.story = append(s.story, time.Now().UTC().Format(time.DateTime)+" "+fmt.Sprintf(format, args...))
}

func (s *scene) upTo(d time.Duration) time.Duration { return time.Duration(s.draws.Int64N(int64(d))) }

// brief returns how long the authority may fail without causing an expiry.
func (s *scene) brief() time.Duration { return s.upTo(s.lifetime / 12) }

var faults = []func(*scene){
	func(s *scene) {
		s.note("the authority is down")
		s.authorityFails(s.brief(), func(context.Context) error { return errRefused })
	},
	func(s *scene) {
		s.note("the authority hangs")
		s.authorityFails(s.brief(), hang)
	},
	func(s *scene) {
		s.note("the ACME client panics")
		s.authorityFails(s.brief(), func(context.Context) error { panic("index out of range") })
	},
	func(s *scene) {
		s.note("the authority responds with 429, and an operator reloads and restarts")
		limited := s.brief()
		end := time.Now().Add(limited)
		s.change(func() {
			s.failure = func(context.Context) error { return rateLimitError{errRefused, time.Until(end)} }
		})
		s.watch(limited / 2)
		pick(s.draws, s.running()).Reload()
		pick(s.draws, s.running()).restart()
		s.watch(time.Until(end))
		s.endFailure()
	},
	func(s *scene) {
		s.note("the authority refuses the account")
		thumbprint := s.running()[0].current.Load().thumbprint
		s.change(func() { s.refusedAccounts[thumbprint] = true })
		s.untilRenewed() // the new account reaches the other gateways through the store, so that has to work until then
	},
	func(s *scene) {
		s.note("the authority refuses orders that name the old certificate")
		s.change(func() { s.refusesReplaces = true })
		s.untilRenewed()
		s.change(func() { s.refusesReplaces = false })
	},
	func(s *scene) {
		if len(s.running()) > 1 {
			s.note("the gateway that is nearest to the store can't reach the authority")
			s.firewallNearest(true)
			s.untilRenewed()
			s.firewallNearest(false)
		}
	},
	(*scene).askForEarlyRenewal,

	func(s *scene) {
		state := pick(s.draws, []storeState{storeIsDown, storeIsFrozen, storeIsFull, storeLosesReplies})
		s.note("the store %s", state)
		s.storeFails(state, func() { s.watch(s.upTo(s.lifetime)) })
	},
	func(s *scene) {
		s.note("the row is lost or damaged")
		rows := lists.InMemory()
		if s.draws.IntN(2) == 0 {
			_ = rows.Put(s.t.Context(), listName, lists.Row{Key: lists.Key{Group: "acme", Name: idOf(directory)}, Value: []byte(`{"copies":["AAAA"]}`)})
		}
		s.storeFails(storeWorks, func() { s.change(func() { s.rows = rows }) })
	},
	func(s *scene) {
		s.note("the secret is rotated, at one gateway after the other")
		next := fmt.Append(nil, "secret of ", time.Now())
		for _, secrets := range [][][]byte{{s.secrets[0], next}, {next}} {
			s.secrets = secrets
			for _, g := range s.running() {
				g.SetSecrets(secrets)
				s.watch(s.upTo(2 * mergeInterval))
			}
		}
		s.replaceOne()
	},

	func(s *scene) {
		s.note("a gateway crashes")
		s.startIn(pick(s.draws, s.running()).crash())
	},
	func(s *scene) {
		s.note("a gateway with an empty folder replaces another")
		s.replaceOne()
	},
	func(s *scene) {
		s.note("all gateways restart while the store and the authority are down")
		s.failWith(errRefused)
		s.storeFails(pick(s.draws, []storeState{storeIsDown, storeIsFrozen}), func() {
			for _, g := range s.running() {
				s.startIn(g.crash())
			}
			s.watch(s.brief())
		})
		s.endFailure()
	},
}

func (s *scene) authorityFails(duration time.Duration, failure func(context.Context) error) {
	s.change(func() { s.failure = failure })
	s.watch(duration)
	s.endFailure()
}

func (s *scene) storeFails(state storeState, during func()) {
	began := time.Now()
	s.setStore(state)
	during()
	s.setStore(storeWorks)
	s.unshared = append(s.unshared, span{began, time.Now().Add(2 * mergeInterval)}) // one merge to write, and one to read
}

func (s *scene) replaceOne() {
	pick(s.draws, s.running()).stop()
	s.start()
	s.judgeHandshakes()
}

func (s *scene) untilRenewed() {
	old := s.running()[0].served(api)
	for !s.t.Failed() && old.Equal(s.running()[0].served(api)) {
		s.watch(s.lifetime / 100)
	}
}

func (s *scene) askForEarlyRenewal() {
	if s.adviceInterval == 0 {
		return
	}

	s.note("the authority asks for all certificates to be replaced")
	asked := time.Now().Truncate(time.Second)
	s.urgent = append(s.urgent, asked)
	s.change(func() { s.urgentBefore = asked })

	// A gateway whose last request for advice has failed asks again after an hour.
	s.watch(max(min(s.adviceInterval, maxPause), adviceRetry) + 2*mergeInterval)
	for _, name := range s.live {
		if leaf := s.running()[0].served(name); leaf != nil && leaf.NotBefore.Before(asked) {
			s.t.Errorf("at %s, %s still has the certificate that the authority wants replaced", format(time.Now()), name)
		}
	}
}

// watch lets time pass, and judges handshakes meanwhile.
func (s *scene) watch(duration time.Duration) {
	for end := time.Now().Add(duration); !s.t.Failed(); s.pass(min(time.Until(end), s.lifetime/100)) {
		s.judgeHandshakes()
		if !time.Now().Before(end) {
			return
		}
	}
}

func (s *scene) judgeHandshakes() {
	for i, g := range s.running() {
		for _, name := range s.live {
			if g.served(name) == nil {
				s.t.Log("the scene:\n" + strings.Join(s.story, "\n"))
				s.t.Fatalf("at %s, gateway %d has no valid certificate for %s; its problems: %v", format(time.Now()), i, name, g.Problems())
			}
		}
	}
}

// judgeCalm judges the gateways long after a fault. A renewal may be going on, so it allows time for one.
func (s *scene) judgeCalm() {
	var wrong string
	for range 3 {
		if wrong = s.wrongWhenCalm(); wrong == "" {
			return
		}
		s.watch(mergeInterval)
	}
	s.t.Errorf("at %s, long after the last fault, %s", format(time.Now()), wrong)
}

func (s *scene) wrongWhenCalm() string {
	gateways := s.running()
	for i, g := range gateways {
		if slices.Contains(s.names, deadName) && g.notObtained(deadName) == "" {
			return fmt.Sprintf("gateway %d doesn't report the name without a certificate", i)
		}

		for _, name := range s.live {
			switch leaf := g.served(name); {
			case g.notObtained(name) != "":
				return fmt.Sprintf("gateway %d reports %q", i, g.notObtained(name))
			case !leaf.Equal(gateways[0].served(name)):
				return fmt.Sprintf("gateways 0 and %d serve different certificates for %s", i, name)
			case time.Since(leaf.NotBefore) > s.lifetime*2/3:
				return fmt.Sprintf("gateway %d hasn't renewed %s after two thirds of the lifetime", i, name)
			}
		}
	}
	return ""
}

// judgeOrders compares each order with the one before it.
func (s *scene) judgeOrders() {
	for _, name := range s.names {
		attempts := s.attemptsFor(name)
		for i := 1; i < len(attempts); i++ {
			if wrong := s.wrongOrder(attempts[i-1], attempts[i]); wrong != "" {
				s.t.Errorf("the order for %s at %s %s; the one before began at %s", name, format(attempts[i].began), wrong, format(attempts[i-1].began))
			}
		}
	}
}

func (s *scene) wrongOrder(last, next attempt) string {
	wasUnshared := slices.ContainsFunc(s.unshared, func(u span) bool { return !u.from.After(next.began) && !u.to.Before(last.began) })
	wasUrgent := slices.ContainsFunc(s.urgent, func(at time.Time) bool { return !at.Before(last.began) && !at.After(next.began) })
	limited, wasLimited := errors.AsType[rateLimitError](last.err)
	gap := next.began.Sub(last.ended)

	switch {
	case wasUnshared:
		return ""
	case last.ended.IsZero() || gap < 0:
		return "overlaps with another"
	case wasLimited && gap < limited.retryAfter:
		return fmt.Sprintf("came %v after a 429 with a Retry-After of %v", gap, limited.retryAfter)
	case last.isIssued && !wasUrgent && gap < s.lifetime*2/3-time.Second: // certificates have whole seconds
		return fmt.Sprintf("replaces a certificate that is only %v old", gap)
	}
	return ""
}
