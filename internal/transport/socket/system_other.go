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

// PeerClosed reports whether the other side has closed the connection, at least for sending. It reads
// nothing, so unread data hides the close.
func PeerClosed(c net.Conn) bool { return peek(c) >= peerClosed }

// PeersMayHaveClosed is PeerClosed for many connections.
func PeersMayHaveClosed(conns []net.Conn) []bool {
	closed := make([]bool, len(conns))
	for i, c := range conns {
		closed[i] = PeerClosed(c)
	}
	return closed
}

// Broken reports whether the connection was reset, or closed on both sides.
func Broken(c net.Conn) bool { return peek(c) == broken }

// Readable reports whether unread data has arrived, or the other side has closed the connection.
func Readable(c net.Conn) bool { return peek(c) >= hasData }

// HasUnsent returns false, because that is unknown on this system.
func HasUnsent(net.Conn) bool { return false }

// UnreadFor returns 0, because that is unknown on this system.
func UnreadFor(net.Conn) time.Duration { return 0 }

// PendingError returns nil on this system.
func PendingError(net.Conn) error { return nil }

// StopListening does nothing on this system.
func StopListening(syscall.RawConn) bool { return true }

// MaxOpen returns a very large number, because the limit is unknown on this system.
func MaxOpen() int { return math.MaxInt32 }

// LimitUnread can't do anything on this system.
func LimitUnread(net.Conn, time.Duration) {}
