// Package privatefile writes files that hold a secret.
package privatefile

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"syscall"

	"github.com/project-locks/gateway/internal/storage/disk"
)

// Write atomically replaces the file or link at path with a file that only its owner can read, and waits until that is
// on disk. It never calls chmod, which some network file systems refuse.
func Write(path string, content []byte) error {
	dir, _ := filepath.Split(path) // filepath.Dir would resolve ".." without regard to symbolic links
	file, err := os.CreateTemp(cmp.Or(dir, "."), ".new-*")
	if err != nil {
		return err
	}

	_, err = file.Write(content)
	if err = cmp.Or(err, syncIfSupported(file), file.Close()); err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		_ = os.Remove(file.Name()) // the first error is the one to report
		return err
	}

	disk.Flush(path)
	return nil
}

// syncIfSupported syncs a file if its file system can. Any other error means that the write failed, and Close may not
// report it again.
func syncIfSupported(file *os.File) error {
	err := file.Sync()
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) {
		return nil
	}
	return err
}
