package disk

import "syscall"

// blockSize returns the unit of a volume's block counts, in bytes.
func blockSize(volume *syscall.Statfs_t) float64 { return float64(volume.Bsize) }
