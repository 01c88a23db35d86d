package e2e

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// previousRelease is the commit whose gateways may share a store with this one.
const previousRelease = "4aff86e2"

// startPrevious is start for a gateway of the previous release.
func startPrevious(t testing.TB, given settings) *gateway {
	t.Helper()
	g := command(t, given, "serve")
	var err error
	if g.program, err = previousBinary(); err != nil {
		t.Fatalf("building the gateway of commit %s: %v", previousRelease, err)
	}
	g.run()
	return g
}

// previousBinary returns the path of the previous release. The first call builds it from git's history, as it
// was released, unless an earlier run has done so.
var previousBinary = sync.OnceValues(func() (string, error) {
	path, err := filepath.Abs("../.tools/bin/gateway-" + previousRelease)
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	source, err := os.MkdirTemp("", "gateway-"+previousRelease+"-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(source) //nolint:errcheck // a temporary folder
	if err := checkOut(previousRelease, source); err != nil {
		return "", err
	}
	// Renaming it last guarantees that the file is complete.
	unfinished := fmt.Sprint(path, ".", os.Getpid())
	build := exec.CommandContext(context.Background(), "make", "-C", source, "build", "VERSION="+previousRelease, "OUTPUT="+unfinished) //nolint:gosec // our own arguments
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w\n%s", err, out)
	}
	return path, os.Rename(unfinished, path)
})

// checkOut writes the files of a commit into a folder.
func checkOut(commit, dir string) error {
	var stderr bytes.Buffer
	git := exec.CommandContext(context.Background(), "git", "-C", "..", "archive", "--format=zip", "-0", commit) //nolint:gosec // our own arguments
	git.Stderr = &stderr
	archive, err := git.Output()
	if err != nil {
		return fmt.Errorf("git can't read that commit here: run the tests in a full clone, or run `git fetch --unshallow` (%w: %s)",
			err, bytes.TrimSpace(stderr.Bytes()))
	}
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return err
	}
	return os.CopyFS(dir, files)
}
