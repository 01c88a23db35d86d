package middleware

import (
	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// freeUnreadBodies keeps an HTTP/2 request from holding a body in memory that no handler will read. Only a forwarded upload
// may hold one, and reserves memory for that. The gateway's own endpoints need no reservation, so uploads can't cost a lock.
func (o Observer) freeUnreadBodies(handle fasthttp.RequestHandler) fasthttp.RequestHandler {
	return func(c *fasthttp.RequestCtx) {
		stream := clientconn.StreamOf(c.Conn())
		if stream == nil {
			handle(c)
			return
		}

		if o.isOwn(c.Request.Header.RequestURI()) {
			stream.ReadAhead(MaxBody)
		}

		handle(c)

		mayReadOn := c.Response.StatusCode() == fiber.StatusContinue || c.Response.IsBodyStream()
		if !mayReadOn {
			stream.DropBody() // before the response, which the client may never read
		}
	}
}
