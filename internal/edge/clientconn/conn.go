package clientconn

import (
	"io"
	"math"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/socket"
)

const (
	lingerTime   = 10 * time.Second // for a client to notice an early response; a busy one may need seconds
	requestGrace = 5 * time.Second  // for a client to send a request once it has connected or begun
)

// Conn is a client's connection. If the client is still sending a request when Close is called,
// Close reads the rest of it first, for a while. Otherwise the system would reset the connection,
// and many clients would lose a response they haven't read yet.
type Conn struct {
	net.Conn

	requestLine

	listener  *Listener
	client    netip.Addr // as in Client; the zero Addr has no limit
	unread    atomic.Bool
	idleSince atomic.Int64 // on clock: from then on, the connection is idle; or one of the values below
}

const (
	isHandling = math.MinInt64     // a request is being handled
	isClosing  = math.MinInt64 + 1 // the listener closes the connection
)

var started = time.Now()

// clock returns the nanoseconds since the process started.
func clock() int64 { return int64(time.Since(started)) }

// StateChanged tells the connection when a request begins and ends. It is for
// fasthttp.Server.ConnState.
func StateChanged(c net.Conn, state fasthttp.ConnState) {
	if l, ok := c.(interface{ stateChanged(fasthttp.ConnState) }); ok {
		l.stateChanged(state)
	}
	client, ok := socket.Unwrap[*Conn](c)
	switch {
	case !ok:
	case state == fasthttp.StateActive:
		client.expectRequest()
	case state == fasthttp.StateIdle:
		client.unread.Store(false) // the server has read the whole request
		client.setIdleSince(clock())
	}
}

// Touch records that something happened on a connection. It is for servers that don't call
// BeginRequest: all their connections count as idle.
func Touch(c net.Conn) {
	if client, ok := socket.Unwrap[*Conn](c); ok {
		client.setIdleSince(clock())
	}
}

// BeginRequest records that a request is being handled, so that its connection isn't idle. It returns
// false if the connection has just been closed.
func BeginRequest(c net.Conn) bool {
	client, ok := socket.Unwrap[*Conn](c)
	return !ok || client.setIdleSince(isHandling)
}

// SetUnread records whether the client may still be sending a request.
func SetUnread(c net.Conn, unread bool) {
	if client, ok := socket.Unwrap[*Conn](c); ok {
		client.unread.Store(unread)
	}
}

// IsRetired reports whether the connection should be closed after the current response.
func IsRetired(c net.Conn) bool {
	client, ok := socket.Unwrap[*Conn](c)
	return ok && client.listener.retired.Load()
}

// expectRequest gives the client some time to send a request.
func (c *Conn) expectRequest() { c.setIdleSince(clock() + int64(requestGrace)) }

// setIdleSince returns false if the listener has closed the connection.
func (c *Conn) setIdleSince(t int64) bool {
	if c.idleSince.Swap(t) == isClosing {
		c.idleSince.Store(isClosing)
		return false
	}
	return true
}

// Close implements net.Conn.
func (c *Conn) Close() error {
	half, ok := socket.Unwrap[interface{ CloseWrite() error }](c.Conn)
	if ok && c.unread.Swap(false) && half.CloseWrite() == nil && c.SetReadDeadline(time.Now().Add(lingerTime)) == nil {
		c.expectRequest()                  // others may need its place more
		_, _ = io.Copy(io.Discard, c.Conn) // ends when the client has closed its side
	}
	err := c.Conn.Close()
	c.listener.mu.Lock()
	defer c.listener.mu.Unlock()
	c.listener.remove(c)
	return err
}

// Write implements net.Conn. If the client doesn't read, Close then resets the connection: the system
// would keep the data and try to send it for minutes.
func (c *Conn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	if err != nil {
		c.unread.Store(false)
		socket.ResetOnClose(c.Conn)
	}
	return n, err
}

// NetConn returns the wrapped connection, as tls.Conn does.
func (c *Conn) NetConn() net.Conn { return c.Conn }

// Reset resets the connection, so that the client can't mistake a truncated body for a complete one. Close
// would let the client finish its request first, and end a TLS connection properly.
func Reset(c net.Conn) {
	if tcp := socket.ResetOnClose(c); tcp != nil {
		_ = tcp.Close() // fails only if it's closed already
	}
}
