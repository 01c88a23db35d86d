package deploy

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestInstall_WithoutAptNamesAllMissingPrograms(t *testing.T) {
	folder := t.TempDir()
	if err := os.Symlink(testkit.Program(t, "id"), filepath.Join(folder, "id")); err != nil {
		t.Fatal(err)
	}

	install := exec.CommandContext(t.Context(), "../.ci/install", "missing-one", "id", "missing-two")
	install.Env = []string{"PATH=" + folder}
	out, err := install.CombinedOutput()

	const want = "missing: missing-one missing-two\nWithout apt-get"
	if err == nil || !strings.Contains(string(out), want) {
		t.Errorf(".ci/install without apt-get: got %v and %q, want a failure with %q", err, out, want)
	}
}
