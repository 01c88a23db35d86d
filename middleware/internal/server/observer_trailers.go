package server

import "github.com/valyala/fasthttp"

// dropTrailersAtEnd frees the memory of a request's trailers before its connection becomes idle. [request.DropLargeBuffers] runs
// too early for that, because fasthttp reads the rest of an unread body after sending the response.
func dropTrailersAtEnd(c *fasthttp.RequestCtx) {
	c.SetUserValue(trailersKey{}, trailerDropper{&c.Request.Header})
}

type trailersKey struct{}

// trailerDropper is a user value. fasthttp closes user values in order once it has read the whole request, so the Record
// has finished with the header by then.
type trailerDropper struct{ header *fasthttp.RequestHeader }

// Close implements io.Closer.
func (d trailerDropper) Close() error {
	// The number of names doesn't reflect the memory in use. A repeated name is listed only once, and buffering a body
	// empties the list without freeing anything.
	if hadTrailers := cap(d.header.PeekTrailerKeys()) > 0; hadTrailers {
		*d.header = fasthttp.RequestHeader{}
	}
	return nil
}
