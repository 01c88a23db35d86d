//go:build !linux

package socket

import (
	"math"
	"net"
	"syscall"
	"time"
)

// New returns c.
func New(c net.Conn) net.Conn { return c }

// PeerClosed reports whether the peer has closed or half-closed the connection. It consumes no data, so it can't detect
// a close that follows unread data.
func PeerClosed(c net.Conn) bool { return peek(c) >= peerClosed }

// PeersMayHaveClosed calls PeerClosed on each connection.
func PeersMayHaveClosed(conns []net.Conn) []bool {
	closed := make([]bool, len(conns))
	for i, c := range conns {
		closed[i] = PeerClosed(c)
	}
	return closed
}

// Broken reports whether the connection was reset, or closed on both sides.
func Broken(c net.Conn) bool { return peek(c) == broken }

// Readable reports whether there is unread data or the peer has closed the connection.
func Readable(c net.Conn) bool { return peek(c) >= hasData }

// HasUnsent is unsupported on this platform and returns false.
func HasUnsent(net.Conn) bool { return false }

// SetCork does nothing on this platform.
func SetCork(net.Conn, bool) {}

// UnreadFor is unsupported on this platform and returns 0.
func UnreadFor(net.Conn) time.Duration { return 0 }

// PendingError is unsupported on this platform and returns nil.
func PendingError(net.Conn) error { return nil }

// StopListening does nothing on this platform.
func StopListening(syscall.RawConn) bool { return true }

// MaxOpen returns a very large number because the limit is unknown on this platform.
func MaxOpen() int { return math.MaxInt32 }

// LimitUnread does nothing on this platform.
func LimitUnread(net.Conn, time.Duration) {}
