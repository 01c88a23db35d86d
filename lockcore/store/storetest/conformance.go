// Package storetest is the conformance suite for store implementations. To use it, call [Run] from a test.
package storetest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// Harness holds an empty store under test.
type Harness struct {
	Store  store.Store
	SetNow func(time.Time) // freezes the store's clock at the given time

	released chan string
}

// NewHarness returns a Harness for s. The store must call Report whenever a lock with waiters is released.
func NewHarness(s store.Store, setNow func(time.Time)) Harness {
	return Harness{Store: s, SetNow: setNow, released: make(chan string, 1)}
}

// Report records that a lock was released.
func (h Harness) Report(_ uuid.UUID, key string) {
	select {
	case h.released <- key:
	default:
	}
}

// Run tests that a store satisfies the store.Store contract. It calls open once per test.
func Run(t *testing.T, open func(t *testing.T) Harness) {
	runAll(t, open, []test{
		{"phases of a lease", testPhases},
		{"takeover", testTakeover},
		{"fencing tokens rise", testFencing},
		{"projects and keys are separate", testNamesApart},
		{"every admitted request counts", testCounting},
		{"lock and forwarded requests are counted separately", testSeparateCounters},
		{"quota exceeded", testLimit},
		{"quota with parallel requests", testParallelLimit},
		{"reserve for holders", testReserve},
		{"lease limit", testLeaseLimit},
		{"free all locks of a project", testFreeAll},
		{"list", testList},
		{"releases are reported to those who wait", testReleased},
		{"one of many parallel acquires wins", testParallelAcquire},
		{"random histories match the rules", testRandomHistories},
		{"context done", testCanceledContext},
		{"closed", testClosed},
		{"ping", testPing},
	})
}

type test struct {
	name string
	run  func(*testing.T, *driver)
}

func runAll(t *testing.T, open func(t *testing.T) Harness, tests []test) {
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			h := open(t)
			d := &driver{Harness: h, t: t, project: uuid.New(), limit: 1_000_000}
			d.at(0)
			test.run(t, d)
		})
	}
}

// driver sends one test's commands to the store.
type driver struct {
	Harness
	t       *testing.T
	project uuid.UUID
	limit   int64
	now     time.Time
}

// at sets the store's clock to T + offset.
func (d *driver) at(offset time.Duration) {
	d.now = locktest.T.Add(offset)
	d.SetNow(d.now)
}

func (d *driver) decide(op lockcore.Op, owner uuid.UUID, ttl time.Duration) store.Decision {
	return d.decideKey(d.project, "key", op, owner, ttl)
}

func (d *driver) decideKey(project uuid.UUID, key string, op lockcore.Op, owner uuid.UUID, ttl time.Duration) store.Decision {
	d.t.Helper()
	return d.run(ratelimit.Charge{Project: project, Limit: d.limit}, lockcore.Command{Op: op, Key: key, Owner: owner, TTL: ttl})
}

func (d *driver) run(charge ratelimit.Charge, command lockcore.Command) store.Decision {
	d.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	got, err := d.Store.Decide(ctx, charge, command)
	if err != nil {
		d.t.Fatalf("%v: %v", command.Op, err)
	}
	return got
}

// expect runs a command and checks its verdict.
func (d *driver) expect(want lockcore.Verdict, op lockcore.Op, owner uuid.UUID, ttl time.Duration) lockcore.Result {
	d.t.Helper()
	got := d.decide(op, owner, ttl)
	if got.Lease.Verdict != want {
		d.t.Fatalf("%v at T%+v: %v, want %v", op, d.now.Sub(locktest.T), got.Lease.Verdict, want)
	}
	if !got.At.Equal(d.now) {
		d.t.Fatalf("decided at T%+v, want T%+v", got.At.Sub(locktest.T), d.now.Sub(locktest.T))
	}
	return got.Lease
}

func (d *driver) expectHeld(want bool) {
	d.t.Helper()
	if got := d.expect(lockcore.Observed, lockcore.Read, uuid.Nil, 0); got.Held() != want {
		d.t.Fatalf("at T%+v held is %v, want %v", d.now.Sub(locktest.T), got.Held(), want)
	}
}

const ttl = 5 * time.Second

