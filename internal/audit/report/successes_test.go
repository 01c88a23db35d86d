package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
)

func TestReport_WarnsIfFilesBeginOrEndWithOnlyErrors(t *testing.T) {
	at := func(after time.Duration, status int) audit.Event {
		return audit.Event{Time: start.Add(after), Status: status, DurationMS: 500}
	}
	failureThenSuccess := []audit.Event{at(10*time.Minute, 200), at(0, 500)}
	files := Source{IsFiles: true}

	for name, c := range map[string]struct {
		source Source
		filter audit.Query
		events []audit.Event
		want   []string // substrings of the single expected warning, or empty if there must be none
	}{
		"at the start": {files, audit.Query{}, failureThenSuccess, []string{"begins with 10 minutes", "outage", "GATEWAY_AUDIT_FORWARDED", "--since 2026-12-17T05:01:00Z"}},
		"at the end":   {files, audit.Query{}, []audit.Event{at(0, 200), at(time.Hour, 404)}, []string{"ends with 60 minutes", "--until 2026-12-17T04:51:01Z"}},
		"a filter":     {files, audit.Query{Status: 5}, failureThenSuccess, []string{"begins with 10 minutes"}},

		"with the suggested --since": {files, audit.Query{Since: start.Add(10 * time.Minute)}, failureThenSuccess, nil},
		"nine minutes":               {files, audit.Query{}, []audit.Event{at(0, 500), at(9*time.Minute, 200), at(18*time.Minute, 500)}, nil},
		"in the middle":              {files, audit.Query{}, []audit.Event{at(0, 200), at(time.Hour, 500), at(2*time.Hour, 200)}, nil},
		"the history":                {Source{}, audit.Query{}, failureThenSuccess, nil},
		"files of last week":         {Source{IsFiles: true, MissesSpan: true}, audit.Query{Since: start.AddDate(0, 0, 7)}, []audit.Event{at(0, 500)}, nil},
	} {
		spec := Spec{By: ByStatus, Filter: c.filter}
		caveats := build(spec, c.source, c.events...).Caveats
		isMissing := func(part string) bool { return !strings.Contains(strings.Join(caveats, ""), part) }
		if len(caveats) != min(1, len(c.want)) || slices.ContainsFunc(c.want, isMissing) {
			t.Errorf("%s: got caveats %q, want %q", name, caveats, c.want)
		}

		trial := NewTrial(spec, Limit{Field: "requests_per_minute", Number: 1})
		for _, e := range c.events {
			trial.Add(entry(e))
		}
		if outcome, err := trial.Outcome(c.source); err != nil || !slices.Equal(outcome.Caveats, caveats) {
			t.Errorf("%s: the trial gave %+v and the error %v, want the report's warnings %q", name, outcome, err, caveats)
		}
	}
}
