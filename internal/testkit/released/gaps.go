package released

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/storage/lists"
)

// checkGaps checks that an answer about usage names the same gaps as the release did. A gap depends on the time of
// the question, so a usage.Meter gets a copy of the stored rows, and a clock that shows that time.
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

		answer, err := meter.Read(t.Context(), usage.Query{})
		if err != nil || !slices.Equal(answer.Caveats, r.Gaps.Lacks) {
			t.Errorf("this month's usage lacks %q, %v; want %q", answer.Caveats, err, r.Gaps.Lacks)
		}
	})
}
