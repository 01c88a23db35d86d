package registry_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

func TestProjectsDuring_ReturnsProjectsAsOfTheGivenTime(t *testing.T) {
	end := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	upgraded, removed, imported := uuid.New(), uuid.New(), uuid.New()
	var table []changes.Change
	add := func(fromEnd time.Duration, project uuid.UUID, state string) {
		position := changes.Position{Number: int64(len(table) + 1), Stamp: uuid.New()}
		table = append(table, changes.Change{Position: position, Time: end.Add(fromEnd), Project: project, State: json.RawMessage(state)})
	}
	add(-2*time.Hour, upgraded, `{"name":"first"}`)
	add(-2*time.Hour, removed, `{"name":"gone","plan":"dropped","requests_per_month":7}`)
	add(-time.Hour, removed, `{"name":"gone","plan":"dropped","requests_per_month":7,"removed":true}`)
	add(-time.Millisecond, upgraded, `{"name":"second","plan":"free"}`)
	add(0, upgraded, `{"name":"third","plan":"pro"}`)
	add(time.Hour, removed, `{"name":"back","plan":"pro"}`)
	add(time.Hour, imported, `{"name":"old","plan":"free"}`)
	add(2*time.Hour, imported, `{"name":"old","plan":"pro"}`)

	opened, err := boltstore.OpenRegistry(filepath.Join(t.TempDir(), "registry.db"), false)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = opened.Close() })
	storage, _ := opened.(changes.Storage)
	if err := storage.Append(t.Context(), changes.Position{}, table); err != nil {
		t.Fatal(err)
	}

	r, err := registry.Load(t.Context(), storage, registry.Config{})
	if err != nil {
		t.Fatal(err)
	}

	past, err := r.ProjectsDuring(t.Context(), end.AddDate(0, -1, 0), end)
	if err != nil {
		t.Fatal(err)
	}
	for id, want := range map[uuid.UUID]string{upgraded: "second free 0", removed: "gone dropped 7", imported: "old free 0"} {
		p := past[id]
		if got := fmt.Sprint(p.Name, " ", p.Plan, " ", p.Limits.RequestsPerMonth); got != want {
			t.Errorf("at the month's end, a project has the name, plan and own limit %q, want %q", got, want)
		}
	}

	_ = opened.Close()
	if _, err := r.ProjectsDuring(t.Context(), end.AddDate(0, -1, 0), end); err == nil {
		t.Error("a closed registry gave its projects, want an error")
	}
}
