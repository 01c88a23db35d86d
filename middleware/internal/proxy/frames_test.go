package proxy

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/transport/upstream"
)

// newFrame returns a binary WebSocket frame with a payload of length bytes.
func newFrame(length uint32) []byte {
	header := []byte{0x82, 127}
	switch {
	case length >= 1<<16:
		header = binary.BigEndian.AppendUint64(header, uint64(length))
	case length >= 126:
		header = binary.BigEndian.AppendUint16([]byte{0x82, 126}, uint16(length))
	default:
		header[1] = uint8(length)
	}
	return append(header, bytes.Repeat([]byte{0x81}, int(length))...) // payload bytes that look like frame headers
}

func TestFrameReader_FindsEveryBoundary(t *testing.T) {
	for _, part := range []int{1, 2, 3, 7, 1 << 20} {
		var f frameReader
		for _, length := range []uint32{0, 1, 125, 126, 127, 0, 300, 1<<16 - 1, 1 << 16, 1<<16 + 5, 2} {
			for frame := newFrame(length); len(frame) > 0; {
				n := min(part, len(frame))
				if got := f.advance(frame[:n]); got != n {
					t.Fatalf("%d-byte frame in %d-byte parts: advance returned %d, want %d", length, part, got, n)
				}
				if frame = frame[n:]; f.atBoundary() != (len(frame) == 0) {
					t.Fatalf("%d-byte frame in %d-byte parts: atBoundary is %v with %d bytes left, want true only at 0", length, part, f.atBoundary(), len(frame))
				}
			}
		}
	}
}

// recorder is a connection that records what is written.
type recorder struct {
	net.Conn
	bytes.Buffer
}

func (r *recorder) Write(b []byte) (int, error)    { return r.Buffer.Write(b) }
func (*recorder) Read([]byte) (int, error)         { return 0, io.EOF }
func (*recorder) Close() error                     { return nil }
func (*recorder) SetWriteDeadline(time.Time) error { return nil }

// The test tries closing the WebSocket at every byte offset.
func TestWebSocket_CloseFrameComesBetweenFrames(t *testing.T) {
	frames := [][]byte{newFrame(3), newFrame(0), newFrame(130), newFrame(1)}
	sent := bytes.Join(frames, nil)
	for cut := range len(sent) + 1 {
		synctest.Test(t, func(t *testing.T) {
			var client recorder
			w := &webSocket{x: &exchange{clientConn: &client, conn: &upstream.Conn{Abort: func() {}}}}
			write := func(b []byte) {
				if n, err := w.writeToClient(b); n != len(b) && err == nil {
					t.Errorf("writeToClient wrote %d of %d bytes without returning an error", n, len(b))
				}
			}
			write(sent[:cut])
			w.close(closeGoingAway, "bye")
			w.close(closePolicyViolation, "again")
			synctest.Wait()
			write(sent[cut:])
			write(newFrame(9))

			var want []byte
			for _, frame := range frames {
				if len(want) < cut {
					want = append(want, frame...)
				}
			}
			want = append(want, "\x88\x05\x03\xe9bye"...)
			if got := client.Bytes(); !bytes.Equal(got, want) {
				t.Errorf("closed after %d bytes: the client got %q, want %q", cut, got, want)
			}
		})
	}
}
