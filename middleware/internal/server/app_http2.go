package server

import (
	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// freeUnreadBodies discards an HTTP/2 request body once no handler will read it.
//
// Only forwarded uploads may buffer a large body, and they must reserve memory for it. The small bodies of lock
// requests are buffered without a reservation, so a renewal still works when uploads have reserved all the memory.
func (o Observer) freeUnreadBodies(handle fasthttp.RequestHandler) fasthttp.RequestHandler {
	return func(c *fasthttp.RequestCtx) {
		stream := clientconn.StreamOf(c.Conn())
		if stream == nil {
			handle(c)
			return
		}

		if o.IsOwn(c.Request.Header.RequestURI()) {
			stream.ReadAhead(protocol.MaxBody)
		}

		handle(c)

		mayReadOn := c.Response.StatusCode() == fiber.StatusContinue || c.Response.IsBodyStream()
		if !mayReadOn {
			stream.DropBody() // do this before responding, since the client may never read the response
		}
	}
}