func testPhases(t *testing.T, d *driver) {
	first := d.expect(lockcore.Granted, lockcore.Acquire, locktest.Me, ttl)
	if want := d.now.Add(ttl); !first.ExpiresAt.Equal(want) {
		t.Fatalf("expires at %v, want %v", first.ExpiresAt, want)
	}

	d.at(ttl - lockcore.Margin - time.Microsecond) // the last instant of the held phase
	again := d.expect(lockcore.Extended, lockcore.Acquire, locktest.Me, 2*ttl)
	renewed := d.expect(lockcore.Extended, lockcore.Renew, locktest.Me, ttl)
	if again.FencingToken != first.FencingToken || renewed.FencingToken != first.FencingToken {
		t.Fatalf("extending changed the token: %d, %d, %d", first.FencingToken, again.FencingToken, renewed.FencingToken)
	}

	e := renewed.ExpiresAt.Sub(locktest.T)
	for _, at := range []time.Duration{e - lockcore.Margin, e - time.Microsecond, e, e + lockcore.Grace - time.Microsecond} { // the closing and grace phases
		d.at(at)
		d.expect(lockcore.OwnershipLost, lockcore.Acquire, locktest.Me, ttl)
		d.expect(lockcore.OwnershipLost, lockcore.Renew, locktest.Me, ttl)
		d.expect(lockcore.OwnershipLost, lockcore.Renew, locktest.Other, ttl)
		d.expect(lockcore.OwnershipLost, lockcore.Release, locktest.Other, 0)
		refused := d.expect(lockcore.LockHeld, lockcore.Acquire, locktest.Other, ttl)
		if want := locktest.T.Add(e + lockcore.Grace); !refused.AvailableAt().Equal(want) {
			t.Fatalf("available at %v, want %v", refused.AvailableAt(), want)
		}
		d.expectHeld(true)
	}

	d.at(e + lockcore.Grace) // the lock is free
	d.expectHeld(false)
	d.expect(lockcore.OwnershipLost, lockcore.Renew, locktest.Me, ttl)
	d.expectHeld(false)
	taken := d.expect(lockcore.TakenOver, lockcore.Acquire, locktest.Other, ttl)
	if taken.FencingToken <= first.FencingToken {
		t.Fatalf("new token %d is not above %d", taken.FencingToken, first.FencingToken)
	}

	d.expect(lockcore.OwnershipLost, lockcore.Release, locktest.Me, 0) // a late release
	d.expectHeld(true)
	d.expect(lockcore.Released, lockcore.Release, locktest.Other, 0)
	d.expectHeld(false)
	d.expect(lockcore.Released, lockcore.Release, locktest.Other, 0)
}

func testTakeover(_ *testing.T, d *driver) {
	purgeable := ttl + lockcore.Grace + lockcore.TakeoverWindow
	for round, c := range []struct {
		after time.Duration
		by    uuid.UUID
		want  lockcore.Verdict
	}{
		{ttl + lockcore.Grace, locktest.Other, lockcore.TakenOver},
		{purgeable - time.Microsecond, locktest.Other, lockcore.TakenOver},
		{purgeable, locktest.Other, lockcore.Granted},
		{ttl + lockcore.Grace, locktest.Me, lockcore.Granted}, // the same owner again
	} {
		start := time.Duration(round) * time.Hour
		d.at(start)
		d.expect(lockcore.Granted, lockcore.Acquire, locktest.Me, ttl)
		d.at(start + c.after)
		d.expectHeld(false)
		d.expect(c.want, lockcore.Acquire, c.by, ttl)
	}

	d.expect(lockcore.Released, lockcore.Release, locktest.Me, 0)
	d.expect(lockcore.Granted, lockcore.Acquire, locktest.Other, ttl) // not a takeover, because the last lease was released
}

func testFencing(t *testing.T, d *driver) {
	var last int64
	for round, end := range []func(){
		func() { d.expect(lockcore.Released, lockcore.Release, locktest.Me, 0) },
		func() { d.expect(lockcore.Released, lockcore.ForceRelease, uuid.Nil, 0) },
		func() { d.at(time.Minute) },
		func() {},
	} {
		got := d.expect(lockcore.Granted, lockcore.Acquire, locktest.Me, ttl)
		if got.FencingToken <= last {
			t.Fatalf("round %d: token %d is not above %d", round, got.FencingToken, last)
		}
		last = got.FencingToken
		end()
	}
}

