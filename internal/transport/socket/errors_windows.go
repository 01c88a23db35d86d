package socket

import (
	"cmp"
	"syscall"

	"golang.org/x/sys/windows"
)

// unixCodes maps Windows error codes to their Unix equivalents. It covers both Winsock codes and the general system
// codes that overlapped calls can return instead.
var unixCodes = map[syscall.Errno]syscall.Errno{
	windows.WSAEADDRNOTAVAIL: syscall.EADDRNOTAVAIL,
	windows.WSAEAFNOSUPPORT:  syscall.EAFNOSUPPORT,
	windows.WSAECONNABORTED:  syscall.ECONNABORTED,
	windows.WSAECONNREFUSED:  syscall.ECONNREFUSED,
	windows.WSAECONNRESET:    syscall.ECONNRESET,
	windows.WSAEHOSTUNREACH:  syscall.EHOSTUNREACH,
	windows.WSAEMFILE:        syscall.EMFILE,
	windows.WSAENETUNREACH:   syscall.ENETUNREACH,
	windows.WSAENOBUFS:       syscall.ENOBUFS,
	windows.WSAESHUTDOWN:     syscall.EPIPE,
	windows.WSAETIMEDOUT:     syscall.ETIMEDOUT,

	windows.ERROR_CONNECTION_ABORTED: syscall.ECONNABORTED,
	windows.ERROR_CONNECTION_REFUSED: syscall.ECONNREFUSED,
	windows.ERROR_NETNAME_DELETED:    syscall.ECONNRESET,
	windows.ERROR_NOT_ENOUGH_MEMORY:  syscall.ENOMEM,
}

// portable returns the Unix equivalent of code.
func portable(code syscall.Errno) syscall.Errno { return cmp.Or(unixCodes[code], code) }
