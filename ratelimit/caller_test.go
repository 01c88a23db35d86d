package ratelimit_test

import (
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit/locktest"
	"github.com/project-locks/gateway/ratelimit"
)

// The other TakeCaller cases are in storetest.RunOptional, which covers both the Go and Lua implementations.
func TestTakeCaller_CountsABoundedNumberOfCallers(t *testing.T) {
	charge := ratelimit.Charge{Limit: 10, CallerLimit: 2}
	take := func(project, caller ratelimit.Window) (ratelimit.Windows, ratelimit.Result) {
		return ratelimit.TakeCaller(ratelimit.Windows{Project: project, Caller: caller}, charge, false, locktest.T)
	}
	var unknown ratelimit.Window
	last, _ := take(ratelimit.Window{Start: locktest.T, Callers: ratelimit.MaxCallers - 1}, unknown)
	if w, got := take(last.Project, unknown); !got.Admitted || got.Used != 2 || w.Caller != unknown {
		t.Errorf("one caller too many: %+v with %+v, want only the project to count it", got, w)
	}
	if w, got := take(last.Project, last.Caller); got.CallerUsed != 2 || w.Project.Callers != ratelimit.MaxCallers {
		t.Errorf("a known caller: %+v with %+v, want it counted", got, w)
	}
}

func TestTakeCaller_TracksCallerCapacityPerScopeAndPeriod(t *testing.T) {
	charge := ratelimit.Charge{CallerLimit: 9, Limits: ratelimit.NewLimits(
		ratelimit.Limit{Scope: ratelimit.PerCaller, Period: time.Minute, Max: 9},
		ratelimit.Limit{Scope: ratelimit.PerCaller, Period: time.Hour, Max: 9},
		ratelimit.Limit{Scope: ratelimit.Shared, Period: time.Hour, Max: 9},
	)}
	w := ratelimit.Windows{Counts: ratelimit.NewCounts(0, 0, 0), Space: ratelimit.NewCounts(1, 1, 0)}

	if _, got := ratelimit.TakeCaller(w, charge, false, locktest.T); got.Counts != ratelimit.NewCounts(1, 1, 1) {
		t.Errorf("with space for one caller in each window, the counts are %d, %d and %d, want all 1", got.Counts.At(0), got.Counts.At(1), got.Counts.At(2))
	}
}

func TestTakeCaller_CountsOnlyTheLimitsThatApply(t *testing.T) {
	charge := ratelimit.Charge{Limits: ratelimit.NewLimits(ratelimit.Limit{Period: time.Hour, Max: 9})}
	if w, got := ratelimit.TakeCaller(ratelimit.Windows{}, charge, false, locktest.T); got.Counts.Len() > 0 || w.Project.Callers > 0 {
		t.Errorf("in a store that ignores additional limits: got %d counts and %d callers, want none", got.Counts.Len(), w.Project.Callers)
	}
}

func TestOverCallerLimit_IsTrueOnlyWhenRefusedByCallerLimit(t *testing.T) {
	for result, want := range map[ratelimit.Result]bool{
		{CallerLimit: 2, CallerUsed: 2}:                       true,
		{CallerLimit: 2, CallerUsed: 1}:                       false,
		{CallerLimit: 2, CallerUsed: 2, Admitted: true}:       false,
		{CallerDayLimit: 2, CallerDayUsed: 2}:                 true,
		{CallerDayLimit: 2, CallerDayUsed: 1}:                 false,
		{CallerDayLimit: 2, CallerDayUsed: 2, Admitted: true}: false,
	} {
		if got := result.OverCallerLimit(); got != want {
			t.Errorf("%+v is over the caller's limit: %t, want %t", result, got, want)
		}
	}
}

func TestCharge_ReportsItsKindsOfLimits(t *testing.T) {
	hourly := ratelimit.NewLimits(ratelimit.Limit{Period: time.Hour, Max: 9})
	for name, c := range map[string]struct {
		charge              ratelimit.Charge
		hasWindows, isPlain bool
	}{
		"project per-minute limit": {ratelimit.Charge{Limit: 9}, true, true},
		"caller per-minute limit":  {ratelimit.Charge{CallerLimit: 9}, true, false},
		"caller daily limit":       {ratelimit.Charge{CallerDayLimit: 9}, true, false},
		"hourly limit":             {ratelimit.Charge{Limits: hourly}, true, false},
		"totals":                   {ratelimit.Charge{Totals: &ratelimit.Totals{}}, false, false},
	} {
		if c.charge.HasWindows() != c.hasWindows || c.charge.IsPlain() != c.isPlain {
			t.Errorf("%s: has windows: %t, is plain: %t; want %t and %t", name, c.charge.HasWindows(), c.charge.IsPlain(), c.hasWindows, c.isPlain)
		}
	}
}
