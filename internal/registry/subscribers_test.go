package registry

import (
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/registry/changes"
)

func TestPolicyAt_ListsEveryProjectThatHadAPlanInThePeriod(t *testing.T) {
	const (
		planless = `{}`
		withPlan = `{"plan":"pro"}`
		removed  = `{"plan":"pro","removed":true}`
	)
	since := time.Date(1999, 11, 1, 0, 0, 0, 0, time.UTC)
	end := since.AddDate(0, 1, 0)
	before, during := since.Add(-time.Hour), since.Add(time.Hour)

	type step struct {
		at    time.Time
		state string
	}
	for name, c := range map[string]struct {
		steps []step
		by    string
		want  bool
	}{
		"all month":           {steps: []step{{before, withPlan}}, want: true},
		"joined":              {steps: []step{{during, withPlan}}, want: true},
		"joined and left":     {steps: []step{{during, withPlan}, {during, removed}}, want: true},
		"dropped its plan":    {steps: []step{{before, withPlan}, {during, planless}}, want: true},
		"left afterward":      {steps: []step{{before, withPlan}, {end, removed}}, want: true},
		"imported afterward":  {steps: []step{{end, withPlan}}, by: importAuthor, want: true},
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

			_, subscribers, err := start(t, db, plans).PolicyAt(t.Context(), since, end)
			if err != nil || (len(subscribers) == 1) != c.want {
				t.Errorf("%s: got the subscribers %v and the error %v, want the project listed: %t", name, subscribers, err, c.want)
			}
		})
	}
}
