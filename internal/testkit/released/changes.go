package released

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
	"github.com/project-locks/gateway/internal/quota/usage"
)

// WantChanges reads the usage change log, starting after the record specified in records.json. It checks that no
// changes are missing and that the totals match the released gateway's /usage response.
func WantChanges(t *testing.T, name string, keeper audit.Keeper) {
	t.Helper()
	r := readRecords(t, name)
	want := map[uuid.UUID]usage.Totals{}
	for _, row := range r.Usage {
		if slices.Contains(r.Changes.Projects, row.ProjectID) {
			amount := usage.Amount{Requests: row.Requests, Credits: sumsOf(row).Credits}
			want[row.ProjectID] = usage.Totals{Day: amount, Month: amount}
		}
	}
	if len(want) == 0 {
		t.Fatalf("%s: records.json has no changes", name)
	}

	storage := history.UsageAndListsOf(historytest.Open(t, keeper, audit.Retention{Age: keepForever})).Usage
	log, ok := storage.(usage.ChangeLog)
	if !ok {
		t.Fatalf("%T has no log of changes", storage)
	}

	// Build a cursor for the saved record by taking the latest cursor and replacing its record ID. The other fields are
	// still right, because the released gateway recorded every write in the change log.
	day := usage.Day.At(r.Usage[0].Time)
	latest, err := log.Changes(t.Context(), day, usage.Cursor{})
	must(t, err)
	since := latest.Next
	since.Record = r.Changes.After

	got, err := log.Changes(t.Context(), day, since)
	if err != nil || !got.IsComplete || !maps.Equal(got.Totals, want) {
		t.Errorf("the changes after record %d are %+v, %v; want them complete, with the totals %+v", since.Record, got, err, want)
	}
}
