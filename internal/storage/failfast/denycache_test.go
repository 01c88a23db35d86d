package failfast_test

import (
	"context"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/failfast"
	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

func TestDenyCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const clockOffset = 17 * time.Hour // how far ahead the store's clock is
		f := &fakeStore{decision: func() store.Decision {
			now := time.Now().Add(clockOffset).UTC()
			return store.Decision{At: now, Quota: ratelimit.NewResult(false, 20, 20, now)}
		}}
		c := failfast.NewDenyCache(f)
		decide := func(project uuid.UUID, limit int64) store.Decision {
			d, err := c.Decide(t.Context(), ratelimit.Charge{Project: project, Limit: limit}, lockcore.Command{})
			if err != nil {
				t.Fatal(err)
			}
			return d
		}
		wantCalls := func(want int, when string) {
			t.Helper()
			if got, _ := f.counts(); got != want {
				t.Fatalf("%s: the store was asked %d times, want %d", when, got, want)
			}
		}

		time.Sleep(30500 * time.Millisecond) // synctest's clock starts on a minute boundary
		project := uuid.New()
		first := decide(project, 20)
		time.Sleep(900 * time.Millisecond)
		cached := decide(project, 20)
		wantCalls(1, "same window")
		if got := ratelimit.CeilSeconds(cached.Quota.Reset.Sub(cached.At)); cached.Quota != first.Quota || got != 29 {
			t.Errorf("cached %+v with Retry-After %d, want %+v with 29", cached.Quota, got, first.Quota)
		}

		decide(uuid.New(), 20)
		wantCalls(2, "another project")
		time.Sleep(29 * time.Second) // the Retry-After value
		decide(project, 20)
		wantCalls(3, "next window")
		decide(project, 21)
		wantCalls(4, "another limit")
	})
}

// quotaStore is a Store that only enforces a quota. It treats locktest.Me as the lock holder, and tests can shift its clock.
type quotaStore struct {
	fakeStore
	jump   time.Duration
	window ratelimit.Window
}

func (q *quotaStore) Decide(_ context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.decisions++
	now := time.Now().Add(q.jump)
	d := store.Decision{At: now}
	q.window, d.Quota = ratelimit.Take(q.window, charge, command.Owner == locktest.Me, now)
	return d, nil
}

// testExhausted runs a test in a synctest bubble, with a project that has used up its quota.
func testExhausted(t *testing.T, test func(t *testing.T, q *quotaStore, decide func(lockcore.Op, uuid.UUID) bool)) {
	synctest.Test(t, func(t *testing.T) {
		q := &quotaStore{}
		c := failfast.NewDenyCache(q)
		decide := func(op lockcore.Op, owner uuid.UUID) bool {
			d, err := c.Decide(t.Context(), ratelimit.Charge{Limit: 1, Reserve: 10}, lockcore.Command{Op: op, Key: "key", Owner: owner})
			if err != nil {
				t.Fatal(err)
			}
			return d.Quota.Admitted
		}
		if !decide(lockcore.Read, uuid.Nil) || decide(lockcore.Read, uuid.Nil) {
			t.Fatal("with a quota of 1, want the first read admitted and the second refused")
		}
		test(t, q, decide)
	})
}

func TestDenyCache_AdmitsAgainAfterClockJump(t *testing.T) {
	testExhausted(t, func(t *testing.T, q *quotaStore, decide func(lockcore.Op, uuid.UUID) bool) {
		q.jump = time.Minute
		time.Sleep(time.Second)
		if !decide(lockcore.Read, uuid.Nil) {
			t.Error("a read was refused after the store's clock jumped to the next minute, want it admitted")
		}
	})
}

func TestDenyCache_QueriesStoreOncePerSecond(t *testing.T) {
	testExhausted(t, func(t *testing.T, q *quotaStore, decide func(lockcore.Op, uuid.UUID) bool) {
		before, _ := q.counts()
		for range 10_000 {
			time.Sleep(time.Millisecond)
			decide(lockcore.Acquire, locktest.Other)
		}
		if after, _ := q.counts(); after-before > 10 {
			t.Errorf("a flood of 10 s reached the store %d times, want 10", after-before)
		}
	})
}

func TestDenyCache_LetsHoldersUseTheReserve(t *testing.T) {
	testExhausted(t, func(t *testing.T, q *quotaStore, decide func(lockcore.Op, uuid.UUID) bool) {
		before, _ := q.counts()
		for range 5 {
			for range 100 {
				if decide(lockcore.Renew, locktest.Other) {
					t.Fatal("admitted a renewal by another owner")
				}
			}
			if !decide(lockcore.Renew, locktest.Me) {
				t.Fatal("refused a renewal by the holder")
			}
		}
		decide(lockcore.Release, locktest.Other) // a release can succeed even when a renewal can't
		if after, _ := q.counts(); after-before != 7 {
			t.Errorf("the store was asked %d times, want 7", after-before)
		}
	})
}

