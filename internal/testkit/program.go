package testkit

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// Program returns the path of a program that the test needs. It looks in PATH, and then in otherFolders. If the program
// is missing, the test fails, or is skipped under -short. So call it in the test's own goroutine.
func Program(t testing.TB, name string, otherFolders ...string) string {
	t.Helper()
	candidates := []string{name}
	for _, folder := range otherFolders {
		candidates = append(candidates, filepath.Join(folder, name))
	}

	for _, candidate := range candidates {
		if path, err := exec.LookPath(candidate); err == nil {
			return path
		}
	}

	if testing.Short() {
		t.Skipf("this test needs %s, which isn't installed", name)
	}
	t.Fatalf("this test needs %s: run `make test`, which installs it, or skip such tests with `go test -short`", name)
	return ""
}
