package usagetest

import (
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/usage"
)

// LogServer is a Server whose Storage is a usage.ChangeLog.
type LogServer struct {
	Server
	Overflow func(day usage.Period) // evicts all records but the last
	Damage   func(day usage.Period)
}

const (
	customers    = 12
	maxLag       = 11 * time.Second // two ticks, assuming no latency
	recoveryTime = 30 * time.Second // long enough to also retry lost writes, scan, and read balances directly
)

var followingEvents = []struct {
	name  string
	apply func(*following)
}{
	{"a gateway that bypasses the log", (*following).serveWithoutLog},
	{"an overflowing log", func(f *following) { f.harmLog(f.server.Overflow) }},
	{"a damaged log", func(f *following) { f.harmLog(f.server.Damage) }},
	{"a return to a snapshot", (*following).returnToSnapshot},
	{"a flush", func(f *following) { f.outside.run(f.server.Empty) }},
	{"a store copy", (*following).copyIn},
	{"an evicted day", func(f *following) { f.must(f.link().Remove(f.t.Context(), usage.Day.At(f.someEarlierDay()))) }},
	{"midnight", (*following).passMidnight},
	{"other quotas and billing days", (*following).changePolicy},
	{"a time without quotas", (*following).suspendQuotas},
	{"a full store", (*following).fullForAWhile},
	{"an outage", (*following).cutOne},
}

// RunFollowing applies random events to gateways that follow the change log. After each event, their balances must
// match a fresh scan, even for projects they haven't served. Finally, the log alone must keep them in sync. Each round
// runs one sequence per event type, starting with that event. RunFollowing empties the server.
func RunFollowing(t *testing.T, server LogServer, rounds int) {
	outside, stop := startOutside()
	defer stop()

	for seed := range rounds * len(followingEvents) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			server.Empty()
			synctest.Test(t, func(t *testing.T) {
				random := rand.New(rand.NewPCG(uint64(seed), 2)) //nolint:gosec // repeatable
				d := &deployment{t: t, random: random, outside: outside, servers: [2]Server{server.Server}}
				defer d.stopAll()
				(&following{deployment: d, server: server}).runEvents(seed % len(followingEvents))
			})
		})
	}
}

// following is a deployment whose gateways follow the change log and whose policy can change.
type following struct {
	*deployment
	server   LogServer
	policy   atomic.Pointer[quotas]
	midnight time.Time
}

// quotas maps each project that has a quota to its billing day.
type quotas map[uuid.UUID]int

func (f *following) runEvents(first int) {
	f.midnight = time.Date(2000, time.February, 28+f.random.IntN(4), 0, 0, 0, 0, time.UTC)
	time.Sleep(time.Until(f.midnight.Add(-f.upTo(2*time.Minute) - time.Minute)))
	for range 2 * customers {
		f.store(f.link(), f.someEarlierDay())
	}

	// With latency, reads overlap each other and the writes.
	f.changePolicy()
	remote := f.link()
	remote.latency = time.Duration(f.random.IntN(400)) * time.Millisecond
	f.gateways = []*gateway{f.startWith(f.link()), f.startWith(remote)}

	for next, more := first, true; more; next, more = f.random.IntN(len(followingEvents)), !f.oneIn(3) {
		event := followingEvents[next]
		f.t.Log(time.Now().UTC(), event.name)
		f.serve(f.upTo(20 * time.Second))
		event.apply(f)
		if f.oneIn(2) {
			f.serve(f.upTo(20 * time.Second))
		}
		f.settle()
		f.compare("after "+event.name, f.gateways)
	}
	f.checkLogSuffices()
}

// settle waits for the gateways to recover. Around midnight, it also waits for them to handle the day rollover.
func (f *following) settle() {
	f.wait(recoveryTime)
	if time.Until(f.midnight).Abs() < recoveryTime {
		f.wait(2 * recoveryTime)
	}
}

// checkLogSuffices checks that a gateway stays up to date from the log alone. A gateway without quotas serves every
// project twice; the first pass ensures that each project has a balance.
func (f *following) checkLogSuffices() {
	l := f.link()
	other := &gateway{usage.Start(usage.Config{Storage: l.storage(), Lists: l, Logger: slog.New(slog.DiscardHandler)}), l}
	defer other.stop()

	follower := f.gateways[0]
	var reads int64
	for range 2 {
		reads = follower.link.reads.Load()
		for i := range byte(customers) {
			other.Add(usage.Request{Time: time.Now(), Project: uuid.UUID{1 + i}})
		}
		f.wait(maxLag)
		f.compare("after requests to another gateway", f.gateways[:1])
	}

	for project, billingDay := range *f.policy.Load() {
		follower.Balance(project, billingDay)
	}
	f.wait(maxLag / 2)
	if more := follower.link.reads.Load() - reads; more > 0 {
		f.t.Errorf("with a complete log, the gateway has read sums %d times, want 0", more)
	}
}

// compare checks the followers' balances against a fresh scan. It gets the balances from NearLimits, which doesn't
// trigger a store read. Every quota is 1, so any usage at all is near its limit and shows up in the result.
func (f *following) compare(when string, followers []*gateway) {
	fresh := f.startWithoutLog()
	defer fresh.stop()

	want := fresh.NearLimits()
	for i, g := range followers {
		if got := g.NearLimits(); !slices.Equal(got, want) {
			f.t.Fatalf("%s, gateway %d has the balances\n%v\nwhere a fresh scan has\n%v", when, i, without(got, want), without(want, got))
		}
		if err := g.Unavailable(); err != nil {
			f.t.Errorf("%s, gateway %d reports %q, want no error", when, i, err)
		}
	}
}

func without(all, others []usage.QuotaUse) []usage.QuotaUse {
	return slices.DeleteFunc(slices.Clone(all), func(u usage.QuotaUse) bool { return slices.Contains(others, u) })
}

func (f *following) startWithoutLog() *gateway {
	l := f.link()
	l.skipsLog = true
	return f.startWith(l)
}

func (f *following) startWith(l *link) *gateway {
	meter := usage.Start(usage.Config{
		Storage: l.storage(), Lists: l, Logger: slog.New(slog.DiscardHandler),
		PolicyVersion: func() any { return f.policy.Load() },
		HasLimits:     func() bool { return len(*f.policy.Load()) > 0 },
		HasBillingDays: func() bool {
			return slices.ContainsFunc(slices.Collect(maps.Values(*f.policy.Load())), func(day int) bool { return day > 0 })
		},
		Allowed: func(project uuid.UUID) usage.Allowance {
			billingDay, hasQuota := (*f.policy.Load())[project]
			if !hasQuota {
				return usage.Allowance{}
			}
			one := usage.Amount{Requests: 1, Credits: 1}
			return usage.Allowance{PerDay: one, PerMonth: one, BillingDay: billingDay}
		},
	})
	synctest.Wait()
	return &gateway{meter, l}
}
