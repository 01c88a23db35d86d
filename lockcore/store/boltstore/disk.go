package boltstore

import (
	"github.com/project-locks/gateway/internal/audit/history"
	"github.com/project-locks/gateway/internal/storage/disk"
)

// freeDisk returns the number of free bytes on the file system that contains path.
func freeDisk(path string) int64 {
	space, err := disk.Measure(path)
	if err != nil || space.Free == disk.Unknown {
		return history.Unlimited
	}
	return space.Free
}
