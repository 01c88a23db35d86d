//go:build linux || darwin

package disk

import (
	"os"
	"syscall"
)

func free(path string) (int64, error) {
	var volume syscall.Statfs_t
	if err := syscall.Statfs(path, &volume); err != nil {
		return 0, &os.PathError{Op: "statfs", Path: path, Err: err}
	}
	return available(&volume), nil
}

func available(volume *syscall.Statfs_t) int64 {
	if volume.Blocks == 0 { // some file systems don't report their size
		return Unknown
	}
	return int64(min(float64(volume.Bavail)*blockSize(volume), Unknown))
}
