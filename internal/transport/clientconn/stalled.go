package clientconn

import (
	"errors"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/project-locks/gateway/internal/transport/socket"
)

// This file handles clients that stop reading. A write deadline is enough to interrupt a write on an HTTP/1 connection,
// or on an HTTP/2 stream blocked by flow control. But when an entire HTTP/2 connection stalls, not even a stream reset
// can be sent, so the only way to unblock the write is to close the connection.

// DefaultSendTimeout is the default value of GATEWAY_SEND_TIMEOUT.
const DefaultSendTimeout = 30 * time.Second

// IsProxyStream reports whether c is a stream on a trusted proxy's HTTP/2 connection, which many clients share.
//
// Stalled streams can exhaust such a connection's flow control window and block other clients' lease renewals. The send
// timeout for the connection and its streams must therefore not exceed DefaultSendTimeout.
func IsProxyStream(c net.Conn) bool {
	client, ok := socket.Unwrap[*Conn](c)
	return ok && client.parent != nil && client.parent.isShared()
}

// HasTimedOut reports whether c (or its parent connection, if c is a stream) was dropped because the client stopped
// reading. It doesn't cover the caller's own write deadlines.
func HasTimedOut(c net.Conn) bool {
	client, ok := rootConn(c)
	if !ok {
		return false
	}

	client.noteTimeout(socket.PendingError(client.Conn))
	return client.hasTimedOut.Load()
}

// noteTimeout sets hasTimedOut if err shows that the operating system timed out the connection. The flag is needed
// because the operating system reports that error only once.
func (c *Conn) noteTimeout(err error) {
	if err != nil && socket.IsError(err, syscall.ETIMEDOUT) {
		c.hasTimedOut.Store(true)
	}
}

// HasStalled reports whether c (or its parent connection, if c is a stream) has been unable to send for at least
// timeout. This can be true even while writes still fit in the kernel's buffers.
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

// ResetStalledHTTP2 resets every HTTP/2 connection whose current write has been blocked for at least timeout.
func (l *Listener) ResetStalledHTTP2(timeout time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for h := range l.http2.conns {
		if h.stalledFor() >= timeout {
			ResetStalled(h.conn)
		}
	}
}

// rootConn unwraps c to a Conn. For a stream, it returns the parent connection.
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

// write writes to the socket. It records timeouts because x/net doesn't tell streams why their connection ended.
func (h *http2Conn) write(p []byte) (int, error) {
	h.writingSince.Store(clock())
	defer h.writingSince.Store(0)

	n, err := h.conn.Conn.Write(p)
	isRetried := n > 0 && h.secure == nil // x/net retries after a partial write, but that works only without TLS
	if errors.Is(err, os.ErrDeadlineExceeded) && !isRetried {
		// Count this as a send timeout if the write was blocked for at least 90% of the allowed time. The slack is
		// needed because x/net sets its deadline just before the write. A write that failed much sooner was interrupted
		// for some other reason.
		h.conn.hasTimedOut.CompareAndSwap(false, h.stalledFor() > h.sendTimeout()*9/10)
	}
	return n, err
}

// stalledFor returns how long the current write has been blocked, or 0 if no write is in progress.
func (h *http2Conn) stalledFor() time.Duration {
	since := h.writingSince.Load()
	if since == 0 {
		return 0
	}
	return time.Duration(clock() - since)
}
