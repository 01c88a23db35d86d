package released

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/lists"
)

// checkOrigin checks that the store isn't mistaken for an unfinished copy. Since 0.21.0, the fixtures are copied
// from a store that went into service after an interrupted copy. Heartbeats are omitted because they alone would make
// the check pass.
func checkOrigin(t *testing.T, stored lists.Storage) {
	t.Helper()
	rows, err := stored.Rows(t.Context(), "usage_state", "store")
	must(t, err)
	copied := lists.InMemory()
	for _, row := range rows {
		must(t, copied.Put(t.Context(), "usage_state", row))
	}

	if usage.IsUnfinishedCopy(t.Context(), copied) {
		t.Error("IsUnfinishedCopy: got true, want false")
	}
}

// checkGaps checks that a usage query reports the same gaps as it did on the released gateway. The result depends on
// the current time, so the query runs with a fake clock set to the time of the original query. It uses a copy of the
// stored rows.
func (r records) checkGaps(t *testing.T, stored lists.Storage) {
	t.Helper()
	copied := lists.InMemory()
	for _, list := range []string{"usage_state", "usage_gaps"} {
		rows, err := stored.Rows(t.Context(), list, "")
		must(t, err)
		for _, row := range rows {
			must(t, copied.Put(t.Context(), list, row))
		}
	}

	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(r.Gaps.AskedAt))
		meter := usage.Start(usage.Config{Storage: usage.InMemory(), Lists: copied})
		defer meter.Close(t.Context())

		result, err := meter.Read(t.Context(), usage.Query{})
		if err != nil || !slices.Equal(result.Caveats, r.Gaps.Lacks) {
			t.Errorf("this month's usage lacks %q, %v; want %q", result.Caveats, err, r.Gaps.Lacks)
		}
	})
}
