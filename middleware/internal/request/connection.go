package request

import (
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// MayWait reports whether this request may block. It returns false when the listener is almost out of connections, or
// when this client has almost used up its share. The remaining connections are reserved for lock requests.
func MayWait(c *fasthttp.RequestCtx) bool {
	return !clientconn.PressureOn(c.Conn()).IsReserved()
}

// SmallBody is the size limit, in bytes, up to which a forwarded body is read in full before the handler is called.
// This keeps a client from tying up the upstream by sending a small body slowly.
const SmallBody = 8 << 10
