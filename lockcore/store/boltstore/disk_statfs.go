//go:build linux || darwin

package boltstore

import (
	"syscall"

	"github.com/project-locks/gateway/internal/audit/history"
)

// freeDisk returns the number of free bytes on the file system that contains path.
func freeDisk(path string) int64 {
	var disk syscall.Statfs_t
	if err := syscall.Statfs(path, &disk); err != nil || disk.Blocks == 0 { // some file systems don't report their size
		return history.Unlimited
	}
	return int64(min(float64(disk.Bavail)*float64(disk.Bsize), history.Unlimited))
}
