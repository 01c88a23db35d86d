//go:build !race

package socket

import (
	"syscall"
	"unsafe"
)

// transfer receives or sends p with the given system call, recvfrom or sendto. These are faster than read and write.
func transfer(call, fd uintptr, p []byte) (n int, errno syscall.Errno) {
	done, _, errno := syscall.RawSyscall6(call, fd, uintptr(unsafe.Pointer(unsafe.SliceData(p))), uintptr(len(p)), 0, 0, 0) //nolint:gosec // as package syscall does it
	return int(done), errno
}