func testNamesApart(t *testing.T, d *driver) {
	d.limit = 100
	projects := []uuid.UUID{uuid.New(), uuid.New()}
	names := []string{"a", "A", "a:b", "a:", ":b", "quota", "fence", "lease", "lease:a", "a.b", "a_b", "a-b"}

	for _, project := range projects {
		for i, name := range names {
			got := d.decideKey(project, name, lockcore.Acquire, locktest.Me, ttl)
			if got.Lease.Verdict != lockcore.Granted {
				t.Fatalf("acquire of %q: %v", name, got.Lease.Verdict)
			}
			if got.Quota.Used != int64(i+1) {
				t.Fatalf("%q: request %d of the project was counted as %d", name, i+1, got.Quota.Used)
			}
		}
	}

	for _, name := range names {
		d.decideKey(projects[0], name, lockcore.Release, locktest.Me, 0)
		if !d.decideKey(projects[1], name, lockcore.Read, uuid.Nil, 0).Lease.Held() {
			t.Fatalf("releasing %q also released it in another project", name)
		}
	}
}

func testCounting(t *testing.T, d *driver) {
	d.limit = 20
	for i, op := range []lockcore.Op{
		lockcore.NoOp, lockcore.Read, lockcore.Acquire, lockcore.Acquire, lockcore.Renew,
		lockcore.Release, lockcore.Release, lockcore.Renew, lockcore.ForceRelease, lockcore.NoOp,
	} {
		got := d.decide(op, locktest.Me, ttl).Quota
		want := ratelimit.NewResult(true, 20, int64(i+1), d.now)
		if got != want {
			t.Fatalf("request %d (%v): quota %+v, want %+v", i+1, op, got, want)
		}
	}
}

func testSeparateCounters(t *testing.T, d *driver) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	for i := range int64(2) {
		for _, counter := range []ratelimit.Counter{ratelimit.Locks, ratelimit.Requests} {
			got, err := d.Store.Decide(ctx, ratelimit.Charge{Project: d.project, Counter: counter, Limit: 2}, lockcore.Command{})
			if err != nil || got.Quota != ratelimit.NewResult(true, 2, i+1, d.now) {
				t.Fatalf("request %d of counter %v: %+v, %v", i+1, counter, got.Quota, err)
			}
		}
	}
}

func testLimit(t *testing.T, d *driver) {
	d.limit = 3
	d.at(10 * time.Second)
	d.decide(lockcore.Acquire, locktest.Me, lockcore.MaxTTL)
	d.decide(lockcore.Read, uuid.Nil, 0)
	d.decide(lockcore.NoOp, uuid.Nil, 0)

	for range 3 {
		got := d.decide(lockcore.ForceRelease, uuid.Nil, 0)
		if got.Quota != ratelimit.NewResult(false, 3, 3, d.now) || got.Lease != (lockcore.Result{}) {
			t.Fatalf("over the limit: %+v", got)
		}
	}

	d.at(time.Minute - time.Microsecond)
	if d.decide(lockcore.ForceRelease, uuid.Nil, 0).Quota.Admitted {
		t.Fatal("admitted before the window ended")
	}

	d.at(time.Minute)
	d.expectHeld(true) // the force releases above were refused
	if got := d.decide(lockcore.NoOp, uuid.Nil, 0).Quota; got.Used != 2 {
		t.Fatalf("the new window counts %d, want 2", got.Used)
	}

	d.limit = 2
	if d.decide(lockcore.NoOp, uuid.Nil, 0).Quota.Admitted {
		t.Fatal("a lowered limit was not applied")
	}
	d.limit = 3
	if !d.decide(lockcore.NoOp, uuid.Nil, 0).Quota.Admitted {
		t.Fatal("a raised limit was not applied")
	}
}

func testReserve(t *testing.T, d *driver) {
	charge := ratelimit.Charge{Project: d.project, Limit: 1, Reserve: 2}
	admitted := func(op lockcore.Op, key string, owner uuid.UUID) bool {
		return d.run(charge, lockcore.Command{Op: op, Key: key, Owner: owner, TTL: ttl}).Quota.Admitted
	}

	d.decide(lockcore.Acquire, locktest.Me, ttl) // uses up the limit
	for _, c := range []struct {
		op    lockcore.Op
		key   string
		owner uuid.UUID
		want  bool
	}{
		{lockcore.Acquire, "key", locktest.Me, false},
		{lockcore.Read, "key", locktest.Me, false},
		{lockcore.ForceRelease, "key", locktest.Me, false},
		{lockcore.Renew, "key", locktest.Other, false},
		{lockcore.Release, "key", locktest.Other, false},
		{lockcore.Release, "free", locktest.Me, false}, // releasing a free lock is valid, but only holders may use the reserve
		{lockcore.Renew, "key", locktest.Me, true},
		{lockcore.Release, "key", locktest.Me, true},
		{lockcore.Release, "key", locktest.Me, false},
	} {
		if got := admitted(c.op, c.key, c.owner); got != c.want {
			t.Fatalf("%v of %q by %v over the quota: admitted %v, want %v", c.op, c.key, c.owner, got, c.want)
		}
	}

	d.at(time.Minute)
	d.expectHeld(false)
}

