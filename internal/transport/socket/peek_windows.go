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

// The events of WSAPoll. It always reports the first three, and fails if it's asked for them.
const (
	pollError   = 0x001 // POLLERR
	pollHangUp  = 0x002 // POLLHUP; unlike on Linux, it's enough that the other side has stopped sending
	pollInvalid = 0x004 // POLLNVAL
	pollData    = 0x100 // POLLRDNORM
)

// peekSocket polls, because on Windows, a recv with MSG_PEEK would block on Go's sockets.
func peekSocket(fd uintptr) state {
	// If the call fails, as when memory is short, it finds nothing. That is no reason to drop a connection.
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
