package deploy

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

// installWithoutApt runs .ci/install on a machine without apt-get, whose PATH has only id and a stand-in for manager.
func installWithoutApt(t *testing.T, manager string, programs ...string) (string, error) {
	folder := t.TempDir()
	for _, name := range []string{"id", manager} {
		if err := os.Symlink(testkit.Program(t, "id"), filepath.Join(folder, name)); err != nil {
			t.Fatal(err)
		}
	}

	install := exec.CommandContext(t.Context(), "../.ci/install", programs...) //nolint:gosec // our own arguments
	install.Env = []string{"PATH=" + folder}
	out, err := install.CombinedOutput()
	return string(out), err
}

func TestInstall_WithoutAptSaysWhatToInstall(t *testing.T) {
	for manager, want := range map[string]string{
		"unknown": "missing: redis-server other\nWithout apt-get",
		"brew":    " brew install redis other\n",
		"dnf":     " dnf install /usr/bin/redis-server other\n",
		"apk":     " apk add redis other\n",
	} {
		out, err := installWithoutApt(t, manager, "redis-server", "id", "other")
		if err == nil || !strings.Contains(out, want) {
			t.Errorf(".ci/install with %s: got %v and %q, want a failure with %q", manager, err, out, want)
		}
	}
}

func TestWithServers_WithoutMicromambaFailsOnlyInCI(t *testing.T) {
	for ci, fails := range map[string]bool{"": false, "true": true} {
		script := exec.CommandContext(t.Context(), "../.ci/with-servers", "postgresql=18", "false")
		script.Env = []string{"PATH=" + t.TempDir(), "CI=" + ci}

		if out, err := script.CombinedOutput(); (err != nil) != fails || !strings.HasPrefix(string(out), "Not run: ") {
			t.Errorf(`with CI=%s: got %v and %q; want "Not run", and a failure: %t`, ci, err, out, fails)
		}
	}
}
