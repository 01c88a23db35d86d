package record

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/quota/limitdef"
	"github.com/project-locks/gateway/internal/testkit"
)

// useBufferedRoute covers a body that is too large to buffer, and an upload refused because the buffers are full.
func (r *recording) useBufferedRoute() {
	c := r.worker(syncer)
	const size = limitdef.MaxBufferedBody + 1
	conn := r.beginUpload(c, size)
	_, err := conn.Write(make([]byte, 16<<10)) // the gateway reads the start of a body before it checks the request
	must(r.t, err)

	response, body, err := harness.ReadResponse(bufio.NewReader(conn), false)
	must(r.t, err)
	if response.StatusCode != http.StatusRequestEntityTooLarge {
		r.t.Fatalf("uploading %d bytes: got %d %s, want status 413", size, response.StatusCode, body)
	}

	r.fillBuffers(c)
}

// fillBuffers withholds the last byte of several uploads until the gateway refuses one, then finishes the others.
// It ignores connection errors, because the gateway closes the refused upload's connection.
func (r *recording) fillBuffers(c *harness.Client) {
	body := make([]byte, 30<<20)
	uploads := make([]net.Conn, 9) // only eight fit in 256 MiB
	for i := range uploads {
		uploads[i] = r.beginUpload(c, len(body))
		_, _ = uploads[i].Write(body[1:])
	}

	testkit.Eventually(r.t, "the gateway refuses an upload because its buffers are full", func() bool {
		return strings.Contains(r.g.Stdout.String(), "too_many_uploads")
	})

	for _, conn := range uploads {
		_, _ = conn.Write(body[:1])
		_, _, _ = harness.ReadResponse(bufio.NewReader(conn), false)
	}
}

// beginUpload sends the headers of a request whose body has size bytes.
func (r *recording) beginUpload(c *harness.Client, size int) net.Conn {
	conn := harness.Connect(r.t, r.g)
	_, err := fmt.Fprintf(conn, "POST /uploads HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n", c.Credential, size)
	must(r.t, err)
	return conn
}