func testLeaseLimit(t *testing.T, d *driver) {
	acquire := func(key string, want lockcore.Verdict, leases int64) {
		t.Helper()
		got := d.run(ratelimit.Charge{Project: d.project, Limit: d.limit},
			lockcore.Command{Op: lockcore.Acquire, Key: key, Owner: locktest.Me, TTL: ttl, MaxLeases: 2}).Lease
		if got.Verdict != want || got.Leases != leases {
			t.Fatalf("acquiring %q: %v with %d leases, want %v with %d", key, got.Verdict, got.Leases, want, leases)
		}
	}

	acquire("a", lockcore.Granted, 1)
	d.at(time.Second)
	acquire("b", lockcore.Granted, 2)
	acquire("c", lockcore.LimitReached, 2)
	acquire("a", lockcore.Extended, 0)

	d.decideKey(d.project, "b", lockcore.Release, locktest.Me, 0)
	acquire("c", lockcore.Granted, 2)

	d.at(time.Second + ttl + lockcore.Grace - time.Microsecond)
	acquire("b", lockcore.LimitReached, 2)
	d.at(time.Second + ttl + lockcore.Grace)
	acquire("b", lockcore.Granted, 1)

	for i := range 50 { // expired leases must not count or accumulate
		d.at(time.Duration(i+2) * time.Minute)
		acquire(fmt.Sprint(i), lockcore.Granted, 1)
	}
}

func testFreeAll(t *testing.T, d *driver) {
	free := func(want int64) {
		t.Helper()
		got, err := d.Store.(store.Freer).FreeAll(context.Background(), d.project) //nolint:errcheck // a panic fails the test
		if err != nil || got != want {
			t.Fatalf("freed %d locks, %v; want %d", got, err, want)
		}
	}

	other := uuid.New()
	d.decideKey(other, "key", lockcore.Acquire, locktest.Me, ttl)
	free(0)

	d.decideKey(d.project, "ended", lockcore.Acquire, locktest.Me, ttl)
	d.at(time.Minute)
	d.decideKey(other, "key", lockcore.Acquire, locktest.Me, ttl)
	const locks = 1500
	parallel(locks, func(i int) { d.decideKey(d.project, fmt.Sprint(i), lockcore.Acquire, locktest.Me, ttl) })
	free(locks)

	for _, key := range []string{"0", "1499"} {
		if d.decideKey(d.project, key, lockcore.Read, locktest.Me, 0).Lease.Held() {
			t.Fatalf("%s is still held", key)
		}
	}
	if !d.decideKey(other, "key", lockcore.Read, locktest.Me, 0).Lease.Held() {
		t.Fatal("freed a lock of another project")
	}
}

func testList(t *testing.T, d *driver) {
	acquire := func(project uuid.UUID, key string, ttl time.Duration) {
		d.run(ratelimit.Charge{Project: project, Limit: d.limit}, lockcore.Command{Op: lockcore.Acquire, Key: key, Owner: locktest.Me, TTL: ttl, Holder: "cron-3 pid 4711"})
	}

	acquire(uuid.New(), "a:other", time.Hour)
	for _, key := range []string{"b", "a:3", "a:2", "a", "a:1", "A"} {
		acquire(d.project, key, time.Hour)
	}
	acquire(d.project, "a:1a", ttl)
	d.at(time.Minute)
	d.decideKey(d.project, "a:3", lockcore.Release, locktest.Me, 0)

	list := func(prefix, after string, limit int) *store.Page {
		t.Helper()
		got := d.run(ratelimit.Charge{Project: d.project, Limit: d.limit}, lockcore.Command{Op: lockcore.List, Key: prefix, After: after, Limit: limit})
		if got.Page == nil {
			t.Fatal("no page")
		}
		return got.Page
	}

	for _, c := range []struct {
		prefix string
		limit  int
		want   string
	}{
		{"", 100, "A a a:1 a:2 b"},
		{"", 1, "A a a:1 a:2 b"},
		{"a:", 2, "a:1 a:2"},
		{"a", 1, "a a:1 a:2"},
		{"a:2", 100, "a:2"},
		{"c", 2, ""},
	} {
		var keys []string
		for after := ""; ; {
			page := list(c.prefix, after, c.limit)
			if len(page.Locks) > c.limit {
				t.Fatalf("%d locks on a page of %d", len(page.Locks), c.limit)
			}
			if after != "" && page.Next == after {
				t.Fatalf("prefix %q: the page after %q has the same cursor", c.prefix, after)
			}
			for _, lock := range page.Locks {
				keys = append(keys, lock.Key)
				want := d.decideKey(d.project, lock.Key, lockcore.Read, uuid.Nil, 0).Lease
				if lock.Result != want || lock.Holder != "cron-3 pid 4711" {
					t.Errorf("%s is listed as %+v, want %+v", lock.Key, lock.Result, want)
				}
			}
			if after = page.Next; after == "" {
				break
			}
		}

		if got := strings.Join(keys, " "); got != c.want {
			t.Errorf("prefix %q, %d per page: %q, want %q", c.prefix, c.limit, got, c.want)
		}
	}

	d.limit = 1
	over := d.run(ratelimit.Charge{Project: d.project, Limit: d.limit}, lockcore.Command{Op: lockcore.List, Limit: 10})
	if over.Quota.Admitted || over.Page != nil {
		t.Errorf("over the quota: %+v", over)
	}
}

