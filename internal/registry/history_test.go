package registry_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/registry"
	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

func TestPolicyAt_ReturnsProjectsAsOfTheGivenTime(t *testing.T) {
	end := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	upgraded, removed, imported, inFile := uuid.New(), uuid.New(), uuid.New(), uuid.New()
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

	file, err := policy.Parse("p.yaml", []byte("plans: {free: {requests_per_month: 100}, pro: {requests_per_month: 900}}\n"+
		"unlisted_projects: allow\nprojects: {"+inFile.String()+": {name: staff, plan: pro}}"))
	if err != nil {
		t.Fatal(err)
	}
	r, err := registry.Load(t.Context(), storage, registry.Config{File: func() *policy.Policy { return file }})
	if err != nil {
		t.Fatal(err)
	}

	past, _, err := r.PolicyAt(t.Context(), end.AddDate(0, -1, 0), end)
	if err != nil {
		t.Fatal(err)
	}
	for id, want := range map[uuid.UUID]string{upgraded: "second free 100", removed: "gone dropped 7", imported: "old free 100", inFile: "staff pro 900"} {
		p := past.Project(id)
		if got := fmt.Sprint(p.Name, " ", p.Plan, " ", p.RequestsPerMonth); got != want {
			t.Errorf("at the month's end, a project has the name, plan and limit %q, want %q", got, want)
		}
	}

	_ = opened.Close()
	if _, _, err := r.PolicyAt(t.Context(), end.AddDate(0, -1, 0), end); err == nil {
		t.Error("a closed registry gave a policy, want an error")
	}
}
