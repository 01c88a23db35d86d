package h2

import (
	"cmp"
	"errors"
	"io"
	"strconv"
	"sync/atomic"
)

// request holds the state for translating a request to HTTP/1.1.
type request struct {
	body       io.ReadCloser
	upload     *upload // the body field as an *upload; nil if the body is small
	ready      []byte  // translated bytes not yet read
	chunk      []byte  // reusable buffer for the ready field
	left       int64   // body bytes remaining; negative if unknown
	mustSeeEnd bool    // true if the request declares an empty body; cleared by the first Read

	isWhole atomic.Bool            // true once the client has ended the stream and the whole body has been read
	onFreed atomic.Pointer[func()] // see Stream.WhenBodyIsFreed
}

// Read implements net.Conn. A body of unknown length is returned in chunked encoding, without the client's trailers.
func (s *Stream) Read(p []byte) (int, error) {
	q := &s.request

	// With "Content-Length: 0", fasthttp would act on the request as soon as it had the headers. Hold them back until
	// the client ends the stream, which proves that the body really is empty.
	if q.mustSeeEnd {
		q.mustSeeEnd = false
		if err := s.withDeadline(&s.in, "read", q.awaitEnd); err != nil {
			q.ready = nil
			return 0, err
		}
	}

	if len(q.ready) == 0 {
		if q.left == 0 || q.isWhole.Load() || s.IsComplete() {
			return 0, io.EOF // keeps fasthttp from waiting for another request or reading the body of a refused one
		}

		n, err := s.readBody(p)
		if err != nil || q.left >= 0 {
			return n, err
		}
		q.ready = q.appendChunk(q.chunk[:0], p[:n])
		q.chunk = q.ready
	}

	n := copy(p, q.ready)
	q.ready = q.ready[n:]
	if len(q.ready) == 0 {
		q.ready = nil // frees the header buffer
	}
	return n, nil
}

// readBody reads part of the body. It holds back the last part until the stream ends, so a body that is longer than
// declared never looks complete.
func (s *Stream) readBody(p []byte) (n int, err error) {
	q := &s.request
	err = s.withDeadline(&s.in, "read", func() (err error) {
		n, err = q.body.Read(p)
		if q.left > 0 {
			q.left -= int64(n)
		}

		switch isEnd := errors.Is(err, io.EOF); {
		case isEnd && q.left > 0:
			return io.ErrUnexpectedEOF
		case isEnd:
			q.finish()
			return nil
		case err == nil && q.left == 0:
			return q.awaitEnd()
		}
		return err
	})

	if err != nil {
		return 0, err
	}
	return n, nil
}

// awaitEnd returns an error unless the stream ends without further data.
func (q *request) awaitEnd() error {
	n, err := q.body.Read(make([]byte, 1))
	if n > 0 || !errors.Is(err, io.EOF) {
		return cmp.Or(err, errLongBody)
	}

	q.finish()
	return nil
}

var errLongBody = errors.New("the request body is longer than its Content-Length")

func (q *request) finish() {
	q.isWhole.Store(true)
	q.noteFreed()
}

func (q *request) noteFreed() {
	if freed := q.onFreed.Swap(nil); freed != nil {
		(*freed)()
	}
}

// appendChunk appends part to b in chunked encoding, followed by the terminating chunk if the body is complete.
func (q *request) appendChunk(b, part []byte) []byte {
	if len(part) > 0 {
		b = strconv.AppendInt(b, int64(len(part)), 16)
		b = append(b, "\r\n"...)
		b = append(b, part...)
		b = append(b, "\r\n"...)
	}
	if q.isWhole.Load() {
		b = append(b, "0\r\n\r\n"...)
	}
	return b
}

// Unread returns the most request body data, in bytes, that x/net may have to buffer for this stream from now on. Don't
// call it during a read.
func (s *Stream) Unread() int {
	switch q := &s.request; {
	case q.isWhole.Load():
		return 0
	case q.left < 0:
		return Window
	default:
		return int(min(q.left, Window))
	}
}

// WhenBodyIsFreed registers a callback that runs once, when the request body has been read or dropped. Closing the
// stream drops the body. Don't call WhenBodyIsFreed during a read.
func (s *Stream) WhenBodyIsFreed(freed func()) { s.request.onFreed.Store(&freed) }

// DropBody discards the request body, including any data that arrives later. Subsequent reads of the body fail.
func (s *Stream) DropBody() {
	_ = s.request.body.Close() // can't fail
	s.request.noteFreed()
}

// ReadAhead frees x/net's body buffer, keeping only as much of the body as the handler needs. It's for handlers that
// refuse bodies larger than limit bytes.
//
// If the length is unknown, ReadAhead reads until the body ends or exceeds the limit. If the length is known, it reads
// nothing: either fasthttp already has the whole body, or the body is too large.
//
// If a read fails, the handler's next read returns the same error. Don't call ReadAhead during a read.
func (s *Stream) ReadAhead(limit int) {
	q := &s.request
	if q.left < 0 {
		part := make([]byte, limit+1)
		for len(part) > 0 && !q.isWhole.Load() {
			n, err := s.readBody(part)
			if err != nil {
				return
			}
			q.ready = q.appendChunk(q.ready, part[:n])
			part = part[n:]
		}
	}
	s.DropBody()
}
