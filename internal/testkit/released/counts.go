package released

import (
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// WantWindows checks that each window in records.json resumes from its saved count. The store's clock must be set
// to [Acknowledged.End].
func WantWindows(t *testing.T, name string, s store.Store) {
	t.Helper()
	windows := readRecords(t, name).Windows
	if len(windows) == 0 {
		t.Fatalf("%s: records.json has no windows", name)
	}

	for _, w := range windows {
		limit := ratelimit.Limit{ID: w.ID, Period: time.Duration(w.Seconds) * time.Second, Max: w.Count + 1}
		if w.Caller != uuid.Nil {
			limit.Scope = ratelimit.PerCaller
		}
		wantOneLeft(t, s, w, ratelimit.Charge{Project: w.Project, Counter: ratelimit.Requests, Caller: w.Caller, Limits: ratelimit.NewLimits(limit)})
	}
}

// WantTotals checks that each small quota in records.json resumes from its saved total.
func WantTotals(t *testing.T, name string, s store.Store) {
	t.Helper()
	totals := readRecords(t, name).Totals
	if len(totals) == 0 {
		t.Fatalf("%s: records.json has no totals", name)
	}

	for _, total := range totals {
		quotas := []ratelimit.Total{{Name: total.Name, Start: total.Start, Amount: 1, Max: total.Taken + 1}}
		wantOneLeft(t, s, total, ratelimit.Charge{Project: total.Project, Counter: ratelimit.Requests, Totals: &ratelimit.Totals{Quotas: quotas}})
	}
}

// WantLevels checks that each permit limit and token bucket in records.json has exactly the saved amount
// remaining. The store's clock must be set to [Acknowledged.End].
func WantLevels(t *testing.T, name string, s store.Store) {
	t.Helper()
	levels := readRecords(t, name).Levels
	if len(levels) == 0 {
		t.Fatalf("%s: records.json has no levels", name)
	}

	for _, l := range levels {
		level := ratelimit.Limit{ID: l.ID, Period: time.Duration(l.Seconds) * time.Second, Max: l.Max}
		take := func(amount int64) bool {
			totals := &ratelimit.Totals{Quotas: []ratelimit.Total{{Level: level, Amount: amount, Max: l.Max}}}
			d, err := s.Decide(t.Context(), ratelimit.Charge{Project: l.Project, Counter: ratelimit.Requests, Totals: totals}, lockcore.Command{})
			must(t, err)
			return d.Quota.Admitted
		}

		if rest, more := take(l.Left), take(1); !rest || more {
			t.Errorf("after %+v, what was left is admitted: %t, and one more: %t; want only the first", l, rest, more)
		}
	}
}

// wantOneLeft checks that the store admits the charge once and then refuses it. The stored argument is the counter that
// the released gateway saved. It only appears in failure messages.
func wantOneLeft(t *testing.T, s store.Store, stored any, charge ratelimit.Charge) {
	t.Helper()
	for i, admitted := range []bool{true, false} {
		d, err := s.Decide(t.Context(), charge, lockcore.Command{})
		must(t, err)
		if d.Quota.Admitted != admitted {
			t.Errorf("request %d, with one left after %+v: %+v; want admitted: %t", i+1, stored, d.Quota, admitted)
		}
	}
}
