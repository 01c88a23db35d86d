package clientconn

import (
	"errors"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/project-locks/gateway/internal/transport/socket"
)

// This file deals with clients that accept no more data. A write deadline ends a write on an HTTP/1 connection, or on an HTTP/2
// stream that waits for flow control. But if a whole HTTP/2 connection has stalled, even a stream's reset can't be sent, so its
// write ends only with the connection.

// DefaultSendTimeout is the default of GATEWAY_SEND_TIMEOUT.
const DefaultSendTimeout = 30 * time.Second

// IsShared reports whether c is a stream of a trusted proxy's HTTP/2 connection. Such a connection and its streams must not
// get more than DefaultSendTimeout. Stalled streams can use up its flow control window, which blocks other clients' renewals.
func IsShared(c net.Conn) bool {
	client, ok := socket.Unwrap[*Conn](c)
	return ok && client.parent != nil && client.parent.isShared()
}

// HasTimedOut reports whether a connection, or the one that carries a stream, has ended because its client accepted no data.
// It doesn't cover the caller's own write deadlines.
func HasTimedOut(c net.Conn) bool {
	client, ok := rootConn(c)
	if !ok {
		return false
	}

	client.noteTimeout(socket.PendingError(client.Conn))
	return client.hasTimedOut.Load()
}

// noteTimeout remembers if the operating system has dropped the connection, because it reports that only once.
func (c *Conn) noteTimeout(err error) {
	if err != nil && socket.IsError(err, syscall.ETIMEDOUT) {
		c.hasTimedOut.Store(true)
	}
}

// HasStalled reports whether a connection, or the one that carries a stream, has accepted no data for timeout. That can be true
// while writes still fit into the system's buffers.
func HasStalled(c net.Conn, timeout time.Duration) bool {
	client, ok := rootConn(c)
	if !ok {
		return false
	}

	isWriteStalled := client.http2Conn != nil && client.http2Conn.stalledFor() >= timeout
	return isWriteStalled || socket.UnreadFor(client.Conn) >= timeout
}

// ResetStalled resets a connection that has stalled. Unlike [Reset], it ends all streams of an HTTP/2 connection.
func ResetStalled(c net.Conn) {
	if client, ok := rootConn(c); ok {
		client.hasTimedOut.Store(true)
		socket.ResetOnClose(client)
		go client.Conn.Close() //nolint:errcheck // fails only if it's closed already
	}
}

// ResetStalledHTTP2 resets the HTTP/2 connections on which a write has waited for timeout.
func (l *Listener) ResetStalledHTTP2(timeout time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for h := range l.http2.conns {
		if h.stalledFor() >= timeout {
			ResetStalled(h.conn)
		}
	}
}

// rootConn returns the Conn that c is or wraps. For a stream, it returns the connection that carries it.
func rootConn(c net.Conn) (*Conn, bool) {
	client, ok := socket.Unwrap[*Conn](c)
	if ok && client.parent != nil {
		return client.parent.conn, true
	}
	return client, ok
}

func (h *http2Conn) isShared() bool { return !h.conn.client.IsValid() }

func (h *http2Conn) sendTimeout() time.Duration {
	if h.isShared() {
		return DefaultSendTimeout
	}
	return h.conn.listener.SendTimeout
}

// write writes to the socket. It notes a timeout, because x/net doesn't tell the streams why their connection has ended.
func (h *http2Conn) write(p []byte) (int, error) {
	h.writingSince.Store(clock())
	defer h.writingSince.Store(0)

	n, err := h.conn.Conn.Write(p)
	isRetried := n > 0 && h.secure == nil // x/net continues a partial write, but TLS can't
	if errors.Is(err, os.ErrDeadlineExceeded) && !isRetried {
		// x/net sets its deadline a little before the write. A much shorter wait was interrupted for another reason.
		h.conn.hasTimedOut.CompareAndSwap(false, h.stalledFor() > h.sendTimeout()*9/10)
	}
	return n, err
}

// stalledFor returns how long the current write has waited, or 0 if there is none.
func (h *http2Conn) stalledFor() time.Duration {
	since := h.writingSince.Load()
	if since == 0 {
		return 0
	}
	return time.Duration(clock() - since)
}
