package registry

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/registry/changes"
)

func TestProjectsDuring_ListsEveryPlanOfThePeriod(t *testing.T) {
	const (
		planless = `{}`
		withPlan = `{"plan":"pro"}`
		onFree   = `{"plan":"free"}`
		removed  = `{"plan":"pro","removed":true}`
	)
	since := time.Date(1999, 11, 1, 0, 0, 0, 0, time.UTC)
	end := since.AddDate(0, 1, 0)
	before, during := since.Add(-time.Hour), since.AddDate(0, 0, 8)

	type step struct {
		at    time.Time
		state string
	}
	for name, c := range map[string]struct {
		steps []step
		by    string
		want  string // each plan and its first day
	}{
		"all month":           {steps: []step{{before, withPlan}, {during, withPlan}}, want: "pro:1 "},
		"upgraded before":     {steps: []step{{before, onFree}, {before, withPlan}}, want: "pro:1 "},
		"upgraded":            {steps: []step{{before, onFree}, {during, withPlan}}, want: "free:1 pro:9 "},
		"upgraded and back":   {steps: []step{{before, onFree}, {during, withPlan}, {during, onFree}}, want: "free:1 pro:9 "},
		"joined":              {steps: []step{{during, withPlan}}, want: "pro:9 "},
		"joined and left":     {steps: []step{{during, withPlan}, {during, removed}}, want: "pro:9 "},
		"dropped its plan":    {steps: []step{{before, withPlan}, {during, planless}}, want: "pro:1 "},
		"left afterward":      {steps: []step{{before, withPlan}, {end, removed}}, want: "pro:1 "},
		"imported afterward":  {steps: []step{{end, withPlan}}, by: importAuthor},
		"left before":         {steps: []step{{before, withPlan}, {before, removed}}},
		"came back afterward": {steps: []step{{before, withPlan}, {before, removed}, {end, withPlan}}},
		"upgraded afterward":  {steps: []step{{before, planless}, {end, withPlan}}},
		"joined afterward":    {steps: []step{{end, withPlan}}},
	} {
		inBubble(t, func(t *testing.T, db *table) {
			for i, s := range c.steps {
				db.rows = append(db.rows, changes.Change{
					Position: changes.Position{Number: int64(i + 1), Stamp: uuid.New()},
					Time:     s.at, By: Author{KeyID: c.by}.by(), Project: acme, State: []byte(s.state),
				})
			}

			all, err := start(t, db, plans).ProjectsDuring(t.Context(), since, end)
			var got string
			for _, p := range all[acme].Plans {
				got += fmt.Sprintf("%s:%d ", p.Plan, p.Since.Day())
			}
			if err != nil || got != c.want {
				t.Errorf("%s: got the plans %q and the error %v, want %q", name, got, err, c.want)
			}
			if past := all[acme]; !past.Registered.Equal(c.steps[0].at) || past.WasImported != (c.by == importAuthor) {
				t.Errorf("%s: got %+v, want the time and the author of its first entry", name, past)
			}
		})
	}
}
