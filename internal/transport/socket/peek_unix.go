//go:build unix

package socket

import (
	"errors"
	"syscall"
)

// peekSocket returns a socket's state using only portable Unix system calls.
func peekSocket(socket uintptr) state {
	fd := int(socket)
	if _, err := syscall.Getpeername(fd); err != nil { // recvfrom wouldn't report a reset that arrived after EOF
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
