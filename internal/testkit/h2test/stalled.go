package h2test

import (
	"net"
	"testing"
)

// NewStalled is like New, but simulates a frozen process that never reads. The client's flow-control window is large
// enough for any response. A large response therefore fills the socket buffers, which stalls the whole connection
// rather than just one stream.
func NewStalled(t testing.TB, conn net.Conn) *Client {
	return New(t, unreadConn{conn, t.Context().Done()})
}

// unreadConn is a connection whose reads block until the test ends.
type unreadConn struct {
	net.Conn
	testEnded <-chan struct{}
}

// Read implements net.Conn.
func (c unreadConn) Read([]byte) (int, error) {
	<-c.testEnded
	return 0, net.ErrClosed
}
