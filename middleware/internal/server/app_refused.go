package server

import (
	"errors"
	"io"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// A refused request keeps its connection if its chunked body ends within these limits. Always closing the connection
// would force a retrying client to repeat the TLS handshake after each 429, and make Node's pipeline throw.
const (
	refusedBodyWait = 500 * time.Millisecond // a client that streams its body may pause between small pieces
	maxRefusedBody  = 256 << 10              // bytes; fasthttp's limit for an unread body of known length
)

// discardRefusedBody reads the rest of a chunked body if the response is a refusal. If the body doesn't end within the
// limits, it sets Connection: close. On its own, fasthttp gives up on a large body only after it has responded. It
// then closes the connection without warning, and the client's next request fails.
//
// Nothing else may be reading the body.
func discardRefusedBody(c *fasthttp.RequestCtx) {
	body := c.RequestBodyStream() // nil if the client is still waiting for 100 Continue
	isRefused := c.Response.StatusCode() >= fasthttp.StatusMultipleChoices
	if body == nil || !isRefused || c.Response.ConnectionClose() || clientconn.StreamOf(c.Conn()) != nil { // an HTTP/2 stream is never reused
		return
	}

	deadline := time.Now() // allows reading only what is already buffered
	if request.MayWait(c) {
		deadline = deadline.Add(refusedBodyWait)
	}
	_ = c.SetReadDeadline(deadline) // fails only on a closed connection; fasthttp clears it before the next request

	// Anyone can be refused, so don't count the connection as busy while it waits, and let the listener evict it.
	clientconn.EndRequest(c.Conn())
	if _, err := io.CopyN(io.Discard, body, maxRefusedBody+1); !errors.Is(err, io.EOF) {
		c.SetConnectionClose()
	}
}
