package proxy

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net/http/httputil"

	"github.com/project-locks/gateway/internal/audit/eventcode"
)

// responseBody reads a response body from the upstream and strips its framing. It is used only for bodies that are read
// after the handler returns.
type responseBody struct {
	x    *exchange
	from io.Reader
	left int64 // bytes remaining; negative if the length is unknown

	// See buffers.go.
	lastPart   int           // size of the most recent read, in bytes
	idleReader *bufio.Reader // small reader used while waiting for data; nil until first needed

	isComplete bool // true once the last byte has been read
	isOver     bool // true once a read has returned an error, including io.EOF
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

// Read reads the next part of the body. Before returning the last part, it calls settle to release the concurrency
// permits and charge the credits. This way, both are done before the client can send its next request.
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

	if n == 0 { // the client has the whole body, so a disconnect during settle must not count as the client ending it
		b.x.lifetime.SetEndedBy(eventcode.ByAPI, "")
	}
	b.x.settle()
	return n, err
}

// bufferedBody returns the response body, without consuming it, if all of it arrived with the headers.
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
