package reservations

import (
	"errors"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore/store"
)

const (
	fast = 2 * time.Millisecond
	slow = 5*fast + timeout/16 + 1
)

// call admits one request for each of the given store latencies, in order.
func (f *fixture) call(times ...time.Duration) {
	for _, takes := range times {
		f.store.respond(takes, nil)
		_ = f.admit(0, credits(1))
	}
}

// awaitEnd waits for the current suspension to end and returns how long that took.
func (f *fixture) awaitEnd() time.Duration {
	began := time.Now()
	for f.tracker.latencies.of(f.project).isSuspended(time.Now()) {
		time.Sleep(time.Second)
	}
	return time.Since(began)
}

func TestSuspension_RequiresTwoConsecutiveSlowCalls(t *testing.T) {
	for name, c := range map[string]struct {
		hasLocks bool
		times    []time.Duration
		suspends bool
	}{
		"two slow calls":         {true, []time.Duration{fast, slow, slow}, true},
		"two almost slow calls":  {true, []time.Duration{fast, slow - 1, slow - 1}, false},
		"a fast call in between": {true, []time.Duration{fast, slow, fast, slow}, false},
		"a distant store":        {true, []time.Duration{slow, slow, 2 * slow, 2 * slow}, false},
		"a store without locks":  {false, []time.Duration{fast, slow, slow}, false},
	} {
		inBubble(t, c.hasLocks, func(f *fixture) {
			f.call(c.times...)
			if got := f.tracker.TotalsRecentlySuspended(); got != c.suspends {
				f.Errorf("%s: suspended: %t, want %t", name, got, c.suspends)
			}
		})
	}
}

func TestSuspension_IsNotTriggeredBySingleStall(t *testing.T) {
	inBubble(t, true, func(f *fixture) {
		f.call(fast)
		f.store.respond(time.Second, nil)

		var calls sync.WaitGroup
		for range 10 {
			calls.Go(func() { _ = f.admit(0, credits(1)) })
			time.Sleep(10 * time.Millisecond)
		}
		calls.Wait()

		if f.tracker.TotalsRecentlySuspended() {
			f.Error("ten concurrent slow calls suspended the totals, want no suspension")
		}
	})
}

func TestSuspension_IgnoresCallsThatFailImmediately(t *testing.T) {
	inBubble(t, true, func(f *fixture) {
		f.call(slow)
		f.store.respond(0, store.ErrDown)
		_ = f.admit(0, credits(1))
		f.call(slow, slow)
		if f.tracker.TotalsRecentlySuspended() {
			f.Fatal("a refusal by the circuit breaker was counted as the fastest call, want it ignored")
		}

		f.call(fast, slow)
		f.store.respond(0, store.ErrDown)
		_ = f.admit(0, credits(1))
		f.call(slow)
		if !f.tracker.TotalsRecentlySuspended() {
			f.Error("a refusal by the circuit breaker ended a run of slow calls, want it ignored")
		}
	})
}

func TestSuspension_StopsSendingTotalsToStore(t *testing.T) {
	inBubble(t, true, func(f *fixture) {
		running, ending := f.keep(credits(2)), f.keep(credits(5))
		f.call(fast, slow, slow)
		f.store.respond(0, nil)
		f.store.take()

		if err := f.admit(0, credits(1)); !errors.Is(err, store.ErrNotApplied) {
			f.Errorf("a charge with only totals got the error %v, want ErrNotApplied", err)
		}
		if err := f.admit(100, credits(1)); err != nil {
			f.Errorf("a charge with a rate limit got the error %v, want none", err)
		}
		ending.Settle(f.Context(), 3, false)
		f.sleepUntil(3.2)
		f.want("during the suspension", "0s without totals")

		f.sleepUntil(7)
		running.Settle(f.Context(), 0, false)
		var got []string
		for _, call := range f.store.take() {
			got = append(got, f.describe(call)[len("3s "):])
		}
		want := []string{"credits: end 5@10 used 3", "credits: end 2@10 used 0, floor 70, renew 2", "credits: end 2@16 used 0, floor 70"}
		if !slices.Equal(got, want) {
			f.Errorf("after the suspension, the store got\n%q, want\n%q", got, want)
		}
	})
}

func TestSuspension_DurationDoublesWhenSlownessRecurs(t *testing.T) {
	inBubble(t, true, func(f *fixture) {
		var got []time.Duration
		for _, pause := range []time.Duration{0, 0, time.Minute, 0, 0, 0, historyWindow + time.Second} {
			time.Sleep(pause)
			if isWarned := f.tracker.TotalsRecentlySuspended(); pause > 0 && isWarned != (pause < historyWindow) {
				f.Errorf("%v after a suspension, TotalsRecentlySuspended returns %t, want %t", pause, isWarned, !isWarned)
			}

			f.call(fast, slow, slow)
			got = append(got, f.awaitEnd()/time.Second)
		}

		if want := []time.Duration{3, 6, 12, 24, 30, 30, 3}; !slices.Equal(got, want) {
			f.Errorf("the suspensions lasted %d seconds, want %d", got, want)
		}
	})
}

func TestSuspension_AdaptsToPermanentlySlowerStore(t *testing.T) {
	inBubble(t, true, func(f *fixture) {
		f.call(fast)
		for time.Since(f.start) < historyWindow+longestSuspension {
			f.call(slow)
			f.awaitEnd()
		}

		f.call(slow, slow, slow)
		if lasted := f.awaitEnd(); lasted > 0 {
			f.Errorf("after two minutes of only slow calls, the same latency suspended the totals for %v, want no suspension", lasted)
		}
	})
}

// twoShards puts the project uuid.Max on its own shard.
type twoShards struct {
	store.Split
	first, second fakeStore
}

func (s *twoShards) Part(project uuid.UUID) store.Store {
	if project == uuid.Max {
		return &s.second
	}
	return &s.first
}

func TestSuspension_AppliesToOneShard(t *testing.T) {
	all := newLatencyMonitors(&twoShards{}, store.Options{Timeout: timeout, Logger: slog.New(slog.DiscardHandler)})
	now := time.Now()
	for _, takes := range []time.Duration{fast, slow, slow} {
		all.of(uuid.Max).update(now, takes, true)
		all.of(uuid.Nil).update(now, fast, true)
		now = now.Add(takes)
	}

	if slowOne, fastOne := all.of(uuid.Max).isSuspended(now), all.of(uuid.Nil).isSuspended(now); !slowOne || fastOne {
		t.Errorf("the slow shard is suspended: %t, and the fast one: %t; want only the slow one", slowOne, fastOne)
	}
}
