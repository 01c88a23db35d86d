//go:build unix

package privatefile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestWrite_FindsTheParentOfALinkedDirectory(t *testing.T) {
	root := t.TempDir()
	current := filepath.Join(root, "current")
	if err := errors.Join(os.MkdirAll(filepath.Join(root, "releases", "1"), 0o700), os.Symlink("releases/1", current)); err != nil {
		t.Fatal(err)
	}
	t.Chdir(current) // like a shell, this leaves the link in PWD

	for _, path := range []string{"here", "../relative", current + "/../absolute"} {
		if err := Write(path, []byte("secret")); err != nil {
			t.Errorf("Write(%q): %v", path, err)
		}
		if got, err := os.ReadFile(path); string(got) != "secret" {
			t.Errorf("reading %q after Write: got %q, %v, want %q", path, got, err, "secret")
		}
	}
}
