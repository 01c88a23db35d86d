package record

import (
	"bufio"
	"fmt"
	"net/http"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// useBufferedRoute covers an upload that is refused because its body wouldn't fit on the disk.
func (r *recording) useBufferedRoute() {
	const size = 1 << 60
	const head = "POST /uploads HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n"

	conn := harness.Connect(r.t, r.g)
	_, err := fmt.Fprintf(conn, head, r.worker(syncer).Credential, size)
	must(r.t, err)

	response, body, err := harness.ReadResponse(bufio.NewReader(conn), false)
	must(r.t, err)
	if response.StatusCode != http.StatusRequestEntityTooLarge {
		r.t.Fatalf("uploading %d bytes: got %d %s, want status 413", size, response.StatusCode, body)
	}
}
