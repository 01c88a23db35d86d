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

// If the server recovered from the panic, it would give the client's connection away while an upload still reads it.
func TestDownload_PanicIsAnError(t *testing.T) {
	log := testkit.CaptureLog(t)
	d := &download{Reader: panickingBody{}, x: &exchange{proxy: &Proxy{}}}
	if _, err := d.WriteTo(io.Discard); err == nil || !strings.Contains(err.Error(), "a mistake") {
		t.Errorf("got %v", err)
	}
	if log.Count("a mistake") != 1 {
		t.Errorf("the log has %s", log)
	}
}

// cutChunks fails as the server's chunked writer does when a client leaves just before the line break that ends a chunk.
type cutChunks struct{}

func (cutChunks) Write([]byte) (int, error) { return 0, io.ErrClosedPipe }

func TestDownload_CountsThePartWhoseWriteFailed(t *testing.T) {
	const part = "data: the client may have read this\n\n"
	conn, _ := net.Pipe()
	d := &download{to: cutChunks{}, x: &exchange{clientConn: conn}}

	_, err := d.Write([]byte(part))

	if sent := d.x.toClient.bytes; err == nil || sent != int64(len(part)) {
		t.Errorf("a failed write returned the error %v and counted %d bytes, want an error and %d bytes", err, sent, len(part))
	}
}
