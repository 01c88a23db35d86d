package request

import (
	"bytes"

	"github.com/valyala/fasthttp"
)

// A request that exceeds one of these limits counts as unusually large; see DropLargeBuffers.
const (
	TypicalHeaderBytes = 4 << 10 // applies separately to the header block and the request target
	typicalHeaderLines = 64      // applies separately to headers and trailers
	typicalParameters  = 128     // applies separately to cookies and the query
)

// DropLargeBuffers frees buffers that grew to fit an unusually large request. Otherwise fasthttp would keep them for
// the next request on the connection.
func DropLargeBuffers(c *fasthttp.RequestCtx) {
	header := &c.Request.Header
	raw := header.RawHeaders()
	isLarge := len(raw) > TypicalHeaderBytes || len(header.RequestURI()) > TypicalHeaderBytes
	lines := max(bytes.Count(raw, []byte("\n")), len(header.PeekTrailerKeys()))
	parameters := max(bytes.Count(raw, []byte(";")), bytes.Count(header.RequestURI(), []byte("&")))

	if isLarge || lines > typicalHeaderLines || parameters > typicalParameters {
		c.Response.SkipBody = c.Response.SkipBody || c.IsHead() // check for HEAD before the header is cleared below
		uri := c.URI()                                          // c.URI parses the header, so it must come first too
		*header = fasthttp.RequestHeader{}
		*uri = fasthttp.URI{}
	}
}
