// Package leasefile stores a lease in a file so that pipeline steps can share it. The file contains the lock token, so
// it's readable only by its owner and errors never quote its contents.
package leasefile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/storage/privatefile"
)

// maxSize is the maximum number of bytes read from a lease file.
const maxSize = 16 << 10

// ErrNone means that the file is missing or empty.
var ErrNone = errors.New("there is no lease in this file: it's missing or empty")

// Read returns the lease stored at path.
func Read(path string) (lease locks.Detached, err error) {
	text, err := readSmall(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return lease, err
	}

	text = bytes.TrimSpace(input.Text(text))
	if len(text) == 0 {
		return lease, fmt.Errorf("%s: %w", path, ErrNone)
	}

	if json.Unmarshal(text, &lease) != nil || protocol.CheckKey(lease.Key) != nil {
		return lease, fmt.Errorf("%s doesn't contain a lease: use a file from gateway locks acquire --save, or a new one", path)
	}
	return lease, nil
}

func readSmall(path string) ([]byte, error) {
	// Write replaces whatever is at path, which would destroy a device or a link such as /dev/stdout.
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s isn't a regular file: specify one, like deploy.lease", path)
	}

	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	return io.ReadAll(io.LimitReader(file, maxSize))
}

// CheckWritable returns an error if Write is likely to fail for path.
func CheckWritable(path string) error {
	file, err := os.CreateTemp(filepath.Dir(path), ".lease-*")
	if err != nil {
		return fmt.Errorf("can't save the lease to %s: %w", path, errors.Unwrap(err))
	}
	return cmp.Or(file.Close(), os.Remove(file.Name()))
}

// Write saves a lease. It replaces the file atomically and waits until it's on disk.
func Write(path string, lease locks.Detached) error {
	text, err := json.Marshal(lease)
	if err != nil {
		return err
	}

	if err := privatefile.Write(path, append(text, '\n')); err != nil {
		return fmt.Errorf("can't save the lease to %s: %w", path, err)
	}
	return nil
}
