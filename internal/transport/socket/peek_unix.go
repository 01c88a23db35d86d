//go:build unix

package socket

import (
	"errors"
	"syscall"
)

// peekSocket uses system calls that every Unix has.
func peekSocket(socket uintptr) state {
	fd := int(socket)
	if _, err := syscall.Getpeername(fd); err != nil { // recvfrom wouldn't show a reset that came after the end of the data
		return broken
	}

	n, _, err := syscall.Recvfrom(fd, make([]byte, 1), syscall.MSG_PEEK) // Go's sockets never block
	switch {
	case errors.Is(err, syscall.EAGAIN), errors.Is(err, syscall.EINTR):
		return silent
	case n > 0:
		return hasData
	case n == 0:
		return peerClosed
	}
	return broken
}
