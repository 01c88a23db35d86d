package autotls

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

var onlyAPI = []string{api}

// pauses returns the times between the end of each order for a name and the beginning of the next.
func (w *simulation) pauses(name string) (all []time.Duration) {
	attempts := w.attemptsFor(name)
	for i := 1; i < len(attempts); i++ {
		all = append(all, attempts[i].began.Sub(attempts[i-1].ended))
	}
	return all
}

func (w *simulation) wantPauses(name string, want ...time.Duration) {
	w.t.Helper()
	if got := w.pauses(name); len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
		w.t.Errorf("the pauses between the orders for %s are %v, want them to begin with %v", name, got, want)
	}
}

func TestSchedule_BackoffDoublesAcrossGateways(t *testing.T) {
	simulate(t, day, []string{deadName}, func(w *simulation) {
		w.start()
		w.start()
		w.advance(21 * time.Hour)

		const m = time.Minute
		w.wantPauses(deadName, m, 2*m, 4*m, 8*m, 16*m, 32*m, 64*m, 128*m, 256*m, 6*time.Hour, 6*time.Hour)
	})
}

func TestSchedule_BackoffIsCappedForShortLifetime(t *testing.T) {
	simulate(t, time.Hour, onlyAPI, func(w *simulation) {
		w.start()
		w.advance(time.Minute)
		w.failWith(errRefused)
		w.advance(time.Hour)

		const s = time.Second // each backoff includes a 10s head start for other gateways, even if there are none
		w.wantPauses(api, 40*time.Minute, 70*s, 130*s, 160*s, 160*s)
		for i, a := range w.attemptsFor(api)[1:] {
			if got, want := a.replaces != nil, i%2 == 0; got != want {
				t.Errorf("attempt %d of a renewal names the old certificate: %v, want %v", i+1, got, want)
			}
		}
	})
}

func TestSchedule_StartAndReloadSkipBackoffButNotRetryAfter(t *testing.T) {
	simulate(t, day, onlyAPI, func(w *simulation) {
		w.failWith(errRefused)
		g := w.start()
		w.advance(10 * time.Second)
		g.Reload()
		w.advance(10 * time.Second)
		w.wantAttempts("after a reload", api, 2)

		g = g.restart()
		w.advance(10 * time.Second)
		w.wantAttempts("after a restart", api, 3)

		w.failWith(rateLimitError{errRefused, 3 * day})
		w.start()
		w.advance(10 * time.Second)
		w.wantAttempts("after another gateway's start", api, 4)

		w.endFailure()
		w.advance(2 * time.Minute)
		w.setStore(storeIsDown) // the Retry-After deadline is also saved in the file
		g.restart().Reload()
		w.advance(5 * time.Minute)
		w.setStore(storeWorks)
		w.advance(day - 10*time.Minute)
		w.wantAttempts("within a day after a 429", api, 4)

		w.advance(5 * time.Minute)
		w.wantAttempts("a day after a 429 that asked for three days", api, 5)
	})
}

func TestSchedule_IgnoresTimesFromAWrongClock(t *testing.T) {
	for ahead, want := range map[time.Duration]int{24 * time.Hour: 1, 26 * time.Hour: 2} {
		for field, set := range map[string]func(*entry, time.Time){
			"hold":  func(e *entry, at time.Time) { e.HeldUntil = at },
			"pause": func(e *entry, at time.Time) { e.PausedUntil = at },
		} {
			simulate(t, day, []string{deadName}, func(w *simulation) {
				w.start()
				w.advance(10 * time.Second)

				w.changeRow(func(s state) {
					e := entry{Failures: 1, Changed: time.Now().Add(ahead)}
					set(&e, e.Changed)
					s.Names[deadName] = e
				})
				w.advance(2 * time.Minute)
				w.wantAttempts(fmt.Sprintf("with a %s that ends in %v", field, ahead), deadName, want)
			})
		}
	}
}

func TestSchedule_KeepsOwnBackoffIfPeerClockIsWrong(t *testing.T) {
	simulate(t, day, []string{deadName}, func(w *simulation) {
		g := w.start()
		for range 60 {
			w.advance(10 * time.Second)
			w.changeRow(func(s state) { s.set(deadName, entry{Failures: 9, PausedUntil: time.Now().Add(30 * day)}) })
			g.SetSecrets(w.secrets) // causes a merge
		}
		w.wantAttempts("in ten minutes", deadName, 2)
	})
}

// changeRow modifies the shared row, as another gateway would.
func (w *simulation) changeRow(change func(state)) {
	w.t.Helper()
	err := row{w.rows, directory, w.secrets}.update(w.t.Context(), false, func(s state) state {
		s = s.clone()
		change(s)
		return s
	})
	if err != nil {
		w.t.Fatal(err)
	}
}

