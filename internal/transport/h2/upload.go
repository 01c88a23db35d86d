package h2

import (
	"io"
	"sync"
	"time"
)

const (
	// SmallBody is the size in bytes up to which the server reads a request body before it responds.
	SmallBody = 8 << 10

	// quietTime is the pause after which a client counts as having given up an upload that has got its response.
	quietTime = time.Second

	// initialBufferSize is the size of an upload's buffer at first, in bytes. Many bodies of unknown length are tiny, or stall.
	initialBufferSize = 1 << 10
)

// upload is a request body that the client may still be sending when the response is complete.
//
// If a response ends before its request does, x/net resets the stream. RFC 9113 allows that, but the clients of Node and Java
// then lose the response, or wait forever. So an upload is read to its end even if it's dropped. x/net can interrupt a read
// only by closing the body, which is why a goroutine reads it, and passes it on through a pipe.
type upload struct {
	source           io.ReadCloser // x/net's body
	waitsForContinue bool          // true if the client sends nothing before the first read

	start   sync.Once
	reader  *io.PipeReader
	writer  *io.PipeWriter
	arrived chan struct{} // gets a value when a part has arrived, and is closed when no more will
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

// Close interrupts Read, and discards the rest of the body as it arrives.
func (u *upload) Close() error {
	err := u.reader.Close()
	u.start.Do(func() {
		if u.waitsForContinue {
			close(u.arrived)
			_ = u.source.Close() // a read would ask for the body, with 100 Continue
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
			_, _ = u.writer.Write(part[:n]) // fails at once after Close, which discards the part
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

// MustLinger reports whether the response is complete, but its client may still be sending. Call Linger before Close then.
func (s *Stream) MustLinger() bool { return s.IsComplete() && s.isUploading() }

// Linger discards the rest of an upload. It returns when the upload has ended or pauses, when the stream is closed, and at the
// latest after limit. The client has the whole response meanwhile, except for the end of the stream.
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
