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

// ProxyProtocol specifies which peers start their connections with a PROXY protocol header (version 1 or 2).
type ProxyProtocol struct {
	From configs.Networks // the load balancers
	Use  HeaderUse
}

// HeaderUse specifies how a listener treats a load balancer's PROXY header.
type HeaderUse int

// Ways to treat a PROXY header.
const (
	HeaderRequired HeaderUse = iota // the header identifies the client; connections without one are closed
	HeaderOptional                  // the header identifies the client; connections without one are logged but served
	HeaderIgnored                   // the header is skipped if present
)

const (
	httpsPort   = 443
	maxV1Header = 107 // bytes, according to the specification
)

// proxiedConn is a connection from a load balancer. It strips the PROXY header before Conn or TLS sees the data.
//
// The header is parsed on the first Read because Accept must not block on a single peer. There is no separate timeout
// for the header, since some load balancers don't send it until the client sends data.
type proxiedConn struct {
	net.Conn
	owner *Conn

	hasBegun bool   // set by the first Read
	err      error  // error from the begin method, returned by every Read
	rest     []byte // data that arrived with the header and hasn't been read yet

	source  net.Addr // client address from the header; nil if there is none
	isHTTPS bool     // true if the client connected to port 443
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

// begin reads the PROXY header and assigns the connection to its client. To refuse the connection, it returns io.EOF,
// which makes fasthttp close it without a response.
func (c *proxiedConn) begin() error {
	reader := bufio.NewReader(c.Conn)
	if _, err := reader.Peek(1); err != nil { // a health check may connect without sending anything
		return err
	}

	l := c.owner.listener
	header, err := readHeader(reader)
	isMissing := errors.Is(err, proxyproto.ErrNoProxyProtocol)
	switch use := l.ProxyProtocol.Use; {
	case errors.Is(err, net.ErrClosed): // the listener closed it for being idle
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
	c.rest, _ = reader.Peek(reader.Buffered()) // can't fail for buffered data
	return nil
}

// readHeader parses a PROXY header. For version 1 it first waits for the whole line, because the library refuses a
// header that arrives in pieces.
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

// adopt takes the remote address from the header. LOCAL and UNKNOWN headers don't specify one.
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

// NetConn returns the wrapped connection. The gateway needs the socket to detect that a waiting client has disconnected.
func (c *proxiedConn) NetConn() net.Conn { return c.Conn }

// Scheme returns the scheme the peer used to connect. If a load balancer terminates TLS, the only sign of HTTPS is the
// destination port in its PROXY header.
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