func TestSchedule_TakesOverOrderAfterStopOrCrash(t *testing.T) {
	for name, c := range map[string]struct {
		end    func(*node)
		within time.Duration
		after  time.Duration
	}{
		"after a stop":  {end: (*node).stop, within: 3 * time.Second},
		"after a crash": {end: func(g *node) { g.crash() }, within: 2*time.Minute + time.Second, after: 2 * time.Minute},
	} {
		simulate(t, day, onlyAPI, func(w *simulation) {
			first := w.start()
			w.advance(time.Second)
			w.start()
			c.end(first)
			w.advance(5 * time.Minute)

			attempts := w.attemptsFor(api)
			if gap := attempts[len(attempts)-1].began.Sub(attempts[0].began); len(attempts) != 2 || gap > c.within || gap < c.after {
				t.Errorf("%s: %d orders within %v, want the second one %v to %v after the first", name, len(attempts), gap, c.after, c.within)
			}
		})
	}
}

func TestSchedule_GatewayWithoutCertificatePollsEverySecond(t *testing.T) {
	const www = "www.example.test"
	for lacking, prepare := range map[string]func(*simulation){
		"any certificate": func(*simulation) {},
		"one of two certificates": func(w *simulation) {
			w.names = []string{www}
			first := w.start()
			w.advance(2 * validationTime)
			first.stop()
			w.names = []string{www, api}
		},
		"a valid certificate": func(w *simulation) {
			first := w.start()
			w.advance(2 * validationTime)
			first.stop()
			w.advance(2 * day)
		},
	} {
		simulate(t, day, onlyAPI, func(w *simulation) {
			prepare(w)
			w.usesRealMergeRate = true
			w.failWith(errRefused)
			reloaded := w.start()
			w.advance(5 * time.Second)
			other := w.start()
			w.advance(5 * time.Second)

			w.endFailure()
			reloaded.Reload()
			w.advance(validationTime + 2*time.Second)
			if other.served(api) == nil {
				t.Errorf("a gateway that lacks %s doesn't serve the new one two seconds after another gateway obtained it", lacking)
			}
		})
	}
}

func TestSchedule_OrdersNothingAfterLearningOfARenewal(t *testing.T) {
	simulate(t, day, onlyAPI, func(w *simulation) {
		renewing, stopped := w.start(), w.start()
		w.advance(2 * validationTime)
		stopped.stop()
		w.advance(20 * time.Hour) // the hold that follows the renewal has also ended

		// The gateway starts with a certificate that is due for renewal, and first reads the row when it tries to claim the name.
		w.setStore(storeIsDown)
		late := w.startIn(stopped.config.Folder)
		w.advance(5 * time.Second)
		w.setStore(storeWorks)
		w.advance(time.Minute)

		w.wantAttempts("after the first order and one renewal", api, 2)
		if !late.served(api).Equal(renewing.served(api)) {
			t.Error("the gateways serve different certificates")
		}
	})
}

func TestSchedule_AllowsSlowStoreItsFullTimeout(t *testing.T) {
	simulate(t, day, onlyAPI, func(w *simulation) {
		w.storeTimeout = 4 * time.Second
		w.storeLatency = 3 * time.Second
		first := w.start()
		w.advance(10 * time.Second)
		w.wantAttempts("after a merge and a claim", api, 1)

		w.storeTimeout = 10 * time.Second // also the timeout for stop
		first.stop()
		if row, _ := (row{nil, directory, w.secrets}).open(w.storedRow()); strings.Contains(string(row), `"ordering"`) {
			t.Error("a gateway that stopped during its order still holds the claim")
		}

		w.start()
		w.advance(time.Minute)
		w.change(func() { w.storeLatency = 15 * time.Second }) // the first call also has to connect
		g := w.start()
		if g.served(api) == nil {
			t.Error("a gateway with an empty directory started without the other gateway's certificate")
		}

		w.names = []string{api, deadName}
		w.setStore(storeIsFrozen)
		g.crash()
		began := time.Now()
		if w.startIn(g.config.Folder); time.Since(began) > 2*time.Second {
			t.Errorf("a gateway that can serve one of its names waited %v for the store, want at most 2s", time.Since(began))
		}
	})
}

func TestSchedule_AnotherGatewayRetriesFailedOrder(t *testing.T) {
	simulate(t, 3*time.Hour, onlyAPI, func(w *simulation) {
		w.start()
		w.start()
		w.advance(time.Minute)
		w.firewallNearest(true)
		w.advance(2*time.Hour + time.Minute)
		w.wantAttempts("two minutes into a renewal that only one gateway can order", api, 2)
	})
}

