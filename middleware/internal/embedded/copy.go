package embedded

import (
	"bufio"
	"bytes"
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/gofiber/fiber/v2"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// belowMount returns the request's path as it was sent, without the prefix of the current route. It returns nil
// if the path isn't below that prefix.
func belowMount(host *fiber.Ctx) []byte {
	path := host.Request().URI().PathOriginal()
	isSlash := func(r rune) bool { return r == '/' }
	for want := range strings.FieldsFuncSeq(strings.TrimSuffix(host.Route().Path, "*"), isSlash) {
		// Compare whole segments, because Fiber also treats /v1 as a prefix of /v10.
		segment, _, found := bytes.Cut(bytes.TrimPrefix(path, []byte("/")), []byte("/"))
		isParameter := strings.Contains(want, ":")
		matches := isParameter || strings.EqualFold(string(segment), want)
		if !found || !matches {
			return nil
		}
		path = path[1+len(segment):]
	}
	return path
}

// mountLocation prepends the mount prefix, which belowMount stripped, to the response's Location header.
func mountLocation(c *fasthttp.RequestCtx, host *fiber.Ctx, path []byte) {
	if location := c.Response.Header.Peek(fiber.HeaderLocation); len(location) > 0 {
		prefix := bytes.TrimSuffix(host.Request().URI().PathOriginal(), path)
		c.Response.Header.SetBytesV(fiber.HeaderLocation, slices.Concat(prefix, location))
	}
}

// requestCopy is the gateway's copy of a host's request. Copies are pooled, because their buffers would otherwise be most
// of what a request allocates.
type requestCopy struct {
	ctx     fasthttp.RequestCtx
	scratch []byte // first the serialized head; free for other uses once copyHead has returned
	source  bytes.Reader
	reader  *bufio.Reader
}

var copyPool = sync.Pool{New: func() any { return &requestCopy{reader: bufio.NewReaderSize(nil, request.TypicalHeaderBytes)} }}

// copyHead returns a copy of the host's request with the given path and no body. It reparses the headers, because
// earlier handlers may have changed them and the host may not normalize their names. The caller must release the copy.
func copyHead(host *fiber.Ctx, path []byte) (*requestCopy, error) {
	own := copyPool.Get().(*requestCopy) //nolint:errcheck // the pool has nothing else
	c := &own.ctx
	c.Init2(host.Context().Conn(), nil, false)
	c.Response.Header.SetNoDefaultContentType(true)

	if hasServer(host.Context()) {
		own.scratch = host.Request().Header.AppendBytes(own.scratch[:0])
		c.SetRemoteAddr(c.RemoteAddr()) // save the address: fasthttp may recycle the connection before the audit
	} else {
		own.scratch = completeHead(host.Request())
		c.SetRemoteAddr(host.Context().RemoteAddr())
	}

	if err := own.parseHead(); err != nil {
		return nil, err
	}

	if query := host.Request().URI().QueryString(); len(query) > 0 {
		own.scratch = append(append(append(own.scratch[:0], path...), '?'), query...)
		path = own.scratch
	}
	c.Request.SetRequestURIBytes(path)
	return own, nil
}

// parseHead reads the request line and the headers from scratch.
func (own *requestCopy) parseHead() error {
	own.source.Reset(own.scratch)
	own.reader.Reset(&own.source)
	if len(own.scratch) > own.reader.Size() { // the parser needs the whole head in the buffer
		own.reader = bufio.NewReaderSize(&own.source, len(own.scratch))
	}
	if own.ctx.Request.Header.Read(own.reader) != nil {
		return fiber.ErrBadRequest // don't return the parser's error, which quotes the request
	}
	return nil
}

// release closes the copy's Record, which fasthttp won't do. Neither may be used afterward.
func (own *requestCopy) release() {
	own.ctx.ResetUserValues()
	if own.reader.Size() > request.TypicalHeaderBytes { // don't keep an unusually large request's buffers
		return
	}

	own.ctx.Request.Reset()
	own.ctx.Response.Reset()
	copyPool.Put(own)
}

// hasServer reports whether a fasthttp server delivered a request, rather than an adapter for net/http or AWS Lambda.
func hasServer(c *fasthttp.RequestCtx) bool { return c.ConnRequestNum() > 0 }

// completeHead returns the head of a request that an adapter built, as valid HTTP/1.1 without the target. Adapters can
// leave out Host and Content-Length.
func completeHead(request *fasthttp.Request) []byte {
	var header fasthttp.RequestHeader
	request.Header.CopyTo(&header)
	header.SetRequestURI("/")
	header.SetProtocol("HTTP/1.1")

	if len(header.Host()) == 0 {
		header.SetHost(cmp.Or(string(request.URI().Host()), "localhost"))
	}
	if !request.IsBodyStream() && len(request.Body()) > 0 {
		header.SetContentLength(len(request.Body()))
	}
	return header.AppendBytes(nil)
}

// inspectChunked checks the original header lines of a request whose chunked body the host has already read. The copy
// can't show a conflicting Content-Length, because fasthttp drops that header.
func inspectChunked(req *fasthttp.Request) error {
	isChunked := req.Header.ContentLength() == -1
	if !isChunked || req.IsBodyStream() {
		return nil
	}
	_, err := request.InspectLines(&req.Header)
	return err
}

// shareBody lets c read the host's body as a stream, whether or not the host has read it already.
func shareBody(host *fiber.Ctx, c *fasthttp.RequestCtx) {
	request := host.Request()
	if length := request.Header.ContentLength(); request.IsBodyStream() && (length < 0 || length > protocol.MaxBody) {
		c.Request.SetBodyStream(request.BodyStream(), length) // request.Body would read the stream without a limit
		return
	}

	body := request.Body()
	c.Request.SetBodyStream(bytes.NewReader(body), len(body))
}

// copyResponse copies the status, headers and body of c's response to the host's response.
func copyResponse(c *fasthttp.RequestCtx, host *fiber.Ctx) {
	copyHeaders(c, host)
	host.Status(c.Response.StatusCode()).Response().SetBody(c.Response.Body())
}

// copyHeaders adds the response headers of c to those that the host's earlier handlers have set.
func copyHeaders(c *fasthttp.RequestCtx, host *fiber.Ctx) {
	for name, value := range c.Response.Header.All() {
		switch {
		case request.IsHeader(name, fiber.HeaderVary):
			host.Vary(string(value))
		case request.IsHeader(name, fiber.HeaderWWWAuthenticate): // each challenge has its own line
			host.Response().Header.AddBytesKV(name, value)
		default:
			host.Response().Header.SetBytesKV(name, value)
		}
	}
}
