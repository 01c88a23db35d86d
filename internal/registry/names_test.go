package registry

import (
	"fmt"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/registry/changes"
)

func withName(name string) string { return `{"name": "` + name + `"}` }

func TestNames_AllowUnicodeSpacesAndJoiners(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, "projects: {LISTED: {name: 山田\u3000本社}}")
		for _, name := range []string{"株式会社\u3000山田商店", "Dupont\u00a0SA", "نرم\u200cافزار", "ශ්\u200dරී", "അവന്\u200d"} {
			id := uuid.New()
			g.must(g.create(id, withName(name)))
			g.issue(id, `{"label": "`+name+`"}`)
			g.wantNamed(name, id)
		}
	})
}

func TestNames_LookalikesConflict(t *testing.T) {
	inBubble(t, func(t *testing.T, db *table) {
		g := start(t, db, "projects: {LISTED: {name: our staff}}")
		g.must(g.create(acme, withName("Café Acme")))
		g.must(g.create(globex, ""))

		for _, name := range []string{"Café Acme\ufe0f", "Café Acme\u3164", "Cafe\u0301 Acme", "café\u3000ac\u200dme", "Café  Acme"} {
			wantOutcome(t, fmt.Sprintf("adding %+q", name), g.create(uuid.New(), withName(name)), "conflict")
			wantOutcome(t, fmt.Sprintf("renaming another to %+q", name), g.patch(globex, withName(name)), "conflict")
			g.wantNamed(name, acme)
		}
		wantOutcome(t, "taking the name of the file's project", g.patch(globex, withName("our\u00a0staff")), "conflict")
		wantOutcome(t, "taking an invisible name", g.patch(globex, withName("\u3164")), "invalid")
		wantOutcome(t, "spelling its own name in another way", g.patch(acme, withName("Cafe\u0301 Acme")), "ok")
	})
}

func TestNames_AlreadyStoredLookalikesStayValid(t *testing.T) {
	const composed, decomposed, invisible = "Caf\u00e9", "Cafe\u0301", "\u3164"
	blank := uuid.New()
	stored := map[uuid.UUID]string{acme: composed, globex: decomposed, blank: invisible}

	inBubble(t, func(t *testing.T, db *table) {
		var rows []changes.Change
		for id, name := range stored {
			rows = append(rows, changes.Change{Position: changes.Position{Number: int64(len(rows) + 1)}, Project: id, State: []byte(withName(name))})
		}
		db.restore(rows)

		g := start(t, db, plans)
		for id, name := range stored {
			wantOutcome(t, fmt.Sprintf("repeating the sign-up of %+q", name), g.create(id, withName(name)), "ok")
			wantOutcome(t, fmt.Sprintf("changing the plan of %+q", name), g.patch(id, `{"plan": "pro", "name": "`+name+`"}`), "ok")
			g.wantNamed(name, id)
		}
		g.wantNamed("CAFE\u0301", globex)

		_, err := g.Named(composed + "\u200d")
		wantOutcome(t, "searching for a third spelling", err, "conflict")
		wantOutcome(t, "giving one the exact name of the other", g.patch(globex, withName(composed)), "conflict")

		g.must(g.remove(acme))
		g.wantNamed(composed, globex)
	})
}

func (g *gateway) wantNamed(name string, want uuid.UUID) {
	g.t.Helper()
	if found, err := g.Named(name); err != nil || len(found) != 1 || found[0].ID != want {
		g.t.Errorf("searching for %+q found %v, %v; want %s", name, found, err, want)
	}
}
