package harness

import (
	"os"
	"path/filepath"
	"sync"
	"testing"
)

// WriteFile writes text to a new file and returns its path.
func WriteFile(t testing.TB, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	Rewrite(t, path, text)
	return path
}

// Rewrite replaces a file's content.
func Rewrite(t testing.TB, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// ReadFile returns a file's content.
func ReadFile(t testing.TB, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// RepoPath returns the absolute path of a file in the repository. Shared helpers need it because each suite runs in its
// own directory.
func RepoPath(name string) string { return filepath.Join(repoRoot(), name) }

var repoRoot = sync.OnceValue(func() string {
	dir, _ := os.Getwd() // on error, the search below fails too
	for {
		if _, err := os.Stat(filepath.Join(dir, "e2e", "go.mod")); err == nil {
			return dir
		}

		parent := filepath.Dir(dir)
		if parent == dir {
			panic("can't find the repository: run the tests in their package's folder")
		}
		dir = parent
	}
})
