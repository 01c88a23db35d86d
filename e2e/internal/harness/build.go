package harness

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime/debug"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

var binary string // set by Suite.Run

// Binary returns the path of the gateway under test. Its directory contains nothing else, so it's safe to add to PATH.
func Binary() string { return binary }

// Build compiles program in dir and writes the binary to path. It uses the same flags as the tests in order to reuse
// their build cache.
func Build(dir, program, path string) error {
	info, ok := debug.ReadBuildInfo()
	withRace := ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})

	// Linking is much faster without debug information.
	return runTool("go", "build", "-C", dir, "-race="+strconv.FormatBool(withRace), "-ldflags=-w", "-o", path, program)
}

func buildLikeTests(path string) error { return Build(RepoPath("."), "./cmd/gateway", path) }

// BuildLikeRelease is a [Suite.Build] for tests that measure memory or CPU time.
func BuildLikeRelease(path string) error {
	return runTool("make", "-C", RepoPath("."), "build", "OUTPUT="+path)
}

// PreviousBinary returns the path of the previous release's binary, which must be able to share a store with this
// version. The first call builds it from git history, unless an earlier test run already did.
func PreviousBinary(t testing.TB) string {
	t.Helper()
	path, err := previousBinary()
	if err != nil {
		t.Fatalf("building the previous release: %v", err)
	}
	return path
}

var previousBinary = sync.OnceValues(func() (string, error) {
	previous, err := testkit.PreviousRelease(RepoPath("CHANGELOG.md"))
	if err != nil {
		return "", err
	}
	return BinaryAt(previous.Commit)
})

// PreviousSource returns a temporary directory with the previous release's files.
func PreviousSource(t testing.TB) string {
	t.Helper()
	previous, err := testkit.PreviousRelease(RepoPath("CHANGELOG.md"))
	if err != nil {
		t.Fatalf("finding the previous release: %v", err)
	}
	return SourceAt(t, previous.Commit)
}

// SourceAt returns a temporary directory with a commit's files.
func SourceAt(t testing.TB, commit string) string {
	t.Helper()
	source := t.TempDir()
	if err := checkOut(commit, source); err != nil {
		t.Fatalf("checking out %s: %v", commit, err)
	}
	return source
}

// BinaryAt returns the path of a release build of the given commit, and builds it if necessary.
func BinaryAt(commit string) (string, error) {
	path := RepoPath(".tools/bin/gateway-" + commit)

	// Several suites need the binary concurrently. The lock ensures that only one of them builds it.
	lock, err := os.Open(RepoPath("e2e"))
	if err != nil {
		return "", err
	}
	defer lock.Close() //nolint:errcheck // nothing was written
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return "", err
	}

	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	return path, buildCommit(commit, path)
}

// buildCommit makes a release build of the gateway at the given commit.
func buildCommit(commit, path string) error {
	source, err := os.MkdirTemp("", "gateway-"+commit+"-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(source) //nolint:errcheck // a temporary directory
	if err := checkOut(commit, source); err != nil {
		return err
	}

	// Build under a temporary name so that path never holds a partial file.
	unfinished := fmt.Sprint(path, ".", os.Getpid())
	if err := runTool("make", "-C", source, "build", "VERSION="+commit, "OUTPUT="+unfinished); err != nil {
		return err
	}
	return os.Rename(unfinished, path)
}

// checkOut extracts a commit's files into dir.
func checkOut(commit, dir string) error {
	var stderr bytes.Buffer
	git := exec.CommandContext(context.Background(), "git", "-C", RepoPath("."), "archive", "--format=zip", "-0", commit) //nolint:gosec // our own arguments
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

// runTool runs a program. If it fails, the error contains its output.
func runTool(name string, args ...string) error {
	cmd := exec.CommandContext(context.Background(), name, args...) //nolint:gosec // our own arguments
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", cmd, err, out)
	}
	return nil
}
