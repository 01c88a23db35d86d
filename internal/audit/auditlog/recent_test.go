package auditlog

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/audit/history/historytest"
)

func TestRecent_IsBounded(t *testing.T) {
	for name, c := range map[string]struct{ added, kept []int }{
		"by number":               {[]int{1, 2, 3, 4, 5}, []int{3, 4, 5}},
		"by size":                 {[]int{41, 42, 43}, []int{42, 43}},
		"an oversized line":       {[]int{50, 200}, []int{200}},
		"after an oversized line": {[]int{200, 49, 51}, []int{49, 51}},
	} {
		r := newRecentEntries(3, 100)
		for _, size := range c.added {
			r.add(&audit.Entry{Line: make([]byte, size)})
		}
		if got := r.snapshot(); !slices.EqualFunc(got, c.kept, func(e *audit.Entry, size int) bool { return len(e.Line) == size }) {
			t.Errorf("%s: kept %d lines totaling %d bytes, want lines of sizes %v", name, len(got), r.bytes, c.kept)
		}
	}
}

func TestRecent_EvictsSuccessesFirstAndOwnershipLast(t *testing.T) {
	type counts = map[audit.Class]int
	for name, c := range map[string]struct {
		added []audit.Class // 100 events of each
		want  counts
	}{
		"successes leave the others three quarters": {[]audit.Class{audit.Unchanged, audit.Routine}, counts{audit.Unchanged: 60, audit.Routine: 20}},
		"the others leave successes a quarter":      {[]audit.Class{audit.Routine, audit.Unchanged}, counts{audit.Unchanged: 60, audit.Routine: 20}},
		"ownership keeps three quarters":            {[]audit.Class{audit.Ownership, audit.Renewal}, counts{audit.Ownership: 60, audit.Renewal: 20}},
	} {
		r := newRecentEntries(80, recentBytes)
		for _, class := range c.added {
			for _, e := range historytest.Entries(class, 100) {
				r.add(e)
			}
		}

		got := counts{}
		for _, e := range r.snapshot() {
			got[e.Class()]++
		}
		isClose := func(a, b int) bool { return max(a-b, b-a) <= 1 }
		if !maps.EqualFunc(got, c.want, isClose) {
			t.Errorf("%s: kept %v, want about %v", name, got, c.want)
		}
	}
}

func TestRecent_KeepsOtherProjectsErrorsDuringAFlood(t *testing.T) {
	now := time.Now()
	other := historytest.Failures(audit.Forwarded, "other", now, 1)
	flood := historytest.Failures(audit.Forwarded, "flooder", now, 1000)

	r := newRecentEntries(500, recentBytes)
	for _, e := range slices.Concat(other, flood) {
		r.add(e)
	}

	kept := r.snapshot()
	if !slices.Contains(kept, other[0]) || !slices.Contains(kept, flood[len(flood)-1]) {
		t.Error("after one project's 1,000 errors, want both its latest error and another project's earlier one")
	}
	if removed := r.removed(); removed[audit.Forwarded].IsZero() {
		t.Errorf("got the removals %v, want them to include the flood's errors", removed)
	}
}

func TestRecent_KeepsExcessErrorsOverSuccesses(t *testing.T) {
	failures := historytest.Failures(audit.Forwarded, "a", time.Now(), 1000)
	r := newRecentEntries(2000, recentBytes)
	for _, e := range slices.Concat(failures, historytest.Entries(audit.Routine, 8000)) {
		r.add(e)
	}

	if !slices.Equal(r.snapshot()[:len(failures)], failures) {
		t.Error("8,000 successes evicted some of 1,000 errors, want all kept in a list of 2,000")
	}
}
