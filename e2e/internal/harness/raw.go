package harness

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"
)

// Connect opens a connection to the public listener and closes it when the test ends.
func Connect(t testing.TB, g *Gateway) net.Conn {
	t.Helper()
	conn, err := Dial(t, g)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// Dial is like Connect, but returns an error instead of failing the test. That makes it safe to call from any
// goroutine. The caller must close the connection.
func Dial(t testing.TB, g *Gateway) (net.Conn, error) {
	_, address, _ := strings.Cut(g.URL, "://")
	conn, err := (&net.Dialer{Timeout: MaxWait}).DialContext(t.Context(), "tcp", address)
	if err != nil {
		return nil, err
	}
	return conn, conn.SetDeadline(time.Now().Add(MaxWait))
}

// HangUp closes conn so that the gateway notices immediately. Close alone isn't enough: if another test is starting a
// program, the forked child holds a copy of the socket and keeps it open.
func HangUp(conn net.Conn) {
	_ = conn.(*net.TCPConn).CloseWrite() //nolint:errcheck // a TCP connection, which the gateway may have closed already
	_ = conn.Close()
}

// ChunkedHeader is the header line of a chunked request.
const ChunkedHeader = "Transfer-Encoding: chunked\r\n"

// LengthHeader returns the Content-Length line for a body.
func LengthHeader(body string) string { return fmt.Sprintf("Content-Length: %d\r\n", len(body)) }

// ReadResponse reads one response with its body.
func ReadResponse(in *bufio.Reader, head bool) (*http.Response, []byte, error) {
	request := &http.Request{Method: http.MethodGet}
	if head {
		request.Method = http.MethodHead
	}
	r, err := http.ReadResponse(in, request)
	if err != nil {
		return nil, nil, err
	}
	defer r.Body.Close() //nolint:errcheck // read to its end
	body, err := io.ReadAll(r.Body)
	return r, body, err
}
