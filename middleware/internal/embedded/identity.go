package embedded

import (
	"bytes"
	"slices"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/headerrules"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/apicall"
)

// setIdentity gives the host's request the identity headers that the proxy would send, in place of the client's. It also
// removes the cost header, because a handler that echoes headers would let the client set the price.
func (g *guardedRequest) setIdentity() {
	header := &g.host.Request.Header
	for line := range bytes.Lines(g.request.Request.Header.RawHeaders()) {
		if name, _, _ := bytes.Cut(line, []byte(":")); isReserved(name, g.price) {
			header.DelBytes(name)
		}
	}
	dropReservedTrailers(header, g.price)

	g.own.scratch = g.appendIdentity(g.own.scratch[:0])
	setHeaderLines(header, g.own.scratch)
}

func (g *guardedRequest) appendIdentity(b []byte) []byte {
	return apicall.AppendIdentity(g.record, b, g.routes.policy.SendsPlan())
}

// isReserved reports whether a client must not be able to send a header to the host's handlers.
func isReserved(name []byte, price *apicall.Price) bool {
	var buffer [64]byte
	normalized := clientconn.NormalizeHeader(buffer[:0], name)
	return headerrules.IsIdentityHeader(normalized) || price.IsHeader(normalized)
}

// dropReservedTrailers removes reserved names from a request's trailers, which fasthttp presents like headers. That
// also removes any header with such a name.
func dropReservedTrailers(header *fasthttp.RequestHeader, price *apicall.Price) {
	var kept, dropped [][]byte
	for _, name := range header.PeekTrailerKeys() {
		if isReserved(name, price) {
			dropped = append(dropped, slices.Clone(name))
		} else {
			kept = append(kept, name)
		}
	}
	if len(dropped) == 0 {
		return
	}

	_ = header.SetTrailerBytes(bytes.Join(kept, []byte(","))) // fasthttp has accepted these names before
	for _, name := range dropped {
		header.DelBytes(name)
	}
}

func setHeaderLines(header *fasthttp.RequestHeader, lines []byte) {
	for line := range bytes.Lines(lines) {
		name, value, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\r\n")), []byte(": "))
		header.SetCanonical(name, value)
	}
}
