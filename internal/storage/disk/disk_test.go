package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

func TestTempFile_LeavesNothingBehind(t *testing.T) {
	dir := t.TempDir()
	wantEmpty := func(when string) {
		t.Helper()
		if entries, err := os.ReadDir(dir); err != nil || len(entries) > 0 {
			t.Errorf("%s: the directory has %v (error: %v), want it empty", when, entries, err)
		}
	}

	file, err := TempFile(dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := file.WriteString("text"); err != nil {
		t.Fatal(err)
	}
	if runtime.GOOS != "windows" { // there, the name lasts as long as the handle
		wantEmpty("while the file is open")
	}

	if err := file.Close(); err != nil {
		t.Fatal(err)
	}
	wantEmpty("after Close")
}

func TestFree_ReportsSpaceOrAMissingDirectory(t *testing.T) {
	dir := t.TempDir()
	if free, err := Free(dir); err != nil || free <= 0 {
		t.Errorf("Free(%q) = %d, %v, want some free space", dir, free, err)
	}

	missing := filepath.Join(dir, "missing")
	if free, err := Free(missing); free != Unknown && !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Free(%q) = %d, %v, want fs.ErrNotExist", missing, free, err)
	}
}
