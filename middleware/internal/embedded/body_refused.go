package embedded

import (
	"io"
	"slices"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// lingerTime is how long a refused client may keep sending. It also bounds how long that delays the host's shutdown.
const lingerTime = 5 * time.Second

// resultHeaders would misdescribe a refusal that replaces the handlers' response. Other headers may be from middleware,
// and meant for every response.
var resultHeaders = []string{
	fiber.HeaderCacheControl, fiber.HeaderContentDisposition, fiber.HeaderContentEncoding, fiber.HeaderETag, fiber.HeaderExpires,
	fiber.HeaderLastModified, fiber.HeaderLocation,
}

func describesResult(name []byte) bool {
	return slices.ContainsFunc(resultHeaders, func(header string) bool { return request.IsHeader(name, header) })
}

func isChunkedStream(req *fasthttp.Request) bool {
	return req.IsBodyStream() && req.Header.ContentLength() == -1
}

// refusalLeftBodyUnread reports whether the request was refused with an unread body that fasthttp can't safely skip.
func (g *guardedRequest) refusalLeftBodyUnread() bool {
	return g.record.Code != "" && (isChunkedStream(&g.host.Request) || g.request.Response.ConnectionClose())
}

// closeAfterUnreadBody tells the client that the connection ends with this response. Otherwise fasthttp would skip only
// so much of a chunked body, and then close the connection without notice, which fails the client's next request.
func closeAfterUnreadBody(host *fasthttp.RequestCtx) {
	host.SetConnectionClose()
	if hasServer(host) {
		host.SetUserValue(lingeringKey{}, lingering{host})
	}
}

type lingeringKey struct{}

// lingering is a user value, which fasthttp closes between sending the response and closing the connection.
type lingering struct{ host *fasthttp.RequestCtx }

// Close discards what the client is still sending. Closing a socket with unread data would reset the connection, and
// a client that reads only after it has sent everything would never see the response.
func (l lingering) Close() error {
	if !l.host.Response.ConnectionClose() { // middleware removed the header, so the next request may follow
		return nil
	}

	conn := l.host.Conn()
	half, ok := socket.Unwrap[interface{ CloseWrite() error }](conn)
	if ok && half.CloseWrite() == nil && conn.SetReadDeadline(time.Now().Add(lingerTime)) == nil {
		_, _ = io.Copy(io.Discard, conn) // returns when the client closes its side
	}
	return nil
}