func testReleased(t *testing.T, d *driver) {
	wait := lockcore.Command{Op: lockcore.Acquire, Key: "key", Owner: locktest.Other, TTL: ttl, Waiting: lockcore.First}
	for range 1000 { // the store may need a moment to connect
		d.expect(lockcore.Granted, lockcore.Acquire, locktest.Me, ttl)
		if got := d.run(ratelimit.Charge{Project: d.project, Limit: d.limit}, wait); got.Lease.Verdict != lockcore.LockHeld {
			t.Fatalf("%v, want the lock to be held", got.Lease.Verdict)
		}
		d.expect(lockcore.Extended, lockcore.Renew, locktest.Me, ttl) // a renewal must preserve the flag that a request is waiting
		d.expect(lockcore.Released, lockcore.Release, locktest.Me, 0)

		select {
		case key := <-d.released:
			if key != "key" {
				t.Errorf("released %q", key)
			}
			return
		case <-time.After(10 * time.Millisecond):
		}
	}
	t.Error("the release was never reported")
}

func testParallelLimit(t *testing.T, d *driver) {
	d.limit = 20
	var admitted atomic.Int64
	parallel(100, func(int) {
		if d.decide(lockcore.Read, uuid.Nil, 0).Quota.Admitted {
			admitted.Add(1)
		}
	})
	if got := admitted.Load(); got != 20 {
		t.Fatalf("%d of 100 parallel requests were admitted, want 20", got)
	}
}

func testParallelAcquire(t *testing.T, d *driver) {
	var granted atomic.Int64
	parallel(100, func(int) {
		if d.decide(lockcore.Acquire, uuid.New(), ttl).Lease.Verdict == lockcore.Granted {
			granted.Add(1)
		}
	})
	if got := granted.Load(); got != 1 {
		t.Fatalf("%d of 100 parallel acquires were granted", got)
	}
}

func parallel(n int, do func(int)) {
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { do(i) })
	}
	all.Wait()
}

func testCanceledContext(t *testing.T, d *driver) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()

	for range 50 { // the store may respond before it notices the cancellation
		_, err := d.Store.Decide(ctx, ratelimit.Charge{Project: d.project, Limit: 1000}, lockcore.Command{Op: lockcore.NoOp})
		if err == nil {
			continue
		}
		if !errors.Is(err, store.ErrNotApplied) && !errors.Is(err, store.ErrUnknown) {
			t.Fatalf("error %v is neither ErrNotApplied nor ErrUnknown", err)
		}
		return
	}
	t.Fatal("50 calls succeeded although their context was done")
}

func testClosed(t *testing.T, d *driver) {
	if err := d.Store.Close(); err != nil {
		t.Fatal(err)
	}
	_, err := d.Store.Decide(context.Background(), ratelimit.Charge{Project: d.project, Limit: 1}, lockcore.Command{Op: lockcore.NoOp})
	if !errors.Is(err, store.ErrNotApplied) {
		t.Fatalf("error %v, want %v", err, store.ErrNotApplied)
	}
}

func testPing(t *testing.T, d *driver) {
	for range 2 {
		if err := d.Store.Ping(context.Background()); err != nil {
			t.Fatal(err)
		}
	}
}
