package redisstore

import (
	"io"
	"strconv"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
	"github.com/project-locks/gateway/lockcore/store/storetest"
	"github.com/project-locks/gateway/ratelimit"
)

// customer is a project with a quota of credits.
type customer struct {
	*testing.T
	store   *Store
	client  *redis.Client
	project uuid.UUID
}

func (c customer) key() string {
	return hashTag(c.project) + ":total:credits:" + strconv.FormatInt(storetest.T.Unix(), 10)
}

func (c customer) reserve(amount, quota, floor int64) ratelimit.Charge {
	total := ratelimit.Total{Name: "credits", Start: storetest.T, Amount: amount, Max: quota, Floor: floor}
	return ratelimit.Charge{Project: c.project, Counter: ratelimit.Requests, Totals: &ratelimit.Totals{Quotas: []ratelimit.Total{total}}}
}

func (c customer) settle(amount, used int64) ratelimit.Charge {
	charge := c.reserve(amount, 0, 0)
	charge.Totals.Settles = true
	charge.Totals.Quotas[0].Used = used
	return charge
}

// expect sends a charge, and checks the record afterwards.
func (c customer) expect(step string, charge ratelimit.Charge, admitted bool, record string) ratelimit.Result {
	c.Helper()
	got := decide(c.T, c.store, charge, lockcore.Command{}).Quota
	if stored := c.client.Get(c.Context(), c.key()).Val(); got.Admitted != admitted || stored != record {
		c.Fatalf("%s: admitted: %t, and taken:reserved is %q; want %t and %q", step, got.Admitted, stored, admitted, record)
	}
	return got
}

func TestTotals(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	s := openAt(t, Config{URL: server.URL(), Recovery: NoRecovery}, timeout, io.Discard)
	s.setNow(storetest.T)
	do(t, server, "config set maxmemory 1") // even a full server keeps them

	for name, test := range map[string]func(customer){
		"are reserved and settled":              testReserveAndSettle,
		"count with the windows, or not at all": testTotalsWithWindows,
		"aren't renewed by refusals":            testTotalsExpire,
		"share a run only with the same keys":   testTotalsInOneRun,
	} {
		t.Run(name, func(t *testing.T) { test(customer{t, s, server.Client(t), uuid.New()}) })
	}

	if inLockPipelines := s.first.batchers[0].Stats().Calls; inLockPipelines > 0 {
		t.Errorf("%d calls with totals have used the pipelines for locks, want none", inLockPipelines)
	}
}

func testReserveAndSettle(c customer) {
	c.expect("a reservation that Redis has lost", c.settle(5, 5), true, "")
	c.expect("first request, with known usage", c.reserve(5, 20, 10), true, "15:5")
	c.expect("at a gateway that knows less", c.reserve(5, 20, 0), true, "20:10")
	c.expect("the rest is reserved", c.reserve(1, 20, 10), false, "20:10")
	c.expect("a free response", c.settle(5, 0), true, "15:5")
	c.expect("a cheaper response", c.settle(5, 2), true, "12:0")
	c.expect("a refusal raises the total too", c.reserve(5, 20, 16), false, "16:0")
	c.expect("an upgrade", c.reserve(5, 30, 0), true, "21:5")
	c.expect("a dearer response", c.settle(5, 40), true, "56:0")
	c.expect("the largest small quota", c.reserve(1e9, 1e14, 1e14-1e9), true, "100000000000000:1000000000")

	const damage = "redis.call('DEL', KEYS[1]) return redis.call('HSET', KEYS[1], 'a', 'b')"
	must(c, c.client.Eval(c.Context(), damage, []string{c.key()}).Err())
	c.expect("a damaged record", c.reserve(5, 20, 3), true, "8:5")
}

func testTotalsWithWindows(c customer) {
	hourly := func(charge ratelimit.Charge) ratelimit.Charge {
		charge.Limit = 9
		charge.Limits = ratelimit.NewLimits(ratelimit.Limit{Period: time.Hour, Max: 2})
		return charge
	}
	c.expect("first request", hourly(c.reserve(5, 20, 0)), true, "5:5")

	overAnother := hourly(c.reserve(5, 20, 0))
	overAnother.Totals.Quotas = append([]ratelimit.Total{{Name: "requests", Amount: 1, Max: 7, Floor: 7}}, overAnother.Totals.Quotas...)
	want := ratelimit.NewResult(false, 9, 1, storetest.T)
	want.Counts = ratelimit.NewCounts(1)
	want.Taken = ratelimit.NewCounts(7, 5)
	want.Reserved = ratelimit.NewCounts(0, 5)
	if got := c.expect("over another quota", overAnother, false, "5:5"); got != want {
		c.Errorf("over another quota: got %#v, want %#v", got, want)
	}

	c.expect("last request of the hour", hourly(c.reserve(5, 20, 0)), true, "10:10")
	c.expect("over the hour", hourly(c.reserve(5, 20, 0)), false, "10:10")
}

func testTotalsExpire(c customer) {
	for _, step := range []struct {
		name   string
		charge ratelimit.Charge
		renews bool
		record string
	}{
		{"a reservation", c.reserve(5, 10, 0), true, "5:5"},
		{"another one", c.reserve(1, 10, 0), true, "6:6"},
		{"a refusal", c.reserve(5, 10, 0), false, "6:6"},
		{"a refusal that raises the total", c.reserve(5, 10, 7), false, "7:6"},
		{"a settlement", c.settle(5, 5), true, "7:1"},
	} {
		must(c, c.client.Expire(c.Context(), c.key(), time.Hour).Err())
		c.expect(step.name, step.charge, step.renews, step.record)

		ttl := c.client.TTL(c.Context(), c.key()).Val()
		if isRenewed := ttl <= 2*time.Minute; ttl < time.Minute || isRenewed != step.renews {
			c.Errorf("after %s, the record expires in %v; want it set to two minutes: %t", step.name, ttl, step.renews)
		}
	}
}

func testTotalsInOneRun(c customer) {
	tomorrow := c.reserve(1, 10, 0)
	tomorrow.Totals.Quotas[0].Start = storetest.T.Add(ratelimit.DayLength)
	batch := []*store.Call{
		{Charge: c.reserve(4, 10, 1)}, {Charge: c.reserve(6, 10, 0)}, {Charge: c.reserve(3, 10, 6)},
		{Charge: tomorrow},
		{Charge: c.settle(4, 0)}, {Charge: c.settle(3, 2)},
	}
	if runs := len(c.store.group(batch)); runs != 3 {
		c.Errorf("the calls take %d runs, want 3", runs)
	}

	c.store.run(batch)
	for i, want := range []int64{5, 5, 9, 1} {
		if got := batch[i].Decision.Quota.Taken.At(0); got != want {
			c.Errorf("after request %d, %d credits are taken, want %d; error %v", i+1, got, want, batch[i].Err)
		}
	}
	c.expect("after both settlements", c.reserve(1, 10, 0), true, "5:1")
}

func TestTotals_UseNoConnectionOfLocks(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	c := customer{t, openStore(t, server.URL()), server.Client(t), uuid.New()}
	c.expect("first request", c.reserve(5, 20, 0), true, "5:5")

	if s := c.store; s.apart == s.client || s.apart.PoolStats().TotalConns != 1 {
		t.Error("the call has used the client for locks, whose new connections make recovery check the server")
	}
}
