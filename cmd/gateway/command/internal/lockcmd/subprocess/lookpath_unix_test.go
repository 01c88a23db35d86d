//go:build unix

package subprocess

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// enterProject changes to a new directory that has several files named migrate.
func enterProject(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	t.Chdir(dir)

	for path, mode := range map[string]os.FileMode{
		"migrate": 0o700, "bin/migrate": 0o700, "releases/bin/migrate": 0o700, "releases/1/file": 0o600,
		"text/migrate": 0o600, "directory/migrate/file": 0o600,
	} {
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, mode)); err != nil {
			t.Fatal(err)
		}
	}

	if err := os.Symlink("releases/1", "current"); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestLookPath_FindsWhatAShellWouldRun(t *testing.T) {
	dir := enterProject(t)
	for _, row := range []struct{ path, name, want string }{
		{"bin:" + dir, "migrate", "bin/migrate"},
		{dir + ":bin", "migrate", dir + "/migrate"},
		{"missing:text:directory:bin", "migrate", "bin/migrate"},
		{"current/../bin", "migrate", "current/../bin/migrate"},
		{":bin", "migrate", "./migrate"},
		{"text:", "migrate", "./migrate"},
		{"", "migrate", "./migrate"},
		{"releases", "bin/migrate", "bin/migrate"},
		{"text:directory", "migrate", ""},
		{"missing/../bin", "migrate", ""},
		{"bin/migrate", "", ""},
	} {
		t.Setenv("PATH", row.path)
		if got, err := LookPath(row.name); got != row.want || errors.Is(err, exec.ErrNotFound) != (row.want == "") {
			t.Errorf("LookPath(%q) with PATH=%s: got %q and %v, want %q", row.name, row.path, got, err, row.want)
		}
	}
}

func TestLookPath_IgnoresWorkingDirectoryIfPATHIsUnset(t *testing.T) {
	enterProject(t)
	t.Setenv("PATH", "") // restores the variable after the test
	if err := os.Unsetenv("PATH"); err != nil {
		t.Fatal(err)
	}

	if got, err := LookPath("migrate"); !errors.Is(err, exec.ErrNotFound) {
		t.Errorf("LookPath without PATH: got %q and %v, want %v", got, err, exec.ErrNotFound)
	}
}
