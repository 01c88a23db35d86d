package deploy

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

var dist = flag.Bool("dist", false, "also check the archives and packages that make dist has built")

// built returns the files in dist/ that match a pattern. There has to be one.
func built(t *testing.T, pattern string) []string {
	t.Helper()
	files, _ := filepath.Glob("../dist/" + pattern)
	if len(files) == 0 {
		t.Fatalf("dist/ has no %s: run make dist first", pattern)
	}
	return files
}

func checkInstalledManual(t *testing.T, source, folder string) {
	t.Helper()
	t.Run(filepath.Base(source), func(t *testing.T) {
		// No page links to the last two, but the files for Kubernetes need them.
		for _, path := range []string{"docs/README.md", "deploy/kubernetes/gateway.yaml", "deploy/workloads/parts/worker.yaml"} {
			if _, err := os.Stat(filepath.Join(folder, path)); err != nil {
				t.Errorf("the installed manual lacks %s: %v", path, err)
			}
		}
		checkLinks(t, folder)
	})
}

func TestInstalledManual_HasNoBrokenLinks(t *testing.T) {
	testkit.Program(t, "bash")
	git(t, "rev-parse", "HEAD") // the script ships only what git tracks, so add a new file before this test

	folder := t.TempDir()
	run(t, "./manual", folder)
	checkInstalledManual(t, "manual", folder)
	if !*dist {
		return
	}

	for _, archive := range built(t, "*.tar.gz") {
		folder := t.TempDir()
		run(t, "tar", "--extract", "--strip-components=1", "--file", archive, "--directory", folder)
		checkInstalledManual(t, archive, folder)
	}
	for _, deb := range built(t, "*.deb") {
		folder := t.TempDir()
		run(t, "dpkg-deb", "--extract", deb, folder)
		checkInstalledManual(t, deb, filepath.Join(folder, "usr/share/doc/gateway"))
	}
}
