package clientconn

import (
	"io"
	"math"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/h2"
	"github.com/project-locks/gateway/internal/transport/socket"
)

const (
	lingerTime   = 10 * time.Second // time for a client to notice an early response; a busy client may need seconds
	requestGrace = 5 * time.Second  // time for a client to send its request, after connecting or after the first byte

	// responseGrace is the time for writing a finished response, during which a full listener spares the connection.
	responseGrace = 250 * time.Millisecond

	// streamResponseGrace is responseGrace for an HTTP/2 stream. It's shorter, because a client can open streams quickly, and
	// hold up even their smallest responses.
	streamResponseGrace = 25 * time.Millisecond
)

// Conn is a client's connection. If the client is still sending a request when Close is called, Close first reads
// and discards the rest, for up to lingerTime. Otherwise the operating system would reset the connection,
// and many clients would lose a response that they haven't read yet.
type Conn struct {
	net.Conn

	requestLine

	listener  *Listener
	client    netip.Addr   // the address under which the client is counted (see Client); zero if the limit per client doesn't apply
	unread    atomic.Bool  // true if the client may still be sending a request
	idleSince atomic.Int64 // the clock() from which the connection counts as idle, or isHandling or isClosing

	counts *clientCounts // those of client, if that is valid
	isBusy atomic.Bool   // true while it counts as busy; see PressureOn

	isLingering      atomic.Bool // true while Close discards the rest of a request
	responding       atomic.Bool // true from EndRequest until the server has written the response
	hasTimedOut      atomic.Bool // true once it was dropped because the client accepted no data
	writeFailed      atomic.Bool // true once a write has failed
	checkProxyHeader bool        // true until the first read, if the peer isn't expected to send a PROXY header

	http2Conn *http2Conn // nil unless this connection uses HTTP/2; set under the listener's mutex
	stream    *h2.Stream // nil unless this is an HTTP/2 stream
	parent    *http2Conn // the connection of that stream
}

// The special values of Conn.idleSince.
const (
	isHandling = math.MinInt64     // a request is being handled
	isClosing  = math.MinInt64 + 1 // the listener is closing the connection
)

var started = time.Now()

// clock returns the nanoseconds since the process started.
func clock() int64 { return int64(time.Since(started)) }

// StateChanged tells the connection when a request begins and ends. Use it as fasthttp.Server.ConnState.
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
		client.responding.Store(false)
		client.setIdleSince(clock())
	}
}

// Touch restarts a connection's idle time. It's for servers that don't call BeginRequest, whose connections
// always count as idle.
func Touch(c net.Conn) {
	if client, ok := socket.Unwrap[*Conn](c); ok {
		client.setIdleSince(clock())
	}
}

// BeginRequest records that a request is being handled, so that its connection isn't idle. It returns
// false if the connection has just been closed.
func BeginRequest(c net.Conn) bool {
	client, ok := socket.Unwrap[*Conn](c)
	if !ok {
		return true
	}

	client.responding.Store(false)
	if !client.setIdleSince(isHandling) {
		return false
	}

	client.setBusy(true)
	return true
}

// EndRequest records that the response is complete, and only has to be written. From here on, the client sets the pace:
// it may never read the response, or never finish a body that the server has to discard. So the connection counts as
// idle as soon as the server reads again, and at the latest after responseGrace.
func EndRequest(c net.Conn) {
	client, ok := socket.Unwrap[*Conn](c)
	if !ok {
		return
	}

	grace := responseGrace
	if client.stream != nil {
		grace = streamResponseGrace
	}
	client.responding.Store(true)
	client.setIdleSince(clock() + int64(grace+requestGrace))
}

// AwaitBody lets the connection count as idle while a handler waits for the rest of the request. The handler has to
// call BeginRequest again before it acts on the request.
func AwaitBody(c net.Conn) {
	if client, ok := socket.Unwrap[*Conn](c); ok {
		client.expectRequest()
	}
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

// expectRequest gives the client requestGrace to send a request before the connection counts as idle.
func (c *Conn) expectRequest() { c.setIdleSince(clock() + int64(requestGrace)) }

// beginLingering lets the listener evict a connection that only discards the rest of a request.
func (c *Conn) beginLingering() {
	c.isLingering.Store(true)
	c.responding.Store(false)
	c.expectRequest()
}

// isDiscarding reports whether a connection without a handler still receives a request that has had its response.
func (c *Conn) isDiscarding() bool { return c.isLingering.Load() || c.unread.Load() }

// setIdleSince sets idleSince. It changes nothing and returns false if the listener has closed the connection.
func (c *Conn) setIdleSince(t int64) bool {
	if t != isHandling {
		c.setBusy(false)
	}

	if c.idleSince.Swap(t) == isClosing {
		c.idleSince.Store(isClosing)
		return false
	}
	return true
}

// Close implements net.Conn.
func (c *Conn) Close() error {
	// If the client may still be sending, close only the gateway's sending side at first, and discard what arrives.
	half, ok := socket.Unwrap[interface{ CloseWrite() error }](c.Conn)
	if ok && c.unread.Swap(false) && half.CloseWrite() == nil && c.SetReadDeadline(time.Now().Add(lingerTime)) == nil {
		c.beginLingering()
		_, _ = io.Copy(io.Discard, c.Conn) // ends when the client has closed its side
	}

	if c.stream != nil && c.stream.MustLinger() {
		c.beginLingering()
		c.stream.Linger(lingerTime)
	}

	err := c.Conn.Close()
	c.listener.mu.Lock()
	defer c.listener.mu.Unlock()
	c.listener.remove(c)
	if c.http2Conn != nil {
		c.listener.removeHTTP2Conn(c.http2Conn)
	}
	return err
}

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) {
	if c.responding.Load() { // the server reads only after it has written the response
		c.responding.Store(false)
		c.expectRequest()
	}

	mayBeHTTP2 := c.isNew && c.listener.http2.server != nil // isNew is never set below TLS, or for a stream
	n, err := c.read(c.Conn, p)
	c.noteTimeout(err)
	if c.checkProxyHeader {
		c.checkProxyHeader = false
		c.listener.warnIfHeader(c, p[:n])
	}
	if mayBeHTTP2 && err == nil {
		return c.serveIfHTTP2(p, n)
	}
	return n, err
}

// Write implements net.Conn. After a failed write, as when the client doesn't read, Close resets the connection.
// Otherwise the operating system would keep the unsent data, and try to deliver it for minutes.
func (c *Conn) Write(p []byte) (n int, err error) {
	if c.http2Conn != nil {
		n, err = c.http2Conn.write(p)
	} else {
		n, err = c.Conn.Write(p)
	}

	if err != nil {
		c.noteTimeout(err)
		c.writeFailed.Store(true)
		c.unread.Store(false)
		socket.ResetOnClose(c.Conn)
	}
	return n, err
}

// NetConn returns the wrapped connection, as tls.Conn does.
func (c *Conn) NetConn() net.Conn { return c.Conn }

// Reset resets the connection, so that the client can't mistake a truncated body for a complete one. Close won't do
// for that: it lets the client finish its request first, and ends a TLS connection cleanly. Of an HTTP/2 connection,
// it resets only the request's stream.
func Reset(c net.Conn) {
	if stream := StreamOf(c); stream != nil {
		_ = stream.Close() // can't fail
	} else if tcp := socket.ResetOnClose(c); tcp != nil {
		_ = tcp.Close() // fails only if it's closed already
	}
}
