package reload

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestRead_Errors(t *testing.T) {
	dir := t.TempDir()
	missing, pipe, large := filepath.Join(dir, "missing"), filepath.Join(dir, "pipe"), filepath.Join(dir, "large")
	must(t, syscall.Mkfifo(pipe, 0o600), write(large, ""), os.Truncate(large, maxSize+1))
	for path, want := range map[string]string{
		missing:     "open " + missing + ": no such file or directory",
		dir:         "read " + dir + ": not a regular file",
		pipe:        "read " + pipe + ": not a regular file", // without a writer
		"/dev/zero": "read /dev/zero: not a regular file",
		large:       "read " + large + ": larger than 64 MiB",
	} {
		if content, err := Read(path); err == nil || err.Error() != want || content != nil {
			t.Errorf("Read: got %d bytes and error %v, want error %s", len(content), err, want)
		}
		if f, err := Follow(slog.Default(), "file", []string{path}, nil); err == nil || err.Error() != want || f != nil {
			t.Errorf("Follow: got error %v, want %s", err, want)
		}
	}
}

func TestWithUserID_AnnotatesOnlyPermissionErrors(t *testing.T) {
	denied := WithUserID(&fs.PathError{Op: "open", Path: "secret", Err: syscall.EACCES})
	want := fmt.Sprintf("open secret: permission denied (this process runs as user %d)", os.Geteuid())
	if denied.Error() != want || !errors.Is(denied, fs.ErrPermission) {
		t.Errorf("WithUserID(EACCES): got %q, want %q wrapping fs.ErrPermission", denied, want)
	}

	for _, other := range []error{nil, syscall.ENOENT} {
		if got := WithUserID(other); fmt.Sprint(got) != fmt.Sprint(other) {
			t.Errorf("WithUserID: got %v, want %v unchanged", got, other)
		}
	}
}
