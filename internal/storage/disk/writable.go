package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// CheckWritable returns an error if the process can't write the file at path, or create it in an existing directory.
// It neither opens nor creates the file.
func CheckWritable(path string) error {
	if err := writable(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	// If path is a dangling symlink, creating the file creates the link's target, so check that instead. Don't clean
	// the paths: filepath.Clean resolves ".." incorrectly after a symlink.
	dir, _ := filepath.Split(path)
	target, err := os.Readlink(path)
	switch {
	case err != nil: // not a link
		return writable(dir + ".")
	case filepath.IsAbs(target):
		return CheckWritable(target)
	}
	return CheckWritable(dir + target)
}
