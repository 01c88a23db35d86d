package redisstore

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// replied returns a pipeline whose wait was confirmed by that many replicas, and whose check returned the given reply.
func replied(confirmed int64, check string) *confirmation {
	return &confirmation{
		wait:     &waitCommand{redis.NewIntResult(confirmed, nil)},
		replicas: &replicaCheck{Cmd: redis.NewCmdResult(check, nil)},
	}
}

func TestLag_Rule(t *testing.T) {
	t.Parallel()

	// probe is the result of one lag probe. The zero value is a miss.
	type probe struct {
		takes     time.Duration // the wait limit, by default
		confirmed int64
		check     string        // "confirming a", by default
		fails     bool          // it couldn't write
		meanwhile *confirmation // a client's pipeline that ends during the probe
		noReport  bool          // no replica has reported since the previous probe
	}
	silence := replied(0, "silent a")
	stall := probe{takes: 4 * time.Second}
	misses := func(count int) []probe { return make([]probe, count) }
	then := func(before int, p probe, after int) []probe {
		return slices.Concat(misses(before), []probe{p}, misses(after))
	}

	for _, c := range []struct {
		name      string
		waitLimit time.Duration // one second, by default
		probes    []probe
		hangs     time.Duration // how long the next probe has been running when the test looks
		noCount   bool          // the provider hides the count of reports
		wantLag   bool
		wantStop  bool // the last probe is the final one
	}{
		{name: "six seconds of misses", probes: misses(6), wantLag: true},
		{name: "five seconds of misses", probes: misses(5)},
		{name: "a confirmation", probes: then(8, probe{confirmed: 1}, 0), wantStop: true},
		{name: "silence", probes: then(8, probe{check: "silent a"}, 0), wantStop: true},
		{name: "a replica leaves", probes: then(8, probe{check: "one a"}, 0), wantStop: true},
		{name: "a failed write", probes: then(8, probe{fails: true}, 0), wantStop: true},
		{name: "a failed check", probes: then(8, probe{check: " "}, 0), wantStop: true},
		{name: "a wait that is cut short", probes: then(8, probe{takes: time.Millisecond}, 0), wantStop: true},
		{name: "another primary", probes: then(8, probe{check: "confirming b"}, 0)},
		{name: "another primary in between", probes: then(4, probe{check: "confirming b"}, 4)},
		{name: "a slow probe", probes: then(2, probe{takes: 2 * time.Second}, 2), wantLag: true},
		{name: "a frozen primary reads old reports", probes: then(1, stall, 2)},
		{name: "a stall during a lag", probes: then(8, stall, 0)},
		{name: "a miss after a stall", probes: then(8, stall, 1), wantLag: true},
		{name: "a stall hides a partition", probes: append(then(8, stall, 0), probe{noReport: true})},
		{name: "a late report after a stall", probes: append(then(8, stall, 0), probe{noReport: true}, probe{}), wantLag: true},
		{name: "a probe between two reports", probes: then(5, probe{noReport: true}, 0), wantLag: true},
		{name: "no count of reports", noCount: true, probes: misses(6), wantLag: true},
		{name: "five seconds after a stall without a count", noCount: true, probes: then(8, stall, 5)},
		{name: "six seconds after a stall without a count", noCount: true, probes: then(8, stall, 6), wantLag: true},
		{name: "a gap during a lag", probes: then(8, probe{takes: 5 * time.Second}, 5)},
		{name: "six seconds after a gap", probes: then(8, probe{takes: 5 * time.Second}, 6), wantLag: true},
		{name: "the next probe is waiting", probes: misses(6), hangs: time.Second, wantLag: true},
		{name: "the next probe is overdue", probes: misses(6), hangs: 2 * time.Second},
		{name: "one long wait", waitLimit: 7 * time.Second, probes: misses(1), wantLag: true},
		{name: "a client's wait succeeds", probes: then(4, probe{meanwhile: replied(2, "confirming a")}, 1), wantLag: true},
		{name: "a client's check and the probe find silence", probes: then(8, probe{meanwhile: silence, check: "silent a"}, 0), wantStop: true},
		{name: "only a client's check finds silence", probes: then(8, probe{meanwhile: silence}, 0)},
		{name: "a report after a client's check found silence", probes: then(8, probe{meanwhile: silence}, 1), wantLag: true},
		{name: "a client's check finds another primary", probes: then(8, probe{meanwhile: replied(0, "confirming b")}, 4)},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var r replication
				r.update(replied(0, "confirming a")) // the miss that starts the probes
				waitLimit := cmp.Or(c.waitLimit, time.Second)

				left, reports, isLag, stops := c.probes, 0, false, true
				r.probeWhileMissed(slog.New(slog.DiscardHandler), waitLimit, func() *lagProbe {
					if len(left) == 0 {
						time.Sleep(c.hangs)
						isLag, stops = r.isLagging(), false
						return nil
					}

					p := left[0]
					left = left[1:]
					if p.meanwhile != nil {
						r.update(p.meanwhile)
					}
					if p.meanwhile == silence && r.isLagging() {
						t.Error("after a client's check found silence: got a lag, want none until the probe ends")
					}
					time.Sleep(cmp.Or(p.takes, waitLimit))
					if p.fails {
						return nil
					}

					result := &lagProbe{confirmation: *replied(p.confirmed, cmp.Or(p.check, "confirming a"))}
					if !p.noReport {
						reports++
					}
					if !c.noCount {
						result.reports = strconv.Itoa(reports)
					}
					return result
				})

				if isLag != c.wantLag || stops != c.wantStop || len(left) > 0 {
					t.Errorf("probes %+v: got lag %t, stop %t and %d unsent; want %t, %t and 0", c.probes, isLag, stops, len(left), c.wantLag, c.wantStop)
				}
				if r.isLagging() {
					t.Errorf("probes %+v: the lag outlasts them, want it to end", c.probes)
				}
			})
		})
	}
}

