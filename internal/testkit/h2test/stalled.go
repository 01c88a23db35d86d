package h2test

import (
	"net"
	"testing"
)

// NewStalled is New for a client that reads nothing, like a frozen process. Its flow control allows any response, so a long one
// stalls the whole connection, and not only its own stream.
func NewStalled(t testing.TB, conn net.Conn) *Client {
	return New(t, unreadConn{conn, t.Context().Done()})
}

// unreadConn is a connection whose reads wait until the test has ended.
type unreadConn struct {
	net.Conn
	testEnded <-chan struct{}
}

// Read implements net.Conn.
func (c unreadConn) Read([]byte) (int, error) {
	<-c.testEnded
	return 0, net.ErrClosed
}
