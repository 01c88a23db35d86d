package requesttest

import (
	"net"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// RequestFrom returns a request from a peer address. from holds the address, optionally followed by a
// space and an X-Forwarded-For value.
func RequestFrom(from string, r *request.Record) *fasthttp.RequestCtx {
	peer, forwardedFor, _ := strings.Cut(from, " ")
	c := &fasthttp.RequestCtx{}
	c.SetRemoteAddr(&net.TCPAddr{IP: net.ParseIP(peer)})
	c.Request.Header.Set("X-Forwarded-For", forwardedFor)
	request.SetRecord(c, r)
	return c
}

// Pipe returns a connection whose client sends nothing.
func Pipe() net.Conn {
	conn, _ := net.Pipe()
	return conn
}

// pipeListener accepts connections without a network.
type pipeListener struct{ net.Listener }

func (pipeListener) Accept() (net.Conn, error) { return Pipe(), nil }
func (pipeListener) Addr() net.Addr            { return &net.TCPAddr{} }

// ConnAtCapacity returns a connection whose request takes the last of its listener's capacity.
func ConnAtCapacity() net.Conn {
	conn, _ := clientconn.Limit(pipeListener{}, 1).Accept() // can't fail
	return conn
}

// ClosableConn is a connection that the client can close.
type ClosableConn struct {
	net.Conn
	Socket *ClosableSocket
}

// SyscallConn implements syscall.Conn.
func (c ClosableConn) SyscallConn() (syscall.RawConn, error) { return c.Socket, nil }

// ClosableSocket is a ClosableConn's socket.
type ClosableSocket struct {
	syscall.RawConn
	Closed atomic.Bool // true once the client has closed the connection
}

// Control fails once the client has closed the connection.
func (s *ClosableSocket) Control(func(uintptr)) error {
	if s.Closed.Load() {
		return net.ErrClosed
	}
	return nil
}
