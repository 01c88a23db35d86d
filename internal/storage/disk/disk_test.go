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

func TestMeasure_ReportsSpaceOrAMissingDirectory(t *testing.T) {
	dir := t.TempDir()
	if space, err := Measure(dir); err != nil || space.Free <= 0 || space.Size < space.Free {
		t.Errorf("Measure(%q) = %+v, %v, want some free space, and at least that size", dir, space, err)
	}

	missing := filepath.Join(dir, "missing")
	if space, err := Measure(missing); space.Free != Unknown && !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Measure(%q) = %+v, %v, want fs.ErrNotExist", missing, space, err)
	}
}
