package registry

import (
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/registry/changes"
)

// wantHistory checks that the listed changes match the table and that acme would be billed for the given plan.
func (g *gateway) wantHistory(when string, db *table, plan string) {
	g.t.Helper()
	listed, err := g.Changes(g.t.Context(), uuid.Nil, 1, 100)
	isStored := func(a Change, b changes.Change) bool { return a.Number == b.Number && a.Project == b.Project }
	if err != nil || !slices.EqualFunc(listed, db.dump(), isStored) {
		g.t.Errorf("%s, the list has %d changes and the error %v, want the table's %d", when, len(listed), err, len(db.dump()))
	}

	past, err := g.ProjectsDuring(g.t.Context(), time.Time{}, time.Now().Add(time.Hour))
	g.must(err)
	if got := past[acme].Plan; got != plan {
		g.t.Errorf("%s, ProjectsDuring returned the plan %q, want %q", when, got, plan)
	}
}

func TestSearch_IgnoresAFormerPrimary(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, plans)
		g.must(g.create(acme, `{"plan": "free"}`))

		// The former primary has two changes that no standby has confirmed.
		former := &table{rows: db.dump()}
		other := start(t, former, plans)
		other.must(other.patch(acme, `{"plan": null}`))
		other.must(other.create(globex, ""))
		former.isFormer.Store(true)
		g.link.movedTo.Store(former)

		g.wantHistory("while the former primary is ahead", db, "free")
		g.must(g.patch(acme, `{"plan": "pro"}`))
		g.wantHistory("while it has another change with that number", db, "pro")
		g.must(g.create(listed, ""))
		g.issue(acme, "")
		g.wantHistory("while it's behind", db, "pro")
		g.wantProblem("after the searches", "")

		g.link.Reconnect(changes.Readers)
		if page, err := g.Changes(t.Context(), uuid.Nil, 1, 100); err == nil {
			t.Errorf("all connections lead to the former primary, but the list has %d changes; want an error", len(page))
		}
	})
}

func TestSearch_WorksWhileLoginsAreRefused(t *testing.T) {
	withScenario(t, func(s *scenario) {
		g := s.start(s.db, true)
		g.wantHistory("at first", s.db, "")

		g.link.refusesLogins.Store(true)
		s.second.link.refusesLogins.Store(true)
		time.Sleep(3 * probeInterval)
		if g.link.open[changes.Searchers].Load() == nil {
			t.Error("the prober has closed the searchers' connections")
		}
		s.second.wantHistory("at a gateway that has never searched", s.db, "")
	})
}

func TestProjectsDuring_ReadsEveryPage(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		for number := range int64(entriesPerSearch + 1) {
			position := changes.Position{Number: number + 1, Stamp: uuid.New()}
			db.rows = append(db.rows, changes.Change{Position: position, Project: acme, State: []byte(`{"plan":"free"}`)})
		}
		db.rows[entriesPerSearch].State = []byte(`{"plan":"pro"}`)

		g := start(t, db, plans)
		past, err := g.ProjectsDuring(t.Context(), time.Time{}, time.Now())
		g.must(err)
		if got := past[acme].Plan; got != "pro" {
			t.Errorf("ProjectsDuring returned the plan %q, want pro from the last change", got)
		}
	})
}
