package auditlog

import (
	"slices"
	"testing"

	"github.com/project-locks/gateway/audit"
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
