package socket

import (
	"net"
	"syscall"
)

// peek returns the state of a connection. Linux uses poll instead, but this function is still built there so that the
// code for other Unix systems can be tested on Linux.
func peek(c net.Conn) (s state) {
	if err := control(c, func(fd uintptr) { s = peekSocket(fd) }); err != nil {
		return broken
	}
	return s
}

// control calls f with c's file descriptor, if it has one. It fails only on a closed connection or a broken stream.
func control(c net.Conn, f func(fd uintptr)) error {
	conn, ok := Unwrap[syscall.Conn](c)
	if !ok && isBrokenStream(c) {
		return net.ErrClosed
	}
	if !ok {
		return nil
	}
	socket, _ := conn.SyscallConn() // can't fail, even if the connection is closed
	return socket.Control(f)
}
