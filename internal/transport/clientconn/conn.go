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

	// responseGrace is how long a connection is protected from eviction while a finished response is being written.
	responseGrace = 250 * time.Millisecond

	// streamResponseGrace replaces responseGrace for HTTP/2 streams. It's shorter because a client can open streams
	// quickly and stall even the smallest response.
	streamResponseGrace = 25 * time.Millisecond
)

// Conn is a client connection.
//
// If the client is still sending a request, Close first reads and discards the rest for up to lingerTime. Closing a
// socket that has unread data would reset the connection, and many clients would then lose a response they hadn't read
// yet.
type Conn struct {
	net.Conn

	requestLine

	listener  *Listener
	client    netip.Addr   // address used for the per-client limit (see the Client function); zero if exempt
	unread    atomic.Bool  // true if the client may still be sending a request
	idleSince atomic.Int64 // clock() time from which the connection counts as idle, or a sentinel value (see below)

	counts *clientCounts // the client's counters; nil if the client field is zero
	isBusy atomic.Bool   // true while it counts as busy; see PressureOn

	isLingering      atomic.Bool // true while Close discards the rest of a request
	responding       atomic.Bool // true from EndRequest until fasthttp has written the response
	hasTimedOut      atomic.Bool // true if the connection was dropped because the client stopped reading
	writeFailed      atomic.Bool // true once a write has failed
	checkProxyHeader bool        // true if the first read has yet to check for an unexpected PROXY header

	http2Conn *http2Conn // nil unless this connection uses HTTP/2; set under the listener's mutex
	stream    *h2.Stream // nil unless this is an HTTP/2 stream
	parent    *http2Conn // connection that carries the stream
}

// Sentinel values for Conn.idleSince.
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
		client.unread.Store(false) // fasthttp has read the whole request
		client.responding.Store(false)
		client.setIdleSince(clock())
	}
}

// Touch resets a connection's idle time to zero. It's for HTTP servers that don't call BeginRequest. Their connections
// always count as idle, and the ones idle longest tend to be evicted first.
func Touch(c net.Conn) {
	if client, ok := socket.Unwrap[*Conn](c); ok {
		client.setIdleSince(clock())
	}
}

// BeginRequest marks the connection as busy handling a request. It returns false if the connection has just been closed.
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

// EndRequest records that the response is complete and only needs to be written.
//
// From here on, the client can tie up the connection by not reading the response or not finishing its request body. To
// prevent that, the connection becomes evictable after responseGrace or on fasthttp's next read, whichever comes first.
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

// AwaitBody makes the connection evictable while a handler waits for the rest of the request. The handler must call
// BeginRequest again before acting on the request.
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

// beginLingering makes the connection evictable while it discards the rest of a request.
func (c *Conn) beginLingering() {
	c.isLingering.Store(true)
	c.responding.Store(false)
	c.expectRequest()
}

// isDiscarding reports whether the client may still be sending a request that has already been answered. It's only
// meaningful when no handler is running.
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
	// If the client may still be sending, half-close the connection first and discard whatever arrives.
	half, ok := socket.Unwrap[interface{ CloseWrite() error }](c.Conn)
	if ok && c.unread.Swap(false) && half.CloseWrite() == nil && c.SetReadDeadline(time.Now().Add(lingerTime)) == nil {
		c.beginLingering()
		_, _ = io.Copy(io.Discard, c.Conn) // returns when the client closes its side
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
	if c.responding.Load() { // a read means that fasthttp has finished writing the response
		c.responding.Store(false)
		c.expectRequest()
	}

	mayBeHTTP2 := c.isNew && c.listener.http2.server != nil // c.isNew is never set if c is an HTTP/2 stream or is wrapped in TLS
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

// Write implements net.Conn. If a write fails, for example because the client stopped reading, Close will reset the
// connection. Otherwise the operating system would keep trying to deliver the unsent data for minutes.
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

// Reset resets the connection so that the client can't mistake a truncated body for a complete one. Close is unsuitable
// because it lets the client finish its request first and shuts TLS down cleanly. With HTTP/2, only the request's
// stream is reset.
func Reset(c net.Conn) {
	if stream := StreamOf(c); stream != nil {
		_ = stream.Close() // can't fail
	} else if tcp := socket.ResetOnClose(c); tcp != nil {
		_ = tcp.Close() // fails only if already closed
	}
}
