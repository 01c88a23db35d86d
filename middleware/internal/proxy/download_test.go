package proxy

import (
	"io"
	"net"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

type panickingBody struct{}

func (panickingBody) Read([]byte) (int, error) { panic("a mistake") }

// If fasthttp recovered from the panic instead, it would release the client connection while an upload still reads from it.
func TestDownload_PanicBecomesAnError(t *testing.T) {
	log := testkit.CaptureLog(t)
	d := &download{Reader: panickingBody{}, x: &exchange{proxy: &Proxy{}}}
	if _, err := d.WriteTo(io.Discard); err == nil || !strings.Contains(err.Error(), "a mistake") {
		t.Errorf("WriteTo returned %v, want an error with the panic's message", err)
	}
	if log.Count("a mistake") != 1 {
		t.Errorf("want the panic logged once, got:\n%s", log)
	}
}

// failingChunkWriter mimics fasthttp's chunked writer when the client disconnects just before a chunk's final line break. It
// reports zero bytes written, although the client may have received the data.
type failingChunkWriter struct{}

func (failingChunkWriter) Write([]byte) (int, error) { return 0, io.ErrClosedPipe }

func TestDownload_CountsBytesOfAFailedWrite(t *testing.T) {
	const part = "data: the client may have read this\n\n"
	conn, _ := net.Pipe()
	d := &download{to: failingChunkWriter{}, x: &exchange{clientConn: conn}}

	_, err := d.Write([]byte(part))

	if sent := d.x.toClient.bytes; err == nil || sent != int64(len(part)) {
		t.Errorf("a failed write returned the error %v and counted %d bytes, want an error and %d bytes", err, sent, len(part))
	}
}
