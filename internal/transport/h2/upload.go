package h2

import (
	"io"
	"sync"
	"time"
)

const (
	// SmallBody is the largest request body, in bytes, that fasthttp reads in full before responding.
	SmallBody = 8 << 10

	// quietTime is how long an upload may pause after the response is sent before it's considered abandoned.
	quietTime = time.Second

	// initialBufferSize is the starting size of an upload's buffer, in bytes. It's small because many bodies of unknown
	// length are tiny or stall.
	initialBufferSize = 1 << 10
)

// upload is a request body that the client may still be sending when the response is complete.
//
// If a response ends before its request does, x/net resets the stream. RFC 9113 allows that, but Node and Java clients
// then lose the response or hang. An upload is therefore read to the end even if the gateway no longer needs it.
//
// A goroutine reads the body and passes the data through a pipe. Closing the pipe interrupts Read while the goroutine
// keeps draining the body. A direct read from x/net could be interrupted only by closing the body itself.
type upload struct {
	source           io.ReadCloser // x/net's body
	waitsForContinue bool          // true if the client won't send until the first read triggers 100 Continue

	start   sync.Once
	reader  *io.PipeReader
	writer  *io.PipeWriter
	arrived chan struct{} // signaled when data arrives; closed when no more will
}

func newUpload(source io.ReadCloser, waitsForContinue bool) *upload {
	u := &upload{source: source, waitsForContinue: waitsForContinue, arrived: make(chan struct{}, 1)}
	u.reader, u.writer = io.Pipe()
	return u
}

// Read implements io.Reader.
func (u *upload) Read(p []byte) (int, error) {
	u.start.Do(func() { go u.pump() })
	return u.reader.Read(p)
}

// Close interrupts Read and discards the rest of the body as it arrives.
func (u *upload) Close() error {
	err := u.reader.Close()
	u.start.Do(func() {
		if u.waitsForContinue {
			close(u.arrived)
			_ = u.source.Close() // don't drain it: a read would trigger 100 Continue, and the client would start sending
		} else {
			go u.pump()
		}
	})
	return err
}

// pump reads the body until it ends or the stream does.
func (u *upload) pump() {
	defer close(u.arrived)

	for part := make([]byte, initialBufferSize); ; {
		n, err := u.source.Read(part)
		if n > 0 {
			_, _ = u.writer.Write(part[:n]) // after Close, this fails immediately and the data is discarded
		}
		if err != nil {
			_ = u.writer.CloseWithError(err) // can't fail
			return
		}

		select {
		case u.arrived <- struct{}{}:
		default:
		}

		if n == len(part) && n < maxFrame {
			part = make([]byte, maxFrame)
		}
	}
}

// isUploading reports whether the client may still be sending an upload.
func (s *Stream) isUploading() bool { return s.request.upload != nil && !s.request.isWhole.Load() }

// MustLinger reports whether the response is complete but the client may still be sending. If so, call Linger before Close.
func (s *Stream) MustLinger() bool { return s.IsComplete() && s.isUploading() }

// Linger discards the rest of an upload. It returns when the upload ends or pauses, the stream is closed, or limit
// elapses. The whole response has already been sent; only the end of the stream is delayed.
func (s *Stream) Linger(limit time.Duration) {
	s.DropBody()

	timeout := time.After(limit)
	for hasMore := true; hasMore; {
		select {
		case _, hasMore = <-s.request.upload.arrived:
		case <-time.After(quietTime):
			return
		case <-timeout:
			return
		}
	}
}