func TestSchedule_OrdersWithoutStoreAfterOneMinuteOutage(t *testing.T) {
	for _, state := range []storeState{storeIsDown, storeIsFrozen, storeIsFull} {
		simulate(t, day, onlyAPI, func(w *simulation) {
			w.setStore(state)
			began := time.Now()
			g := w.start()
			if waited := time.Since(began); waited > 4*time.Second {
				t.Errorf("while the store %s, the start takes %v, want at most 4s", state, waited)
			}

			w.advance(53 * time.Second)
			w.wantAttempts("in the first minute in which the store "+string(state), api, 0)
			w.advance(20 * time.Second)
			if g.served(api) == nil {
				t.Errorf("the store %s for over a minute, and the gateway has no certificate", state)
			}
		})
	}
}

func TestSchedule_OrdersImmediatelyWithoutSecret(t *testing.T) {
	simulate(t, day, onlyAPI, func(w *simulation) {
		w.secrets = nil
		g := w.start()
		w.advance(2 * validationTime)

		if rows, _ := w.rows.Rows(t.Context(), listName, ""); g.served(api) == nil || len(rows) > 0 {
			t.Errorf("the gateway has a certificate: %v, and the store has %d rows; want a certificate, and no row", g.served(api) != nil, len(rows))
		}
	})
}

func TestSchedule_PollsForAdviceAtClampedRetryAfter(t *testing.T) {
	for retryAfter, want := range map[time.Duration]time.Duration{time.Second: time.Minute, time.Hour: time.Hour, 3 * day: 6 * time.Hour} {
		simulate(t, 90*day, onlyAPI, func(w *simulation) {
			w.adviceInterval = retryAfter
			w.start()
			w.advance(2*want + 30*time.Second)

			adviceRequests := locked(w, func() []time.Time { return w.adviceRequests })
			if len(adviceRequests) != 3 || adviceRequests[2].Sub(adviceRequests[1]) != want {
				t.Errorf("with a Retry-After of %v, the gateway asks at %v; want three times, every %v", retryAfter, adviceRequests, want)
			}
		})
	}
}

func TestSchedule_WaitsAfterASuccess(t *testing.T) {
	for lifetime, want := range map[time.Duration]time.Duration{90 * day: time.Hour, 4 * time.Hour: 10 * time.Minute} {
		simulate(t, lifetime, onlyAPI, func(w *simulation) {
			w.adviceInterval = time.Minute
			w.urgentBefore = time.Now().Add(day) // the authority wants every certificate replaced immediately
			g := w.start()
			w.start()
			w.advance(want / 2)
			g.restart().Reload()
			w.advance(2 * want)
			w.wantPauses(api, want, want)
		})
	}
}

func TestSchedule_ReplacesARefusedAccountOnce(t *testing.T) {
	simulate(t, day, []string{api, "www.example.test"}, func(w *simulation) {
		gateways := []*node{w.start(), w.start(), w.start()}
		w.advance(time.Minute)
		refused := gateways[0].current.Load().thumbprint
		w.change(func() { w.refusedAccounts[refused] = true })
		w.advance(17 * time.Hour)

		w.wantAttempts("after the first order, a refusal and a renewal", api, 3)
		for i, g := range gateways {
			if s := g.current.Load(); s.Account.Generation != 1 || s.thumbprint != gateways[0].current.Load().thumbprint {
				t.Errorf("gateway %d has account %s after %d replacements, want the same account as the others after 1", i, s.thumbprint, s.Account.Generation)
			}
		}
	})
}

func TestSchedule_HungOrderDoesNotBlockOtherNames(t *testing.T) {
	simulate(t, day, []string{hangingName, api}, func(w *simulation) {
		g := w.start()
		w.advance(2 * validationTime)
		if g.served(api) == nil {
			t.Error("the second name has no certificate while the order for the first one hangs")
		}

		w.advance(orderHold)
		if got := g.notObtained(hangingName); !strings.Contains(got, "deadline exceeded") {
			t.Errorf("after two minutes, the gateway reports %q, want a timeout", got)
		}
	})
}

func TestSchedule_LimitsConcurrentOrders(t *testing.T) {
	var names []string
	for i := range 10 {
		names = append(names, fmt.Sprint("host", i, ".example.test"))
	}

	simulate(t, day, names, func(w *simulation) {
		g := w.start()
		w.advance(time.Second)
		if got := locked(w, func() int { return len(w.attempts) }); got != 4 {
			t.Errorf("%d orders run concurrently, want 4", got)
		}

		w.advance(4 * validationTime)
		if problems := g.Problems(); len(problems) > 0 {
			t.Errorf("after three rounds of orders: %v; want no problem", problems)
		}
	})
}
