package clientconn

import (
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"runtime"
	"time"

	"github.com/valyala/fasthttp"
)

// ErrBareLF is the error for a request whose lines end with LF instead of CR LF. Without this error, the server
// would wait for the end of the headers until a timeout.
var ErrBareLF = errors.New("a line of the request ends with a bare LF")

const (
	// RequestTimeout is the time limit for receiving a request's headers and a small body, and for sending a response.
	RequestTimeout = 10 * time.Second
	// IdleTimeout is how long a connection may be idle before a request. Load balancers keep idle connections
	// for up to 10 minutes. If the gateway closed one earlier, just when the load balancer sends a request
	// on it, the client would get a 502.
	IdleTimeout = 620 * time.Second
)

// requestLine waits for the first line of each request, and checks how it ends.
type requestLine struct {
	originFinder

	isNew    bool // true until the first read on the connection
	expected bool // true if the next read returns the beginning of a request
	bareLF   bool // true if the first line ended with LF instead of CR LF
}

// read reads from a connection. At the beginning of a request, it notes whether the first line ends with a bare LF. If
// so, all further reads fail with ErrBareLF.
func (l *requestLine) read(from net.Conn, p []byte) (int, error) {
	if l.bareLF {
		return 0, ErrBareLF
	}

	read := net.Conn.Read
	if l.isNew {
		l.isNew = false
		read = readFirst
	} else if l.expected {
		// Let other goroutines run first. If the request arrives meanwhile, the read doesn't have to wait, which is cheaper.
		runtime.Gosched()
	}
	n, err := read(from, p)

	l.search(p[:n], l.expected)
	if l.expected {
		l.expected = false
		end := bytes.IndexByte(p[:n], '\n')
		l.bareLF = end > 0 && p[end-1] != '\r'
	}
	return n, err
}

// readFirst waits for the first request. Some clients connect long before they need the connection. Without
// readFirst, the server would soon send a 408, which the client could take for the response to its request.
func readFirst(from net.Conn, p []byte) (int, error) {
	if err := from.SetReadDeadline(time.Now().Add(IdleTimeout)); err != nil {
		return 0, err
	}
	n, err := from.Read(p)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return 0, io.EOF // so the server closes the connection without a response
	}
	if err == nil {
		err = from.SetReadDeadline(time.Now().Add(RequestTimeout))
	}
	return n, err
}

func (l *requestLine) hasBareLF() bool { return l.bareLF }

// HasBareLF reports whether the first line of the current request ends with LF instead of CR LF.
func HasBareLF(c net.Conn) bool {
	l, ok := c.(interface{ hasBareLF() bool })
	return ok && l.hasBareLF()
}

func (l *requestLine) stateChanged(state fasthttp.ConnState) {
	switch state {
	case fasthttp.StateNew, fasthttp.StateIdle:
		*l = requestLine{expected: true, isNew: state == fasthttp.StateNew}
	case fasthttp.StateActive:
		l.expected = false // the request has begun; the server may have read its start with the previous request
	case fasthttp.StateHijacked, fasthttp.StateClosed: // other goroutines may be reading, so change nothing
	}
}

// Read implements net.Conn.
func (c *Conn) Read(p []byte) (int, error) { return c.read(c.Conn, p) }

// tlsConn is a client's connection with TLS.
type tlsConn struct {
	*tls.Conn
	requestLine
}

// Read implements net.Conn.
func (c *tlsConn) Read(p []byte) (int, error) { return c.read(c.Conn, p) }
