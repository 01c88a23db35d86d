//go:build race

package socket

import (
	"errors"
	"syscall"

	"golang.org/x/sys/unix"
)

// transfer receives or sends p. Race builds use syscall.Read and syscall.Write, which tell the race detector that a
// write happens before the matching read at the other end.
func transfer(call, fd uintptr, p []byte) (n int, errno syscall.Errno) {
	do := syscall.Read
	if call == unix.SYS_SENDTO {
		do = syscall.Write
	}
	n, err := do(int(fd), p)
	errno, _ = errors.AsType[syscall.Errno](err)
	return n, errno
}
