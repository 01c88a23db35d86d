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
	firstSeed     = flag.Uint64("schedule-seed", 1, "seed of the schedule checker's first scenario")
	scenarioCount = flag.Uint64("schedule-scenarios", 8, "number of scenarios that the schedule checker runs")
)

// TestSchedule_GuaranteesHoldUnderFaults generates random gateways, names and faults, and checks what clients and the CA see:
//
//   - Every gateway always serves a valid certificate for every name that points to it, even right after a restart.
//   - While the store works, orders for a name never overlap, respect the CA's Retry-After, and never replace a
//     certificate that isn't due.
//   - Soon after a fault, all gateways serve the same certificates and report exactly the names that lack one.
func TestSchedule_GuaranteesHoldUnderFaults(t *testing.T) {
	checkScenarios(t, 2*time.Hour, 3*time.Hour)
}

func TestSchedule_GuaranteesHoldUnderFaultsForDays(t *testing.T) {
	testkit.Long(t)
	checkScenarios(t, 6*time.Hour, day, 3*day)
}

func checkScenarios(t *testing.T, lifetimes ...time.Duration) {
	for seed := *firstSeed; seed < *firstSeed+*scenarioCount; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			live := []string{api, "www.example.test"}[:1+random.IntN(2)]
			names := slices.Clone(live)
			if random.IntN(3) == 0 {
				names = slices.Insert(names, random.IntN(2), deadName)
			}

			simulate(t, pick(random, lifetimes), names, func(w *simulation) {
				s := scenario{simulation: w, rng: random, live: live}
				s.run()
			})
		})
	}
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// scenario injects a series of faults into a simulation, with time to recover after each one.
type scenario struct {
	*simulation
	rng  *rand.Rand
	live []string // the names that point to the gateways

	timeline []string
	unshared []span // periods when the gateways couldn't rely on the shared row
	urgent   []time.Time
}

type span struct{ from, to time.Time }

func (s *scenario) run() {
	s.adviceInterval = pick(s.rng, []time.Duration{0, s.lifetime / 24})
	for range 1 + s.rng.IntN(3) {
		s.start()
	}
	s.advance(2 * validationTime)
	s.note("%d gateways have started, with the names %v and a lifetime of %v", len(s.running()), s.names, s.lifetime)

	for end := time.Now().Add(3 * s.lifetime); time.Now().Before(end) && !s.t.Failed(); {
		if s.rng.IntN(3) > 0 { // most faults begin just before or during a renewal
			s.watch(time.Until(renewalTime(s.running()[0].served(api))) + s.upTo(2*validationTime) - validationTime)
		}

		pick(s.rng, faults)(s)
		s.watch(s.lifetime / 5)
		s.checkRecovered()
	}

	s.checkOrders()
	if s.t.Failed() {
		s.t.Log("the scenario:\n" + strings.Join(s.timeline, "\n"))
	}
}

func (s *scenario) note(format string, args ...any) {
	s.timeline = append(s.timeline, time.Now().UTC().Format(time.DateTime)+" "+fmt.Sprintf(format, args...))
}

func (s *scenario) upTo(d time.Duration) time.Duration { return time.Duration(s.rng.Int64N(int64(d))) }

// shortOutage returns a random duration for a CA outage, short enough that no certificate expires.
func (s *scenario) shortOutage() time.Duration { return s.upTo(s.lifetime / 12) }

