package proxy

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net/http/httputil"

	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// responseBody is a response's body as it arrives from the upstream, without its framing. Only a body that is read after the
// handler has returned needs one.
type responseBody struct {
	x    *exchange
	from io.Reader
	left int64 // bytes still to come; negative if the length is unknown

	// See buffers.go.
	lastPart   int           // size of the last part that was read, in bytes
	idleReader *bufio.Reader // takes the first bytes after a pause; nil before the first pause

	isComplete bool // true once its last byte was read
	isOver     bool // true once a read has failed, or has found the end
}

// openBody prepares x.body for reading.
func (x *exchange) openBody() {
	r := &x.response
	x.body = responseBody{x: x, left: r.length}

	switch {
	case r.chunked:
		x.body.from = httputil.NewChunkedReader(&x.reader)
	case r.length >= 0:
		x.body.from = io.LimitReader(&x.reader, r.length)
	default:
		x.body.from = &x.reader
		r.keepAlive = false // the body ends when the connection closes
	}
}

// Read returns the next part. It settles the request before it returns the last one, so that the client's next request
// finds its permit free, and its credits counted.
func (b *responseBody) Read(part []byte) (int, error) {
	n, err := b.from.Read(part)
	b.x.searchCost(part[:n])

	b.lastPart = n
	b.left -= int64(n)
	b.isOver = err != nil
	b.isComplete = b.left == 0 || (b.left < 0 && errors.Is(err, io.EOF))
	if !b.isComplete {
		return n, err
	}

	if n == 0 { // the client has the whole body, and may close its connection while the store is asked
		b.x.lifetime.SetEndedBy(eventcode.ByAPI, "")
	}
	b.x.settle()
	return n, err
}

// bufferedBody returns the response's body if all of it has arrived with the headers. It consumes nothing.
func (x *exchange) bufferedBody() (whole []byte, hasArrived bool) {
	r := &x.response
	buffered, _ := x.reader.Peek(x.reader.Buffered()) // can't fail: the bytes are buffered

	switch {
	case x.hasNoBody():
		return nil, true
	case r.length >= 0 && r.length <= int64(len(buffered)):
		return buffered[:r.length], true
	case r.chunked && bytes.HasSuffix(buffered, []byte("\r\n\r\n")):
		whole, err := io.ReadAll(httputil.NewChunkedReader(bytes.NewReader(buffered)))
		return whole, err == nil
	}
	return nil, false
}
