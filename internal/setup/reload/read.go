package reload

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"
)

const maxSize = 64 << 20 // maximum file size, in bytes

// Read returns the content of a file of at most 64 MiB. It rejects pipes and devices, which could
// block forever or never end. Its errors are of type [*fs.PathError].
func Read(path string) ([]byte, error) {
	var content bytes.Buffer
	if err := copyFile(&content, path); err != nil {
		return nil, err
	}
	return content.Bytes(), nil
}

// version is a snapshot of all the files' contents, or the error from reading them.
type version struct {
	id       string // hash of the contents, or the error's text
	contents [][]byte
	err      error
}

// read returns the current version of the files. It includes their contents only if keep is true, because most polls
// need only the id.
func read(paths []string, keep bool) (v version) {
	for _, path := range paths {
		var content bytes.Buffer
		hash := sha256.New()
		to := io.Writer(hash)
		if keep {
			to = io.MultiWriter(hash, &content)
		}

		if err := copyFile(to, path); err != nil {
			return version{id: err.Error(), err: err}
		}
		v.id += string(hash.Sum(nil))
		v.contents = append(v.contents, content.Bytes())
	}
	return v
}

func copyFile(to io.Writer, path string) error {
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0) // opening a pipe without a writer must not block
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // nothing was written

	info, err := file.Stat()
	switch {
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return &fs.PathError{Op: "read", Path: path, Err: errors.New("not a regular file")}
	case info.Size() > maxSize:
		return &fs.PathError{Op: "read", Path: path, Err: fmt.Errorf("larger than %d MiB", maxSize>>20)}
	}

	_, err = io.Copy(to, io.LimitReader(file, maxSize)) // the file may have grown since Stat
	return err
}

// WithUserID adds the process's user id to a permission error. This helps in containers, where the process rarely runs as
// the file's owner. Other errors are returned unchanged.
func WithUserID(err error) error {
	user := os.Geteuid() // -1 on Windows
	if user < 0 || !errors.Is(err, fs.ErrPermission) {
		return err
	}
	return fmt.Errorf("%w (this process runs as user %d)", err, user)
}
