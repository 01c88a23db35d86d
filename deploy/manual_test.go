package deploy

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

var dist = flag.Bool("dist", false, "also check the archives and packages that make dist has built")

// built returns the files in dist/ that match a pattern. It fails the test if there are none.
func built(t *testing.T, pattern string) []string {
	t.Helper()
	files, _ := filepath.Glob("../dist/" + pattern)
	if len(files) == 0 {
		t.Fatalf("dist/ has no %s: run make dist first", pattern)
	}
	return files
}

func checkInstalledManual(t *testing.T, source, dir string) {
	t.Helper()
	t.Run(filepath.Base(source), func(t *testing.T) {
		// No page links to the last two, but the Kubernetes manifests need them.
		for _, path := range []string{"docs/README.md", "deploy/kubernetes/gateway.yaml", "deploy/workloads/parts/worker.yaml"} {
			if _, err := os.Stat(filepath.Join(dir, path)); err != nil {
				t.Errorf("the installed manual lacks %s: %v", path, err)
			}
		}
		checkLinks(t, dir)
	})
}

func TestInstalledManual_HasNoBrokenLinks(t *testing.T) {
	testkit.Program(t, "bash")
	git(t, "rev-parse", "HEAD") // the script ships only what git tracks, so git add any new file first

	dir := t.TempDir()
	run(t, "./manual", dir)
	checkInstalledManual(t, "manual", dir)
	if !*dist {
		return
	}

	for _, archive := range built(t, "*.tar.gz") {
		dir := t.TempDir()
		run(t, "tar", "--extract", "--strip-components=1", "--file", archive, "--directory", dir)
		checkInstalledManual(t, archive, dir)
	}
	for _, deb := range built(t, "*.deb") {
		dir := t.TempDir()
		run(t, "dpkg-deb", "--extract", deb, dir)
		checkInstalledManual(t, deb, filepath.Join(dir, "usr/share/doc/gateway"))
	}
}