var faults = []func(*scenario){
	func(s *scenario) {
		s.note("the authority is down")
		s.authorityFails(s.shortOutage(), func(context.Context) error { return errRefused })
	},
	func(s *scenario) {
		s.note("the authority hangs")
		s.authorityFails(s.shortOutage(), hang)
	},
	func(s *scenario) {
		s.note("the ACME client panics")
		s.authorityFails(s.shortOutage(), func(context.Context) error { panic("index out of range") })
	},
	func(s *scenario) {
		s.note("the authority responds with 429, and an operator reloads and restarts")
		limited := s.shortOutage()
		end := time.Now().Add(limited)
		s.change(func() {
			s.failure = func(context.Context) error { return rateLimitError{errRefused, time.Until(end)} }
		})
		s.watch(limited / 2)
		pick(s.rng, s.running()).Reload()
		pick(s.rng, s.running()).restart()
		s.watch(time.Until(end))
		s.endFailure()
	},
	func(s *scenario) {
		s.note("the authority refuses the account")
		thumbprint := s.running()[0].current.Load().thumbprint
		s.change(func() { s.refusedAccounts[thumbprint] = true })
		s.untilRenewed() // the new account reaches the other gateways through the store, so the store must stay up until then
	},
	func(s *scenario) {
		s.note("the authority refuses orders that name the old certificate")
		s.change(func() { s.refusesReplaces = true })
		s.untilRenewed()
		s.change(func() { s.refusesReplaces = false })
	},
	func(s *scenario) {
		if len(s.running()) > 1 {
			s.note("the gateway that is nearest to the store can't reach the authority")
			s.firewallNearest(true)
			s.untilRenewed()
			s.firewallNearest(false)
		}
	},
	(*scenario).askForEarlyRenewal,

	func(s *scenario) {
		state := pick(s.rng, []storeState{storeIsDown, storeIsFrozen, storeIsFull, storeLosesReplies})
		s.note("the store %s", state)
		s.storeFails(state, func() { s.watch(s.upTo(s.lifetime)) })
	},
	func(s *scenario) {
		s.note("the row is lost or damaged")
		rows := lists.InMemory()
		if s.rng.IntN(2) == 0 {
			_ = rows.Put(s.t.Context(), listName, lists.Row{Key: lists.Key{Group: "acme", Name: idOf(directory)}, Value: []byte(`{"copies":["AAAA"]}`)})
		}
		s.storeFails(storeWorks, func() { s.change(func() { s.rows = rows }) })
	},
	func(s *scenario) {
		s.note("the secret is rotated, one gateway at a time")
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

	func(s *scenario) {
		s.note("a gateway crashes")
		s.startIn(pick(s.rng, s.running()).crash())
	},
	func(s *scenario) {
		s.note("a gateway with an empty directory replaces another")
		s.replaceOne()
	},
	func(s *scenario) {
		s.note("all gateways restart while the store and the authority are down")
		s.failWith(errRefused)
		s.storeFails(pick(s.rng, []storeState{storeIsDown, storeIsFrozen}), func() {
			for _, g := range s.running() {
				s.startIn(g.crash())
			}
			s.watch(s.shortOutage())
		})
		s.endFailure()
	},
}

func (s *scenario) authorityFails(duration time.Duration, failure func(context.Context) error) {
	s.change(func() { s.failure = failure })
	s.watch(duration)
	s.endFailure()
}

func (s *scenario) storeFails(state storeState, during func()) {
	began := time.Now()
	s.setStore(state)
	during()
	s.setStore(storeWorks)
	s.unshared = append(s.unshared, span{began, time.Now().Add(2 * mergeInterval)}) // one merge to write, and one to read
}

func (s *scenario) replaceOne() {
	pick(s.rng, s.running()).stop()
	s.start()
	s.checkHandshakes()
}

func (s *scenario) untilRenewed() {
	old := s.running()[0].served(api)
	for !s.t.Failed() && old.Equal(s.running()[0].served(api)) {
		s.watch(s.lifetime / 100)
	}
}

func (s *scenario) askForEarlyRenewal() {
	if s.adviceInterval == 0 {
		return
	}

	s.note("the authority asks for all certificates to be replaced")
	asked := time.Now().Truncate(time.Second)
	s.urgent = append(s.urgent, asked)
	s.change(func() { s.urgentBefore = asked })

	// A gateway whose last request for advice failed asks again after an hour.
	s.watch(max(min(s.adviceInterval, maxPause), adviceRetry) + 2*mergeInterval)
	for _, name := range s.live {
		if leaf := s.running()[0].served(name); leaf != nil && leaf.NotBefore.Before(asked) {
			s.t.Errorf("at %s, %s still has the certificate that the authority wants replaced", format(time.Now()), name)
		}
	}
}

// watch advances the clock, checking handshakes along the way.
func (s *scenario) watch(duration time.Duration) {
	for end := time.Now().Add(duration); !s.t.Failed(); s.advance(min(time.Until(end), s.lifetime/100)) {
		s.checkHandshakes()
		if !time.Now().Before(end) {
			return
		}
	}
}

func (s *scenario) checkHandshakes() {
	for i, g := range s.running() {
		for _, name := range s.live {
			if g.served(name) == nil {
				s.t.Log("the scenario:\n" + strings.Join(s.timeline, "\n"))
				s.t.Fatalf("at %s, gateway %d has no valid certificate for %s; its problems: %v", format(time.Now()), i, name, g.Problems())
			}
		}
	}
}

// checkRecovered checks the gateways long after a fault. It allows time for a renewal that may be in progress.
func (s *scenario) checkRecovered() {
	var wrong string
	for range 3 {
		if wrong = s.recoveryViolation(); wrong == "" {
			return
		}
		s.watch(mergeInterval)
	}
	s.t.Errorf("at %s, long after the last fault, %s", format(time.Now()), wrong)
}

func (s *scenario) recoveryViolation() string {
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

// checkOrders compares each order with the one before it.
func (s *scenario) checkOrders() {
	for _, name := range s.names {
		attempts := s.attemptsFor(name)
		for i := 1; i < len(attempts); i++ {
			if wrong := s.orderViolation(attempts[i-1], attempts[i]); wrong != "" {
				s.t.Errorf("the order for %s at %s %s; the one before began at %s", name, format(attempts[i].began), wrong, format(attempts[i-1].began))
			}
		}
	}
}

func (s *scenario) orderViolation(last, next attempt) string {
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
	case last.isIssued && !wasUrgent && gap < s.lifetime*2/3-time.Second: // certificate times are in whole seconds
		return fmt.Sprintf("replaces a certificate that is only %v old", gap)
	}
	return ""
}
