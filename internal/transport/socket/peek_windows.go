package socket

import (
	"unsafe"

	"golang.org/x/sys/windows"
)

var wsaPoll = windows.NewLazySystemDLL("ws2_32.dll").NewProc("WSAPoll")

// pollFD is Winsock's WSAPOLLFD.
type pollFD struct {
	socket uintptr
	wanted int16
	found  int16
}

// WSAPoll events. The first three are always reported, and requesting them is an error.
const (
	pollError   = 0x001 // POLLERR
	pollHangUp  = 0x002 // POLLHUP; unlike on Linux, also reported for a half-close
	pollInvalid = 0x004 // POLLNVAL
	pollData    = 0x100 // POLLRDNORM
)

// peekSocket uses WSAPoll because recv with MSG_PEEK would block on Go's Windows sockets.
func peekSocket(fd uintptr) state {
	// Ignore errors from WSAPoll, such as running out of memory, which are no reason to drop the connection. A failed
	// call reports no events, so the connection is treated as still open.
	file := pollFD{socket: fd, wanted: pollData}
	_, _, _ = wsaPoll.Call(uintptr(unsafe.Pointer(&file)), 1, 0) //nolint:gosec // Call keeps the pointer valid

	switch {
	case file.found&(pollError|pollInvalid) != 0:
		return broken
	case file.found&pollHangUp != 0:
		return peerClosed
	case file.found&pollData != 0:
		return hasData
	}
	return silent
}