func TestDenyCache_SlowsFloodWithNewTokens(t *testing.T) {
	testExhausted(t, func(t *testing.T, _ *quotaStore, decide func(lockcore.Op, uuid.UUID) bool) {
		start := time.Now()
		for range 5001 {
			decide(lockcore.Release, uuid.New())
		}
		if took := time.Since(start); took != 4*time.Second {
			t.Errorf("the flood took %v, want 1000 requests immediately and then 1000 per second", took)
		}
	})
}

// ruleStore is an in-memory Store that applies the real lock and quota rules to one project.
type ruleStore struct {
	fakeStore
	window  ratelimit.Window
	callers map[uuid.UUID]ratelimit.Window
	days    map[uuid.UUID]ratelimit.Day
	locks   map[string]lockcore.State
}

func newRuleStore() *ruleStore {
	return &ruleStore{callers: map[uuid.UUID]ratelimit.Window{}, days: map[uuid.UUID]ratelimit.Day{}, locks: map[string]lockcore.State{}}
}

func (s *ruleStore) Decide(_ context.Context, charge ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.decisions++
	before := store.Records{Lock: s.locks[command.Key], Quota: ratelimit.Windows{Project: s.window, Caller: s.callers[charge.Caller]}}
	before.Quota.Day = s.days[charge.Caller]
	after, d := store.Apply(before, charge, command, time.Now())
	s.days[charge.Caller] = after.Quota.Day
	s.locks[command.Key], s.window, s.callers[charge.Caller] = after.Lock, after.Quota.Project, after.Quota.Caller
	return d, nil
}

func TestDenyCache_HoldersKeepLocksDespiteRunawayClient(t *testing.T) {
	own := func() uuid.UUID { return locktest.Other }
	for name, runaway := range map[string]struct {
		op    lockcore.Op
		key   string
		owner func() uuid.UUID
	}{
		"acquires":                 {lockcore.Acquire, "0", uuid.New},
		"releases with new tokens": {lockcore.Release, "0", uuid.New},
		"renews with new tokens":   {lockcore.Renew, "0", uuid.New},
		"renews its own lease":     {lockcore.Renew, "own", own},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := failfast.NewDenyCache(newRuleStore())
			owns := func(op lockcore.Op, key string, owner uuid.UUID) bool {
				command := lockcore.Command{Op: op, Key: key, Owner: owner, TTL: 30 * time.Second}
				d, err := c.Decide(t.Context(), ratelimit.Charge{Limit: 600, Reserve: 600}, command)
				return err == nil && locktest.Owns(d.Lease.Verdict)
			}
			holdersSend := func(op lockcore.Op) {
				for holder := range 10 {
					if !owns(op, strconv.Itoa(holder), locktest.Me) {
						t.Fatalf("while a runaway client %s: the %v by holder %d failed", name, op, holder)
					}
				}
			}
			holdersSend(lockcore.Acquire)
			owns(lockcore.Acquire, "own", own())
			for range 6 {
				for range 2000 { // for 10 s
					owns(runaway.op, runaway.key, runaway.owner())
					time.Sleep(5 * time.Millisecond)
				}
				holdersSend(lockcore.Renew)
			}
			if runaway.key == "own" && !owns(lockcore.Renew, "own", own()) {
				t.Error("the runaway client lost its own lock")
			}
		})
	}
}

func TestDenyCache_DistinguishesCallerLimitFromProjectLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newRuleStore()
		c := failfast.NewDenyCache(s)
		for i, want := range []struct {
			caller               byte
			admitted, overCaller bool
			asked                int
		}{
			{1, true, false, 1},
			{1, false, true, 2},
			{1, false, true, 2},
			{2, true, false, 3}, // uses up the project's limit
			{3, false, false, 4},
			{4, false, false, 4},
		} {
			charge := ratelimit.Charge{Counter: ratelimit.Requests, Limit: 2, Caller: uuid.UUID{want.caller}, CallerLimit: 1}
			d, err := c.Decide(t.Context(), charge, lockcore.Command{})
			if asked, _ := s.counts(); err != nil || d.Quota.Admitted != want.admitted || d.Quota.OverCallerLimit() != want.overCaller || asked != want.asked {
				t.Fatalf("request %d: got %+v, %v after %d store calls; want %+v", i+1, d.Quota, err, asked, want)
			}
		}
	})
}

