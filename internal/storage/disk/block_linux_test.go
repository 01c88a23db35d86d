package disk

import (
	"syscall"
	"testing"
)

func TestAvailable_IgnoresTheTransferSize(t *testing.T) {
	virtiofs := syscall.Statfs_t{Bsize: 1 << 20, Frsize: 4096, Blocks: 1000, Bavail: 10}
	if got, want := available(&virtiofs), int64(10*4096); got != want {
		t.Errorf("available(%+v) = %d, want %d", virtiofs, got, want)
	}
}
