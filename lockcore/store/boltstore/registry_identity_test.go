package boltstore

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/registry/changes/changestest"
)

func TestRegistry_NoticesReplacedFile(t *testing.T) {
	for name, c := range map[string]struct {
		later   int // number of changes after the backup
		replace func(path string, backup []byte) error
	}{
		"a backup is moved over it": {1, func(path string, backup []byte) error {
			return errors.Join(os.WriteFile(path+".backup", backup, 0o600), os.Rename(path+".backup", path))
		}},
		"a backup is copied into it":              {1, func(path string, backup []byte) error { return os.WriteFile(path, backup, 0o600) }},
		"a much smaller backup is copied into it": {5000, func(path string, backup []byte) error { return os.WriteFile(path, backup, 0o600) }},
		"it's emptied":                            {1, func(path string, _ []byte) error { return os.Truncate(path, 0) }},
		"it's removed":                            {1, func(path string, _ []byte) error { return os.Remove(path) }},
	} {
		f := openRegistry(t, filepath.Join(t.TempDir(), "registry.db"), false)
		first := changestest.Fill(t, f, 1)[0].Position
		backup, err := os.ReadFile(f.path)
		must(t, err)
		must(t, f.Append(t.Context(), first, changestest.After(first, c.later)))

		must(t, c.replace(f.path, backup))
		if err := f.Read(t.Context(), changes.Query{}, func(changes.Change) error { return nil }); !errors.Is(err, errReplaced) {
			t.Errorf("%s: a read got %v, want errReplaced", name, err)
		}
		if err := f.Append(t.Context(), first, nil); !errors.Is(err, errReplaced) || !errors.Is(err, changes.ErrNotApplied) {
			t.Errorf("%s: an append got %v, want errReplaced and ErrNotApplied", name, err)
		}
	}
}