func TestLag_WithALongTimeoutWaitsOnlyAfterAGap(t *testing.T) {
	t.Parallel()
	s := openAt(t, Config{URL: "redis://" + redistest.FreeAddr(t), Recovery: NoRecovery}, 20*time.Second, io.Discard) // never connects
	s.releases.close()                                                                                                // a subscription would outlive the bubble

	synctest.Test(t, func(t *testing.T) {
		known := s.replicationAt("")
		known.isProbing.Store(true) // so that no real probe starts
		known.misses.id = "a"
		known.misses.lag = lag{id: "a", expires: time.Now().Add(time.Hour)}

		for _, step := range []struct {
			name      string
			gap       time.Duration // since the previous pipeline
			takes     time.Duration
			confirmed int64
			wantWait  bool
			wantPass  bool
		}{
			{name: "a wait that succeeds because nothing was written", confirmed: 2, wantWait: true, wantPass: true},
			{name: "the first full wait", takes: silenceShowsAfter, wantWait: true, wantPass: true},
			{name: "steady traffic", gap: 900 * time.Millisecond, wantPass: true},
			{name: "more steady traffic", gap: 900 * time.Millisecond, wantPass: true},
			{name: "a stall", takes: 2 * time.Second},
			{name: "a stall during the wait", takes: 4 * time.Second, wantWait: true},
			{name: "after the stalls", takes: silenceShowsAfter, wantWait: true, wantPass: true},
			{name: "after a gap", gap: 2 * time.Second, takes: silenceShowsAfter, wantWait: true, wantPass: true},
		} {
			time.Sleep(step.gap)
			a := &attempt{Cmd: redis.NewCmd(t.Context(), "evalsha"), groupKey: groupKey{hasLockOps: true}}
			must(t, nodeHook{store: s}.sendConfirmed(t.Context(), []redis.Cmder{a}, func(context.Context, []redis.Cmder) error {
				time.Sleep(step.takes)
				a.confirmation.replicas.SetVal("confirming a")
				if a.confirmation.wait != nil {
					a.confirmation.wait.SetVal(step.confirmed)
				}
				return nil
			}))

			waited, err := a.confirmation.wait != nil, a.confirmation.check()
			if waited != step.wantWait || (err == nil) != step.wantPass {
				t.Errorf("%s: got a wait %t and error %v, want a wait %t and success %t", step.name, waited, err, step.wantWait, step.wantPass)
			}
		}
	})
}

func TestLag_ExcusesOnlyPipelinesWhoseCheckAgrees(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name     string
		check    string
		takes    time.Duration
		wantPass bool
	}{
		{name: "the replicas still respond", check: "confirming a", wantPass: true},
		{name: "the replicas have left", check: "none a", wantPass: true},
		{name: "the replicas are silent", check: "silent a"},
		{name: "the pipeline reaches another primary", check: "confirming b"},
		{name: "the check fails", check: ""},
		{name: "the lag expires on the way", check: "confirming a", takes: time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := openAt(t, Config{URL: "redis://" + redistest.FreeAddr(t), Recovery: NoRecovery}, defaultTimeout, io.Discard) // never connects
			s.releases.close()                                                                                                // a subscription would outlive the bubble

			synctest.Test(t, func(t *testing.T) {
				s.replicationAt("").misses.lag = lag{id: "a", expires: time.Now().Add(time.Second)}

				a := &attempt{Cmd: redis.NewCmd(t.Context(), "evalsha"), groupKey: groupKey{hasLockOps: true}}
				must(t, nodeHook{store: s}.sendConfirmed(t.Context(), []redis.Cmder{a}, func(context.Context, []redis.Cmder) error {
					time.Sleep(c.takes)
					a.confirmation.replicas.SetVal(c.check)
					return nil
				}))

				err := a.confirmation.check()
				if a.confirmation.wait != nil || (err == nil) != c.wantPass || (err != nil && !errors.Is(err, errUnconfirmed)) {
					t.Errorf("check %q: got the wait %v and error %v, want no wait and success %t", c.check, a.confirmation.wait, err, c.wantPass)
				}
			})
		})
	}
}
