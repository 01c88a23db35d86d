package disk

import "syscall"

// blockSize returns the unit of a volume's block counts, in bytes. On Linux, Bsize is only the preferred size of a
// transfer, which is 256 times as large on virtiofs.
func blockSize(volume *syscall.Statfs_t) float64 { return float64(volume.Frsize) }
