package boltstore

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestOpen_FullDiskIsNotReportedAsDamage(t *testing.T) {
	// A file size limit stands in for the full disk. It applies to a whole process, so the test runs again in a child.
	if os.Getenv("TEST_LIMIT_FILE_SIZE") == "" {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$") //nolint:gosec // this test binary
		child.Env = append(os.Environ(), "TEST_LIMIT_FILE_SIZE=1")
		if output, err := child.CombinedOutput(); err != nil {
			t.Errorf("running with a file size limit: %v\n%s", err, output)
		}
		return
	}

	limitFileSize(t, 4*os.Getpagesize()) // enough for an empty bbolt file, but not for its buckets
	_, err := openPath(filepath.Join(t.TempDir(), "locks.db"), nil)
	if errors.Is(err, errDamaged) || !strings.Contains(fmt.Sprint(err), syscall.EFBIG.Error()) {
		t.Errorf("creating a store without enough space: got error %v, want %q and no report of damage", err, syscall.EFBIG)
	}
}

func limitFileSize(t *testing.T, size int) {
	t.Helper()
	var old syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_FSIZE, &old); err != nil {
		t.Fatal(err)
	}

	limit := syscall.Rlimit{Cur: uint64(size), Max: old.Max} //nolint:gosec // size is positive
	if err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &limit); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Setrlimit(syscall.RLIMIT_FSIZE, &old) })
}
