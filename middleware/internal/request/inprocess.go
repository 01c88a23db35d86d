package request

import (
	"context"
	"net"

	"github.com/google/uuid"
	"github.com/valyala/fasthttp"
)

// InProcess is the connection of a lock or registry request from the gateway's own process. It takes the place of a credential,
// because no listener can produce one.
type InProcess struct {
	net.Conn // nil: nothing is read or written

	Project uuid.UUID
	Context context.Context // done once the caller has given up
}

// InProcessOf returns the connection of an in-process request, or nil if the request came from a listener.
func InProcessOf(c *fasthttp.RequestCtx) *InProcess {
	conn, _ := c.Conn().(*InProcess)
	return conn
}

var noAddress = &net.TCPAddr{IP: net.IPv4zero}

// LocalAddr implements net.Conn.
func (*InProcess) LocalAddr() net.Addr { return noAddress }

// RemoteAddr implements net.Conn.
func (*InProcess) RemoteAddr() net.Addr { return noAddress }
