package h2

import (
	"context"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Stream presents an HTTP/2 stream as a net.Conn. Read returns the request and Write accepts the response, both in
// HTTP/1.1 format.
//
// Stream deliberately has no NetConn method, which would expose the socket that all streams share. Code that polled
// that socket would mistake other streams' data for a client disconnect. Code that reset it would end every stream.
type Stream struct {
	parent net.Conn
	ctx    context.Context // done when x/net's stream ends
	origin string

	request request
	in      deadline

	writing    sync.Mutex // guards response and isDetached
	response   response
	isDetached bool // true once x/net's handler returns, after which its ResponseWriter must not be used
	out        deadline

	isComplete atomic.Bool
	isClosed   atomic.Bool
	ended      chan struct{} // closed when x/net's handler should return
	hasEnded   atomic.Bool
}

var _ net.Conn = (*Stream)(nil)

func newStream(w http.ResponseWriter, r *http.Request, parent net.Conn) *Stream {
	control := http.NewResponseController(w)
	announcesEmptyBody := r.ContentLength == 0 && r.Header["Content-Length"] != nil && hasValidLength(r)
	s := &Stream{
		parent: parent, ctx: r.Context(), origin: r.Header.Get("Origin"), ended: make(chan struct{}),
		request:  request{body: r.Body, ready: head(r), left: r.ContentLength, mustSeeEnd: announcesEmptyBody},
		response: response{w: w, flush: control.Flush, isHead: r.Method == http.MethodHead},
	}

	if r.ContentLength < 0 || r.ContentLength > SmallBody {
		s.request.upload = newUpload(r.Body, waitsForContinue(r))
		s.request.body = s.request.upload
	}

	// Clear these fields to free their memory, now that head(r) has copied them. x/net no longer needs them, but it
	// holds on to r while the stream is open.
	r.Header = nil
	r.URL = nil
	r.RequestURI = ""

	s.in.interrupt = s.DropBody
	s.out.interrupt = func() { _ = control.SetWriteDeadline(longAgo) } // can't fail for HTTP/2
	return s
}

// Origin returns the request's unvalidated Origin header.
func (s *Stream) Origin() string { return s.origin }

// IsComplete reports whether the whole response was sent.
func (s *Stream) IsComplete() bool { return s.isComplete.Load() }

// IsBroken reports whether the stream ended before its response was complete. It implements socket.Stream.
func (s *Stream) IsBroken() bool {
	hasEnded := s.isClosed.Load() || s.ctx.Err() != nil
	return hasEnded && !s.IsComplete()
}

// Close implements net.Conn. It interrupts reads and writes, and resets the stream unless its response is complete.
func (s *Stream) Close() error {
	s.isClosed.Store(true)
	s.in.stop()
	s.out.stop()
	if u := s.request.upload; u != nil {
		_ = u.source.Close() // stops discarding the body; can't fail
	}
	s.DropBody()
	s.end()
	return nil
}

// end lets x/net's handler return.
func (s *Stream) end() {
	if !s.hasEnded.Swap(true) {
		close(s.ended)
	}
}

// detach waits for any write to finish with the ResponseWriter and makes later writes fail.
func (s *Stream) detach() {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.isDetached = true
}

// withDeadline runs a read or write subject to d. Like a socket, it returns errors as *net.OpError.
func (s *Stream) withDeadline(d *deadline, op string, transfer func() error) error {
	err := os.ErrDeadlineExceeded
	if d.begin() {
		err = transfer()
		if wasInterrupted := d.end(); wasInterrupted {
			err = os.ErrDeadlineExceeded
		}
	}

	if err == nil {
		return nil
	}
	if s.isClosed.Load() {
		err = net.ErrClosed
	}
	return &net.OpError{Op: op, Net: "http2", Err: err}
}

// LocalAddr implements net.Conn.
func (s *Stream) LocalAddr() net.Addr { return s.parent.LocalAddr() }

// RemoteAddr implements net.Conn.
func (s *Stream) RemoteAddr() net.Addr { return s.parent.RemoteAddr() }

// SetDeadline implements net.Conn.
func (s *Stream) SetDeadline(t time.Time) error {
	s.out.set(t)
	s.in.set(t)
	return nil
}

// SetReadDeadline implements net.Conn.
func (s *Stream) SetReadDeadline(t time.Time) error {
	s.in.set(t)
	return nil
}

// SetWriteDeadline implements net.Conn.
func (s *Stream) SetWriteDeadline(t time.Time) error {
	s.out.set(t)
	return nil
}
