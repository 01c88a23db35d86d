//go:build unix

package privatefile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func wantWritten(t *testing.T, path string) {
	t.Helper()
	if err := Write(path, []byte("secret")); err != nil {
		t.Errorf("Write(%q): %v", path, err)
		return
	}
	wantSecret(t, path)
}

func wantSecret(t *testing.T, path string) {
	t.Helper()
	if got, err := os.ReadFile(path); string(got) != "secret" {
		t.Errorf("reading %q: got %q, %v, want %q", path, got, err, "secret")
	} else if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("Stat(%q): got %v, %v, want mode 0600", path, info, err)
	}
}

func TestWrite_FindsTheParentOfALinkedDirectory(t *testing.T) {
	root := t.TempDir()
	current := filepath.Join(root, "current")
	if err := errors.Join(os.MkdirAll(filepath.Join(root, "releases", "1"), 0o700), os.Symlink("releases/1", current)); err != nil {
		t.Fatal(err)
	}
	t.Chdir(current) // like a shell, this leaves the link in PWD

	for _, path := range []string{"here", "../relative", current + "/../absolute"} {
		wantWritten(t, path)
	}
}

func TestWrite_ReplacesALink(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := errors.Join(os.WriteFile("target", []byte("old"), 0o600), os.Symlink("target", "link")); err != nil {
		t.Fatal(err)
	}

	wantWritten(t, "link")
	if got, err := os.ReadFile("target"); string(got) != "old" {
		t.Errorf("reading the link's former target: got %q, %v, want it unchanged", got, err)
	}
}

func TestWrite_AcceptsTheLongestName(t *testing.T) {
	wantWritten(t, filepath.Join(t.TempDir(), strings.Repeat("n", 255)))
}
