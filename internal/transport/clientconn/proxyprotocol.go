package clientconn

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net"

	"github.com/pires/go-proxyproto"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/transport/socket"
)

// ProxyProtocol says which peers begin their connections with a header of the PROXY protocol, version 1 or 2.
type ProxyProtocol struct {
	From configs.Networks // the load balancers
	Use  HeaderUse
}

// HeaderUse says what a listener does with the PROXY header of a load balancer.
type HeaderUse int

// The uses of a PROXY header.
const (
	HeaderRequired HeaderUse = iota // it names the client, and a connection without it is closed
	HeaderOptional                  // it names the client, and a connection without it is only logged
	HeaderIgnored                   // it's skipped if it's there
)

const (
	httpsPort   = 443
	maxV1Header = 107 // bytes, according to the specification
)

// proxiedConn is a connection from a load balancer. It lies below Conn and TLS, and removes the PROXY header.
//
// The first Read parses the header, because Accept must not wait for one peer. The header has no timeout of its own,
// since some load balancers send it only with the client's first data.
type proxiedConn struct {
	net.Conn
	owner *Conn

	hasBegun bool   // true from the first Read on
	err      error  // why the connection isn't served; every Read returns it
	rest     []byte // data that has arrived with the header, and that Read hasn't returned yet

	source  net.Addr // the client that the header names; nil if it names none
	isHTTPS bool     // true if that client has connected to port 443
}

// Read implements net.Conn.
func (c *proxiedConn) Read(p []byte) (int, error) {
	if !c.hasBegun {
		c.hasBegun = true
		c.err = c.begin()
	}

	switch {
	case c.err != nil:
		return 0, c.err
	case len(c.rest) == 0:
		return c.Conn.Read(p)
	}

	n := copy(p, c.rest)
	if c.rest = c.rest[n:]; len(c.rest) == 0 {
		c.rest = nil // frees the buffer
	}
	return n, nil
}

// begin reads the header, and counts the connection for its client. It returns io.EOF to refuse the connection, which
// makes the server close it without a response.
func (c *proxiedConn) begin() error {
	reader := bufio.NewReader(c.Conn)
	if _, err := reader.Peek(1); err != nil { // a health check may only connect
		return err
	}

	l := c.owner.listener
	header, err := readHeader(reader)
	isMissing := errors.Is(err, proxyproto.ErrNoProxyProtocol)
	switch use := l.ProxyProtocol.Use; {
	case errors.Is(err, net.ErrClosed): // the listener has closed it as idle
		return io.EOF
	case err != nil && !isMissing:
		l.warnAboutPeer(c.Conn, invalidHeader)
		return io.EOF
	case use == HeaderIgnored:
	case isMissing && use == HeaderOptional:
		l.warnAboutPeer(c.Conn, missingOptionalHeader)
	case isMissing:
		l.warnAboutPeer(c.Conn, missingHeader)
		return io.EOF
	default:
		c.adopt(header)
	}

	if !l.assign(c.owner, l.clientOf(c)) {
		return io.EOF
	}
	c.rest, _ = reader.Peek(reader.Buffered()) // can't fail for data that is in the buffer
	return nil
}

// readHeader parses a header. The library refuses one of version 1 that arrives in parts, so it waits for the whole line.
func readHeader(reader *bufio.Reader) (*proxyproto.Header, error) {
	for size := 1; size <= maxV1Header; size++ {
		start, err := reader.Peek(size)
		if err != nil {
			return nil, err
		}

		mayBeV1 := bytes.HasPrefix(start, proxyproto.SIGV1) || bytes.HasPrefix(proxyproto.SIGV1, start)
		if !mayBeV1 || start[size-1] == '\n' {
			break
		}
	}
	return proxyproto.Read(reader)
}

// adopt makes the header's client the peer. LOCAL and UNKNOWN name no client.
func (c *proxiedConn) adopt(header *proxyproto.Header) {
	source, destination, isTCP := header.TCPAddrs()
	if isTCP && header.Command.IsProxy() {
		c.source = source
		c.isHTTPS = destination.Port == httpsPort
	}
}

// RemoteAddr implements net.Conn.
func (c *proxiedConn) RemoteAddr() net.Addr {
	if c.source != nil {
		return c.source
	}
	return c.Conn.RemoteAddr()
}

// NetConn returns the wrapped connection. Without the socket, the gateway couldn't notice that a waiter has left.
func (c *proxiedConn) NetConn() net.Conn { return c.Conn }

// Scheme returns the scheme with which the peer has connected. A load balancer that terminates TLS shows that only by
// the port in its PROXY header.
func Scheme(c *fasthttp.RequestCtx) string {
	conn := c.Conn()
	if client, ok := conn.(*Conn); ok && client.parent != nil {
		conn = client.parent.conn
	}

	proxied, isProxied := socket.Unwrap[*proxiedConn](conn)
	if c.IsTLS() || (isProxied && proxied.isHTTPS) {
		return "https"
	}
	return "http"
}
