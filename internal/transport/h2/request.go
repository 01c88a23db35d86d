package h2

import (
	"cmp"
	"errors"
	"io"
	"strconv"
	"sync/atomic"
)

// request is the state of a request's translation.
type request struct {
	body       io.ReadCloser
	upload     *upload // the same as body, or nil if the body is small
	ready      []byte  // bytes that are translated, but not read yet
	chunk      []byte  // memory for ready
	left       int64   // bytes of the body that are still to come; negative if unknown
	mustSeeEnd bool    // true until the head is read, if the request announces an empty body

	isWhole atomic.Bool            // true once the client has ended the stream, and all of the body was taken from x/net
	onFreed atomic.Pointer[func()] // see Stream.WhenBodyIsFreed
}

// Read implements net.Conn. A body of unknown length comes in chunks, without the client's trailers.
func (s *Stream) Read(p []byte) (int, error) {
	q := &s.request

	// The head of a request with "Content-Length: 0" is also its last part, so it waits for the end of the stream.
	if q.mustSeeEnd {
		q.mustSeeEnd = false
		if err := s.withDeadline(&s.in, "read", q.awaitEnd); err != nil {
			q.ready = nil
			return 0, err
		}
	}

	if len(q.ready) == 0 {
		if q.left == 0 || q.isWhole.Load() || s.IsComplete() {
			return 0, io.EOF // so the server neither waits for another request, nor reads a refused body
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
		q.ready = nil // frees the head
	}
	return n, nil
}

// readBody reads a part of the body. It returns the last part only when the stream has ended, so that a body that is
// longer than announced never looks complete.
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

// appendChunk appends a part of a body of unknown length, and the last chunk if that was the last part.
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

// Unread returns how many bytes of the request body x/net may have to keep at one time, from now on. Don't call it
// during a read.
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

// WhenBodyIsFreed calls freed once, when the request body has been read or dropped. That's at the latest when the stream
// is closed. Don't call it during a read.
func (s *Stream) WhenBodyIsFreed(freed func()) { s.request.onFreed.Store(&freed) }

// DropBody discards what has arrived of the request body, and what still arrives. Reading it then fails.
func (s *Stream) DropBody() {
	_ = s.request.body.Close() // can't fail
	s.request.noteFreed()
}

// ReadAhead leaves no unread body in x/net, for a handler that refuses bodies of more than limit bytes. It reads a body of
// unknown length until it's complete or over the limit. One of known length is left to the server, which has read it if it's
// within the limit. If a read fails, the handler's next read gets the same error. Don't call it during a read.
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
