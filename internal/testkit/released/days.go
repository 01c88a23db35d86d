package released

import (
	"testing"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// WantDays checks that each caller in records.json resumes from its saved daily count. The store's clock must be
// set to [Acknowledged.End].
func WantDays(t *testing.T, name string, s store.Store) {
	t.Helper()
	days := readRecords(t, name).Days
	if len(days) == 0 {
		t.Fatalf("%s: records.json has no callers' days", name)
	}

	for _, day := range days {
		limit := day.Count + 1
		charge := ratelimit.Charge{Project: day.Project, Counter: ratelimit.Requests, Caller: day.Caller, CallerDayLimit: limit}
		for i, admitted := range []bool{true, false} {
			d, err := s.Decide(t.Context(), charge, lockcore.Command{})
			must(t, err)
			if d.Quota.Admitted != admitted || d.Quota.CallerDayUsed != limit {
				t.Errorf("request %d of a caller with one left today: %+v; want admitted: %t, and %d used", i+1, d.Quota, admitted, limit)
			}
		}
	}
}
