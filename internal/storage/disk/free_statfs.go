//go:build linux || darwin

package disk

import (
	"os"
	"syscall"
)

func measure(path string) (Space, error) {
	var volume syscall.Statfs_t
	if err := syscall.Statfs(path, &volume); err != nil {
		return Space{}, &os.PathError{Op: "statfs", Path: path, Err: err}
	}
	return spaceOf(&volume), nil
}

func spaceOf(volume *syscall.Statfs_t) Space {
	if volume.Blocks == 0 { // some file systems don't report their size
		return Space{Free: Unknown, Size: Unknown}
	}

	inBytes := func(blocks float64) int64 { return int64(min(blocks*blockSize(volume), Unknown)) }
	available := float64(volume.Bavail) // without the blocks that are reserved for root
	used := max(0, float64(volume.Blocks)-float64(volume.Bfree))
	return Space{Free: inBytes(available), Size: inBytes(available + used)}
}
