package released

import (
	"testing"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

// WantDays checks that each caller of NAME.records.json goes on with its count for the day. The store's clock has to
// stand at the End of the responses.
func WantDays(t *testing.T, name string, s store.Store) {
	t.Helper()
	days := readRecords(t, name).Days
	if len(days) == 0 {
		t.Fatalf("%s.records.json has no callers' days", name)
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
