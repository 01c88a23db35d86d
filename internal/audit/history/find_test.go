package history

import (
	"slices"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
)

func TestSegmentsFor_SkipsSuccessesOnlyIfTheyCannotMatch(t *testing.T) {
	const mixed, others, pure = "forwarded:routine:1", "forwarded:1", "forwarded:routine:2"
	hour := time.Hour.Microseconds()
	segments := []Segment{{Name: mixed, First: hour}, {Name: others, First: 2 * hour}, {Name: pure, First: 3 * hour}}

	for name, c := range map[string]struct {
		query audit.Query
		want  []string
	}{
		"forwarded requests": {audit.Query{Classes: []audit.Class{audit.Forwarded}}, []string{mixed, others, pure}},
		"3xx":                {audit.Query{Status: 3}, []string{mixed, others, pure}},
		"200 or 500":         {audit.Query{AnyStatus: []int{200, 500}}, []string{mixed, others, pure}},
		"5xx":                {audit.Query{Status: 5}, []string{mixed, others}},
		"402 or 429":         {audit.Query{AnyStatus: []int{402, 429}}, []string{mixed, others}},
		"a lock":             {audit.Query{LockPrefix: "report"}, []string{mixed, others}},
		"renewals":           {audit.Query{Classes: []audit.Class{audit.Renewal}}, nil},
	} {
		got := segmentsFor(c.query, segments)
		if !slices.EqualFunc(got, c.want, func(s Segment, name string) bool { return s.Name == name }) {
			t.Errorf("a search for %s reads the segments %v, want %v", name, got, c.want)
		}
	}
}
