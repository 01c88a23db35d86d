package upstream

import (
	"crypto/tls"
	"errors"
	"net"
	"os"
	"time"

	"github.com/project-locks/gateway/internal/transport/socket"
)

// Conn is a connection to an instance, used by one request at a time. Nothing reads from it between requests, so Send
// checks whether anything arrived while it was idle.
type Conn struct {
	net.Conn

	Abort   func()  // closes the connection immediately, failing any read or write in progress
	Outcome Outcome // the outcome of the current request; set it before Release

	instance  *instance
	expiresAt time.Time // when the connection stops being reused
	idleSince time.Time // when its last request ended; zero for a new connection

	keepAlive keepAliveState
	isUpload  bool // true if the last request's body was streamed
}

// Host returns the instance's host as written in the URL.
func (c *Conn) Host() string { return c.instance.host }

// IsReused reports whether the connection was kept alive after an earlier request.
func (c *Conn) IsReused() bool { return !c.idleSince.IsZero() }

// Send writes a request. Pass complete=false if more of the request will follow. After writing a complete request, Send
// may block until the response arrives. It calls observer.MarkSent if it wrote anything.
//
// If the upstream has closed the connection or sent data since the last response, Send returns ErrNotQuiet without writing.
func (c *Conn) Send(request []byte, complete bool, observer socket.SendObserver) (int, error) {
	c.isUpload = !complete
	if plain, ok := c.Conn.(sendWaiter); ok && complete {
		return plain.SendAndWait(request, c.IsReused(), observer)
	}
	if c.IsReused() && (socket.Readable(c.Conn) || c.hasLeftovers()) {
		return 0, socket.ErrNotQuiet
	}

	n, err := c.Write(request)
	if n > 0 {
		observer.MarkSent()
	}
	return n, err
}

// isSafeToReset reports whether the whole request is known to have arrived. An upstream may respond before it reads the
// body, and a reset would discard the part that is still in transit.
func (c *Conn) isSafeToReset() bool { return !c.isUpload && !socket.HasUnsent(c.Conn) }

// sendWaiter is implemented by [socket.Conn], which exists only on Linux.
type sendWaiter interface {
	SendAndWait(request []byte, quiet bool, observer socket.SendObserver) (int, error)
}

// hasLeftovers reports whether the TLS layer has buffered data that hasn't been read. It reads with an expired
// deadline, which returns only buffered data.
func (c *Conn) hasLeftovers() bool {
	if _, encrypted := c.Conn.(*tls.Conn); !encrypted {
		return false
	}
	_ = c.SetReadDeadline(time.Unix(1, 0)) // if this fails, so does the read
	n, err := c.Read(make([]byte, 1))
	return n > 0 || !errors.Is(err, os.ErrDeadlineExceeded) || c.SetReadDeadline(time.Time{}) != nil
}
