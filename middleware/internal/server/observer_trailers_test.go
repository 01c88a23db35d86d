package server

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"
	"github.com/valyala/fasthttp/fasthttputil"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestObserver_FreesTrailersBeforeTheNextRequest(t *testing.T) {
	read := func(c *fasthttp.RequestCtx) { _, _ = io.Copy(io.Discard, c.RequestBodyStream()) }
	stream := func(c *fasthttp.RequestCtx) { c.SetBodyStream(strings.NewReader("event"), -1) }

	for name, handle := range map[string]fasthttp.RequestHandler{
		"unread body":                    func(*fasthttp.RequestCtx) {},
		"read body":                      read,
		"unread body, streamed response": stream,
		"read body, streamed response": func(c *fasthttp.RequestCtx) {
			read(c)
			stream(c)
		},
		"header restored, as with buffer_body": func(c *fasthttp.RequestCtx) {
			var admitted fasthttp.RequestHeader
			c.Request.Header.CopyTo(&admitted)
			read(c)
			admitted.CopyTo(&c.Request.Header)
			c.Request.SetBodyStream(strings.NewReader(""), 0)
		},
	} {
		for _, method := range []string{http.MethodPost, http.MethodHead} {
			t.Run(name+"/"+method, func(t *testing.T) {
				if got := capacityAfterTrailers(t, method, handle); got != "0" {
					t.Errorf("the next request on the connection: got capacity for %s trailer names, want 0", got)
				}
			})
		}
	}
}

// capacityAfterTrailers sends a request with a repeated trailer to handle. It returns how many trailer names fit in the
// header that fasthttp reuses for the connection's next request.
func capacityAfterTrailers(t *testing.T, method string, handle fasthttp.RequestHandler) string {
	t.Helper()
	app := NewApp(Observer{}, func(c *fasthttp.RequestCtx) error {
		if string(c.Path()) == "/next" {
			c.Response.Header.Set("Capacity", fmt.Sprint(cap(c.Request.Header.PeekTrailerKeys())))
		} else {
			handle(c)
		}
		return nil
	})
	l := fasthttputil.NewInmemoryListener()
	defer testkit.ServeApp(t, app, l)()

	conn, err := l.Dial()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close() //nolint:errcheck // the server has already responded
	responses := bufio.NewReader(conn)

	send := func(method, rest string) *http.Response {
		if _, err := io.WriteString(conn, method+rest); err != nil {
			t.Fatalf("sending %s: %v", method, err)
		}
		response, err := http.ReadResponse(responses, &http.Request{Method: method})
		if err != nil {
			t.Fatalf("reading the response to %s: %v", method, err)
		}
		_ = response.Body.Close() // skips the body
		return response
	}

	send(method, " / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n"+strings.Repeat("a:b\r\n", 2500)+"\r\n")
	return send(http.MethodGet, " /next HTTP/1.1\r\nHost: a\r\n\r\n").Header.Get("Capacity")
}
