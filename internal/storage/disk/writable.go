package disk

import (
	"errors"
	"io/fs"
	"path/filepath"
)

// CheckWritable returns an error if the process can't write the file at path, or create it in an existing directory.
// It neither opens nor creates the file.
func CheckWritable(path string) error {
	if err := writable(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return writable(filepath.Dir(path))
}
