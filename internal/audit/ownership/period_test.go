package ownership

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/lockcore"
)

func stamp(t time.Time) audit.Timestamp { return audit.Timestamp(t.Format(time.RFC3339Nano)) }

func TestPeriods(t *testing.T) {
	start := time.Date(2026, 12, 17, 2, 0, 0, 0, time.UTC)
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	acquire := func(second int, fence int64) audit.Event {
		return audit.Event{
			Time: at(second), Operation: "acquire", Status: 201, FencingToken: fence, Owner: "o", TTLSeconds: 10,
			AcquiredAt: stamp(at(second)), ExpiresAt: stamp(at(second + 10)),
		}
	}
	renew := func(second int, fence int64, acquired int) audit.Event {
		e := acquire(second, fence)
		e.Operation, e.Status, e.AcquiredAt = "renew", 200, stamp(at(acquired))
		return e
	}
	takeOver := acquire(20, 2)
	takeOver.TakenOver = true
	refused := acquire(5, 1)
	refused.Status, refused.Code, refused.AcquiredAt = 409, "lock_held", stamp(at(0))

	type periodSummary struct {
		fence    int64
		end      int // seconds since start, or -1 if the lease hasn't ended
		ending   Ending
		renewals int
	}
	for name, c := range map[string]struct {
		events []audit.Event
		held   int64 // fencing token of the current lease, or 0 if the lock is free
		want   []periodSummary
	}{
		"held":                         {[]audit.Event{acquire(0, 1), renew(3, 1, 0), renew(6, 1, 0)}, 1, []periodSummary{{1, -1, NotEnded, 2}}},
		"released":                     {[]audit.Event{acquire(0, 1), {Time: at(4), Operation: "release", Status: 204, FencingToken: 1}}, 0, []periodSummary{{1, 4, Released, 0}}},
		"release by a non-owner":       {[]audit.Event{acquire(0, 1), {Time: at(4), Operation: "release", Status: 409, Code: "lock_ownership_lost"}}, 1, []periodSummary{{1, -1, NotEnded, 0}}},
		"freed":                        {[]audit.Event{acquire(0, 1), {Time: at(4), Operation: "force_release", Status: 204, FencingToken: 1}}, 0, []periodSummary{{1, 4, Freed, 0}}},
		"expired":                      {[]audit.Event{acquire(0, 1)}, 0, []periodSummary{{1, 10, Expired, 0}}},
		"expired, then held":           {[]audit.Event{acquire(0, 1), acquire(20, 2)}, 2, []periodSummary{{1, 10, Expired, 0}, {2, -1, NotEnded, 0}}},
		"taken over":                   {[]audit.Event{acquire(0, 1), takeOver}, 2, []periodSummary{{1, 10, TakenOver, 0}, {2, -1, NotEnded, 0}}},
		"release not recorded":         {[]audit.Event{acquire(0, 1), acquire(5, 2)}, 2, []periodSummary{{1, 0, Unknown, 0}, {2, -1, NotEnded, 0}}},
		"acquired elsewhere":           {[]audit.Event{refused}, 1, []periodSummary{{1, -1, NotEnded, 0}}},
		"release with unknown outcome": {[]audit.Event{acquire(0, 1), {Time: at(4), Operation: "release", Status: 503, Outcome: "unknown"}}, 0, []periodSummary{{1, 0, Unknown, 0}}},
		"release recorded late":        {[]audit.Event{acquire(0, 1), acquire(5, 2), {Time: at(6), Operation: "release", Status: 204, FencingToken: 1}}, 2, []periodSummary{{1, 6, Released, 0}, {2, -1, NotEnded, 0}}},
		"gap in the history":           {[]audit.Event{acquire(0, 1), {Time: at(5), Dropped: 1}}, 0, []periodSummary{{1, 0, Unknown, 0}}},
		"never seen":                   {nil, 1, []periodSummary{{1, -1, NotEnded, 0}}},
		"free":                         {nil, 0, nil},
	} {
		t.Run(name, func(t *testing.T) {
			var current lockcore.Result
			if c.held != 0 {
				current.FencingToken, current.AcquiredAt, current.ExpiresAt = c.held, at(0), at(40)
				if c.held == 2 {
					current.AcquiredAt = c.events[1].Time
				}
			}
			ev := Evidence{Current: &current, ReadAt: at(25)}
			for _, e := range c.events {
				ev.Events = append(ev.Events, audit.NewEntry(e))
				if e.Dropped > 0 {
					ev.ReleasesSince = e.Time
				}
			}
			got := ev.Periods()
			if len(got) != len(c.want) {
				t.Fatalf("got periods %+v, want %+v", got, c.want)
			}
			for i, want := range c.want {
				if got[i].Fence != want.fence || got[i].Ending != want.ending || len(got[i].Renewals) != want.renewals ||
					want.end >= 0 && !got[i].End.Equal(at(want.end)) {
					t.Errorf("period %d: got %+v, want %+v", i, got[i], want)
				}
			}
		})
	}
}

func TestPeriods_ExcludeReservations(t *testing.T) {
	now := time.Now()
	reservation := lockcore.Result{Verdict: lockcore.Observed, Holder: "next in line", FencingToken: 2, AcquiredAt: now, ExpiresAt: now}
	refused := &audit.Entry{Event: audit.Event{Status: 409, Holder: "next in line", FencingToken: 1, AcquiredAt: stamp(now), ExpiresAt: stamp(now)}}
	if got := (Evidence{Events: []*audit.Entry{refused}, Current: &reservation, ReadAt: now}).Periods(); len(got) != 0 {
		t.Errorf("got %d leases for two reservations, want none", len(got))
	}
}

func TestPeriods_RuleOutExpiryIfOwnerWasRefusedWellBeforeIt(t *testing.T) {
	for script, want := range map[string]Ending{
		"free-all, 10 renew w1":                  Unknown,
		"10 renew w2":                            Expired,
		"29.6 renew w1":                          Expired,
		"behind, 29.6 renew w1":                  Expired,
		"1 release w1, 2 renew w1, 3 acquire w1": Expired,
	} {
		s := scenario{gateway: "exact", skews: map[string]time.Duration{"behind": -3 * time.Second}}
		s.play("0 acquire w1, " + script)

		all := Evidence{Events: s.events, Current: &lockcore.Result{}, ReadAt: s.events[0].Time.Add(time.Hour)}.Periods()
		if got := all[len(all)-1].Ending; got != want {
			t.Errorf("after an acquire by w1 and %q, the last lease's ending is %q, want %q", script, got, want)
		}
	}
}
