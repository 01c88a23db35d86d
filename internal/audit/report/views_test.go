package report

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/audit"
)

func TestReport_404GetsOwnRowWhenFilteredToOneSender(t *testing.T) {
	missing := audit.Event{Status: 404, ProjectID: "p", KeyID: "k", UserID: "u", Client: "c", Plan: "free"}
	for _, c := range []struct {
		spec Spec
		want string
	}{
		{Spec{Filter: audit.Query{ProjectID: "p"}}, "GET /a"},
		{Spec{Filter: audit.Query{KeyID: "k"}}, "GET /a"},
		{Spec{Filter: audit.Query{UserID: "u"}}, "GET /a"},
		{Spec{Filter: audit.Query{Client: "c"}}, "GET /a"},
		{Spec{HasProject: true}, "GET /a"},
		{Spec{Filter: audit.Query{Plan: "free"}}, unknownPaths.Name},
	} {
		c.spec.By = ByEndpoint
		if got := counted(build(c.spec, Source{}, missing)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%+v: a 404 is in the row %q, want %q", c.spec, got, c.want)
		}
	}
}

func TestReport_HeadingSaysIfTrafficHasStopped(t *testing.T) {
	const rate = "2 requests from 04:51 to 04:56 UTC, 24 an hour"
	for name, c := range map[string]struct {
		end, now time.Duration // offsets from the start time
		want     string
	}{
		"still going":   {5*time.Minute + 59*time.Second, 6 * time.Minute, rate + ". "},
		"stopped":       {9 * time.Minute, 9 * time.Minute, rate + ", but none since 04:56. "},
		"a past span":   {9 * time.Minute, time.Hour, rate + ". "},
		"the day after": {24 * time.Hour, 24 * time.Hour, ", but none since 2026-12-17 04:56. "},
	} {
		r := build(Spec{By: ByStatus}, Source{End: start.Add(c.end)}, audit.Event{}, audit.Event{Time: start.Add(5 * time.Minute)})
		if got := r.Heading(start.Add(c.now)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q in it", name, got, c.want)
		}
	}
}

func TestSteps_CoverSearchedTimeRange(t *testing.T) {
	early := audit.Event{Time: start.Add(-time.Second), DurationMS: 100_000}
	late := audit.Event{Time: start.Add(2 * time.Minute)}
	for name, c := range map[string]struct {
		source Source
		events []audit.Event
		want   string // ~ marks a partial step
	}{
		"whole minutes":               {Source{End: start.Add(3 * time.Minute)}, []audit.Event{{}, late}, "04:51=1 04:52=0 04:53=1"},
		"up to now":                   {Source{End: start.Add(150 * time.Second)}, []audit.Event{late}, "04:53=1~"},
		"an arrival before the range": {Source{End: start.Add(time.Minute * 2)}, []audit.Event{early, {}}, "04:51=1 04:52=0"},
		"a truncated search":          {Source{End: start.Add(3 * time.Minute), ReadBackTo: start.Add(time.Second)}, []audit.Event{late}, "04:51=0~ 04:52=0 04:53=1"},
	} {
		var got []string
		for _, step := range build(Spec{By: ByStatus, HasChart: true, Filter: audit.Query{Since: start}}, c.source, c.events...).Steps(75) {
			text := fmt.Sprintf("%s=%d", step.Start.Format("15:04"), step.Requests)
			if step.IsPartial {
				text += "~"
			}
			got = append(got, text)
		}

		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got the steps %q, want %q", name, got, c.want)
		}
	}
}
