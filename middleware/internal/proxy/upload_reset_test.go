package proxy_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
)

// startUploadReader starts an API that responds only to a complete upload. It signals on halfway after reading half
// of the body. When the connection ends, it sends the read error on ended.
func startUploadReader(t *testing.T) (url string, halfway <-chan struct{}, ended <-chan error) {
	t.Helper()
	arrived, result := make(chan struct{}, 1), make(chan error, 1)
	return startRawUpstream(t, func(conn net.Conn) {
		r := bufio.NewReader(conn)
		readHead(r)
		_, _ = io.CopyN(io.Discard, r, halfUpload)
		arrived <- struct{}{}

		_, err := io.CopyN(io.Discard, r, halfUpload)
		if err == nil {
			_, _ = io.WriteString(conn, "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")
			_, err = r.ReadByte()
		}
		result <- err
	}), arrived, result
}

// Under gunicorn, Django and Flask mistake an orderly close for the end of the body, regardless of Content-Length.
func TestUpload_ResetsTheUpstreamConnectionUnlessComplete(t *testing.T) {
	t.Parallel()
	half := strings.Repeat("x", halfUpload)

	for name, c := range map[string]struct {
		then func(*gateway, *client) // nil if the client freezes
		want error
	}{
		"the client disconnects": {func(_ *gateway, c *client) { _ = c.Close() }, syscall.ECONNRESET},
		"the client freezes":     {nil, syscall.ECONNRESET},
		"the gateway stops":      {func(g *gateway, _ *client) { g.proxy.Cancel() }, syscall.ECONNRESET},
		"the client finishes":    {func(_ *gateway, c *client) { c.write(half) }, io.EOF},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			upstream, halfway, ended := startUploadReader(t)
			g := startGateway(t, upstream).streamingBodies()
			g.proxy.SetLastPartTimeout(testTimeout)
			if c.then == nil {
				g.proxy.SetBodyIdleTimeout(shortTimeout)
			}

			client := g.connect()
			client.write(requestText("PUT /", fmt.Sprint("Content-Length: ", 2*halfUpload)) + half)
			receive(t, halfway, "the first half of the body")
			if c.then != nil {
				c.then(g, client)
			}

			if err := receive(t, ended, "the end of the connection"); !errors.Is(err, c.want) {
				t.Errorf("the API's last read returned %v, want %v", err, c.want)
			}
		})
	}
}