func TestDenyCache_RefusesCallerOverDailyLimitUntilMidnight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newRuleStore()
		c := failfast.NewDenyCache(s)
		time.Sleep(ratelimit.DayLength - 200*time.Millisecond) // synctest's clock starts at midnight
		for _, want := range []struct {
			name              string
			pause             time.Duration
			caller            byte
			admitted, overDay bool
			today             int64
			asked             int
		}{
			{"first request", 0, 1, true, false, 1, 1},
			{"over the day", 0, 1, false, true, 1, 2},
			{"again, from memory", 100 * time.Millisecond, 1, false, true, 1, 2},
			{"another caller", 0, 2, true, false, 1, 3},
			{"over the project's minute", 0, 3, false, false, 0, 4},
			{"the project's refusal, from memory", 0, 4, false, false, 0, 4},
			{"midnight", 100 * time.Millisecond, 1, true, false, 1, 5},
		} {
			time.Sleep(want.pause)
			charge := ratelimit.Charge{Counter: ratelimit.Requests, Limit: 2, Caller: uuid.UUID{want.caller}, CallerDayLimit: 1}
			d, err := c.Decide(t.Context(), charge, lockcore.Command{})

			asked, _ := s.counts()
			isRight := d.Quota.Admitted == want.admitted && d.Quota.OverCallerDayLimit() == want.overDay && d.Quota.CallerDayUsed == want.today
			if err != nil || !isRight || asked != want.asked {
				t.Fatalf("Decide: got %+v, %v after %d store calls; want %+v", d.Quota, err, asked, want)
			}
		}
	})
}

func TestDenyCache_ForwardsUnchargedPollsToStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		isFree := false
		f := &fakeStore{decision: func() store.Decision {
			return store.Decision{At: time.Now(), Quota: ratelimit.NewResult(isFree, 20, 20, time.Now()), Turn: lockcore.Turn{Free: isFree}}
		}}
		c, charge := failfast.NewDenyCache(f), ratelimit.Charge{Project: uuid.New(), Limit: 20, Reserve: 5}
		asksStore := func(command lockcore.Command) bool {
			before, _ := f.counts()
			_, _ = c.Decide(t.Context(), charge, command) // the fake doesn't fail
			after, _ := f.counts()
			return after > before
		}
		poll := func(owner uuid.UUID) lockcore.Command {
			return lockcore.Command{Op: lockcore.Acquire, Owner: owner, Poll: lockcore.Poll{Gateway: 1}}
		}
		asksStore(lockcore.Command{})
		if !asksStore(poll(locktest.Other)) || asksStore(poll(locktest.Other)) {
			t.Error("want only a lock token's first poll to reach the store")
		}
		isFree = true
		first, second := asksStore(poll(locktest.Me)), asksStore(poll(locktest.Me))
		if !first || !second || asksStore(lockcore.Command{}) {
			t.Error("want uncharged polls to reach the store, and other requests to still be refused from the cache")
		}

		isFree = false
		start := time.Now()
		for range 1100 {
			asksStore(poll(uuid.New()))
		}
		flooded := time.Now()
		asksStore(lockcore.Command{Op: lockcore.Renew, Owner: locktest.Me})
		if flooded.Sub(start) < 99*time.Millisecond || time.Since(flooded) > 0 {
			t.Errorf("a flood of polls took %v and the next renewal took %v; want at least 99ms and no delay", flooded.Sub(start), time.Since(flooded))
		}
	})
}

// A waiter can be granted its lock through any gateway while the quota is used up. A cached refusal of its token is then stale.
func TestDenyCache_RefusedTokenCanBecomeHolder(t *testing.T) {
	for _, op := range []lockcore.Op{lockcore.Renew, lockcore.Release} {
		synctest.Test(t, func(t *testing.T) {
			s := newRuleStore()
			c, charge := failfast.NewDenyCache(s), ratelimit.Charge{Limit: 1, Reserve: 10}
			isAdmitted := func(at store.Store, charge ratelimit.Charge, op lockcore.Op) bool {
				d, err := at.Decide(t.Context(), charge, lockcore.Command{Op: op, Key: "key", Owner: locktest.Me, TTL: 30 * time.Second})
				return err == nil && d.Quota.Admitted
			}
			if !isAdmitted(c, charge, lockcore.Read) || isAdmitted(c, charge, op) || !isAdmitted(s, charge.Repeat(), lockcore.Acquire) {
				t.Fatal("want a refusal, and then a lease for the same token")
			}
			time.Sleep(2 * time.Second)
			isAdmitted(c, charge, lockcore.Read) // other requests keep the project's refusal fresh
			if !isAdmitted(c, charge, op) {
				t.Errorf("the holder's %v was refused", op)
			}
		})
	}
}
