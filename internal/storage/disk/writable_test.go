package disk

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestCheckWritable_PredictsWhetherTheFileCanBeCreated(t *testing.T) {
	testkit.LinuxOnly(t, "it creates symbolic links")
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "volume", "logs"), 0o700); err != nil {
		t.Fatal(err)
	}

	for link, target := range map[string]string{
		"relative":       "volume/a.log",
		"absolute":       filepath.Join(dir, "volume", "b.log"),
		"unmounted":      "missing/c.log",
		"chained":        "unmounted",
		"loop":           "loop",
		"current":        "volume/logs",
		"volume/logs/up": "../logs/d.log",
	} {
		if err := os.Symlink(target, filepath.Join(dir, link)); err != nil {
			t.Fatal(err)
		}
	}

	t.Chdir(dir)
	for _, path := range []string{"new.log", "missing/new.log", "relative", "absolute", "unmounted", "chained", "loop", "current/up"} {
		got := CheckWritable(path)
		if want := os.WriteFile(path, nil, 0o600); (got == nil) != (want == nil) {
			t.Errorf("checking %s: got error %v, but creating it gave error %v", path, got, want)
		}
	}
}
