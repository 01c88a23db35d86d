package disk

import (
	"syscall"
	"testing"
)

func TestSpace_IgnoresTheTransferSizeAndReservedBlocks(t *testing.T) {
	virtiofs := syscall.Statfs_t{Bsize: 1 << 20, Frsize: 4096, Blocks: 1000, Bfree: 60, Bavail: 10}
	if got, want := spaceOf(&virtiofs), (Space{Free: 10 * 4096, Size: 950 * 4096}); got != want {
		t.Errorf("spaceOf(%+v) = %+v, want %+v", virtiofs, got, want)
	}
}
