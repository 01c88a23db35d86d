package upstream

import (
	"crypto/tls"
	"errors"
	"net"
	"os"
	"time"

	"github.com/project-locks/gateway/internal/transport/socket"
)

// Conn is a connection to an instance. It belongs to one request at a time. Nothing reads from it between
// two requests, so Send checks whether anything has arrived meanwhile.
type Conn struct {
	net.Conn

	Abort   func()  // closes the connection at once: a read or write in progress fails
	Outcome Outcome // the outcome of the current request; set it before Release

	instance  *instance
	expiresAt time.Time // the time after which it gets no new requests
	idleSince time.Time // when its last request ended; zero for a new connection

	persistence persistence
}

// Host returns the instance's host, as in the URL.
func (c *Conn) Host() string { return c.instance.host }

// IsKept reports whether the connection was kept from an earlier request.
func (c *Conn) IsKept() bool { return !c.idleSince.IsZero() }

// Send writes a request, or its first part if complete is false. It returns ErrNotQuiet instead if the upstream has
// closed the connection or sent something since the last response. It calls observer.MarkSent if it has written
// anything. After a complete request, it may also wait until the response arrives.
func (c *Conn) Send(request []byte, complete bool, observer socket.SendObserver) (int, error) {
	if plain, ok := c.Conn.(sendWaiter); ok && complete {
		return plain.SendAndWait(request, c.IsKept(), observer)
	}
	if c.IsKept() && (socket.Readable(c.Conn) || c.hasLeftovers()) {
		return 0, socket.ErrNotQuiet
	}

	n, err := c.Write(request)
	if n > 0 {
		observer.MarkSent()
	}
	return n, err
}

// sendWaiter is implemented by [socket.Conn], which exists only on Linux.
type sendWaiter interface {
	SendAndWait(request []byte, quiet bool, observer socket.SendObserver) (int, error)
}

// hasLeftovers reports whether TLS has decrypted data that wasn't read yet. With an expired deadline, a read
// returns only such data.
func (c *Conn) hasLeftovers() bool {
	if _, encrypted := c.Conn.(*tls.Conn); !encrypted {
		return false
	}
	_ = c.SetReadDeadline(time.Unix(1, 0)) // if this fails, so does the read
	n, err := c.Read(make([]byte, 1))
	return n > 0 || !errors.Is(err, os.ErrDeadlineExceeded) || c.SetReadDeadline(time.Time{}) != nil
}
