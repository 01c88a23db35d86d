package proxy_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

func TestResponse_KeepsClientConnectionAlive(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a failure would show up in the response
		switch r.URL.Path {
		case "/204":
			w.WriteHeader(http.StatusNoContent)
		case "/304":
			w.Header().Set("Etag", "x")
			w.WriteHeader(http.StatusNotModified)
		case "/418":
			w.WriteHeader(http.StatusTeapot)
		case "/chunked":
			flush(w)
		}
		_, _ = io.WriteString(w, r.Method+r.URL.Path+" "+string(body)) //nolint:gosec // no browser reads this
	})
	large := strings.Repeat("l", 100_000)
	requests := []struct {
		method, path, body string
		status             int
		want               string
	}{
		{method: "GET", path: "/a", status: 200, want: "GET/a "},
		{method: "HEAD", path: "/a", status: 200},
		{method: "POST", path: "/b", body: "abc", status: 200, want: "POST/b abc"},
		{method: "GET", path: "/204", status: 204},
		{method: "GET", path: "/304", status: 304},
		{method: "PUT", path: "/chunked", body: large, status: 200, want: "PUT/chunked " + large},
		{method: "GET", path: "/418", status: 418, want: "GET/418 "},
		{method: "HEAD", path: "/chunked", status: 200},
		{method: "GET", path: "/z", status: 200, want: "GET/z "},
	}
	texts := make([]string, len(requests))
	for i, r := range requests {
		texts[i] = fmt.Sprintf("%s %s HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s", r.method, r.path, len(r.body), r.body)
	}
	for _, pipelined := range []bool{false, true} {
		t.Run(fmt.Sprintf("pipelined %t", pipelined), func(t *testing.T) {
			g := startGateway(t, upstream)
			g.proxy.SetLastPartTimeout(testTimeout)
			client := g.connect()
			if pipelined {
				go io.WriteString(client, strings.Join(texts, "")) //nolint:errcheck // a failure would show up as a missing response
			}
			for i, r := range requests {
				if !pipelined {
					client.write(texts[i])
				}
				response := client.read(r.method)
				if response.StatusCode != r.status || response.body != r.want || response.err != nil || response.Close {
					t.Fatalf("%s %s: got status %d, body %.100q and error %v; want %d, %.100q and an open connection",
						r.method, r.path, response.StatusCode, response.body, response.err, r.status, r.want)
				}
				if r.path == "/304" && response.Header.Get("Etag") != "x" {
					t.Errorf("304 response: got headers %v, want Etag: x", response.Header)
				}
				if r.method == http.MethodHead && r.path == "/a" && response.ContentLength != int64(len("HEAD/a ")) {
					t.Errorf("HEAD /a: got Content-Length %d, want %d", response.ContentLength, len("HEAD/a "))
				}
			}
		})
	}
}

func TestResponse_IsNotChunkedForHTTP10Client(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, "part one, ")
		if r.URL.Path == "/chunked" {
			flush(w)
		}
		_, _ = io.WriteString(w, "part two")
	})
	g := startGateway(t, upstream)
	for _, path := range []string{"/", "/chunked"} {
		for _, header := range []string{"", "Connection: keep-alive\r\n"} {
			response := g.do("GET " + path + " HTTP/1.0\r\n" + header + "\r\n")
			if response.body != "part one, part two" || response.err != nil || len(response.TransferEncoding) > 0 || len(response.Header.Values(protocol.HeaderRequestID)) != 1 {
				t.Errorf("GET %s with %q: got body %q, error %v and headers %v, want the whole body unchunked and one request ID", path, header, response.body, response.err, response.Header)
			}
		}
	}
}

func TestResponse_ForwardsTrailers(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Trailer", "X-Sum, X-Absent, Content-Type, "+protocol.HeaderRequestID)
		_, _ = io.WriteString(w, "body")
		flush(w)
		w.Header().Set("X-Sum", "42")
		w.Header().Set(http.TrailerPrefix+"X-Unannounced", "yes")
	})
	response := startGateway(t, upstream).get("/")
	if response.body != "body" || response.err != nil || response.Trailer.Get("X-Sum") != "42" {
		t.Errorf("got body %q, error %v and trailers %v, want the whole body and X-Sum: 42", response.body, response.err, response.Trailer)
	}
	if response.Trailer.Get("X-Unannounced") != "yes" {
		t.Errorf("an unannounced trailer was lost: %v", response.Trailer)
	}
	if response.Header.Get("X-Sum") != "" || len(response.Header.Values(protocol.HeaderRequestID)) != 1 {
		t.Errorf("got headers %v, want one request ID and no X-Sum", response.Header)
	}
}

func TestResponse_ForwardsEarlyHints(t *testing.T) {
	t.Parallel()
	respond := make(chan struct{})
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		r := bufio.NewReader(conn)
		for strings.HasPrefix(readHead(r), "GET /first ") {
			_, _ = io.WriteString(conn, emptyResponse)
		}
		_, _ = io.WriteString(conn, "HTTP/1.1 103 Early Hints\r\nLink: </a.css>\r\nConnection: X-Hop\r\nX-Hop: a\r\n\r\n")
		<-respond
		_, _ = io.WriteString(conn, emptyResponse)
	}))
	client := g.connect()
	client.write("GET /first HTTP/1.1\r\nHost: x\r\n\r\nGET / HTTP/1.1\r\nHost: x\r\n\r\n")
	if first := client.read(http.MethodGet); first.StatusCode != http.StatusOK {
		t.Errorf("first response: got status %d, want 200", first.StatusCode)
	}
	if got, want := readHead(client.r), "HTTP/1.1 103 Early Hints\r\nLink: </a.css>\r\n\r\n"; got != want {
		t.Errorf("early hints: got %q, want %q", got, want)
	}
	close(respond)
	if last := client.read(http.MethodGet); last.StatusCode != http.StatusOK {
		t.Errorf("last response: got status %d, want 200", last.StatusCode)
	}
	if old := g.do("GET / HTTP/1.0\r\n\r\n"); old.StatusCode != http.StatusOK {
		t.Errorf("HTTP/1.0 request: got status %d, want 200 without early hints", old.StatusCode)
	}
}

func TestResponse_426KeepsUpgradeHeaders(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "Upgrade")
		w.Header().Set("Upgrade", "TLS/1.2, HTTP/1.1")
		w.WriteHeader(http.StatusUpgradeRequired)
	})
	response := startGateway(t, upstream).get("/")
	if response.StatusCode != http.StatusUpgradeRequired || response.Header.Get("Upgrade") != "TLS/1.2, HTTP/1.1" || response.Header.Get("Connection") != "Upgrade" {
		t.Errorf("got status %d and headers %v, want 426 with the upstream's Upgrade and Connection headers", response.StatusCode, response.Header)
	}
}

// The server could batch a response with the next one, but the client may need the first response before it can finish
// sending the next request.
func TestResponse_DoesNotWaitForTheNextRequest(t *testing.T) {
	t.Parallel()
	client := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) { _, _ = io.Copy(w, r.Body) })).connect()
	client.write("GET / HTTP/1.1\r\nHost: x\r\n\r\nPOST / HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\n")
	if first := client.read(http.MethodGet); first.StatusCode != http.StatusOK {
		t.Errorf("first request: got status %d, want 200", first.StatusCode)
	}
	client.write("abc")
	if second := client.read(http.MethodPost); second.body != "abc" {
		t.Errorf("second request: got status %d and body %q, want abc", second.StatusCode, second.body)
	}
}

// The error that the client gets depends only on what the upstream does or doesn't send.
func TestResponse_UpstreamErrorsBecome502(t *testing.T) {
	t.Parallel()
	const (
		unsent    = "was not sent"
		processed = "may have processed"
		invalid   = "invalid HTTP response"
	)
	sends := func(text string) string {
		return startRawUpstream(t, func(conn net.Conn) {
			readHead(bufio.NewReader(conn))
			_, _ = io.WriteString(conn, text)
		})
	}
	for name, c := range map[string]struct{ upstream, want string }{
		"connection refused":       {"http://127.0.0.1:1", unsent},
		"closed before a response": {sends(""), processed},
		"not HTTP":                 {sends("SSH-2.0-OpenSSH\r\n"), processed},
		"header without a colon":   {sends("HTTP/1.1 200 OK\r\nno colon\r\n\r\n"), processed},
		"incomplete headers":       {sends("HTTP/1.1 200 OK\r\nContent-Le"), processed},
		"endless headers":          {sends("HTTP/1.1 200 OK\r\n" + strings.Repeat("X: "+strings.Repeat("x", 1000)+"\r\n", 1100) + "\r\n"), processed},
		"missing body":             {sends("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n"), processed},
		"unrequested upgrade":      {sends("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"), "did not request"},
		"status 099":               {sends("HTTP/1.1 099 X\r\nContent-Length: 3\r\n\r\nabc"), invalid},
		"status 000":               {sends("HTTP/1.1 000 X\r\nContent-Length: 3\r\n\r\nabc"), invalid},
		"status +20":               {sends("HTTP/1.1 +20 X\r\nContent-Length: 3\r\n\r\nabc"), "The upstream"},
		"space after a name":       {sends("HTTP/1.1 200 OK\r\nContent-Length: 3\r\nTransfer-Encoding : chunked\r\n\r\nabc"), invalid},
		"chunks in HTTP/1.0":       {sends("HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n"), invalid},
		"no colon":                 {sends("HTTP/1.1 200 OK\r\nContent-Length: 3\r\nX\r\n\r\nabc"), invalid},
		"space in a name":          {sends("HTTP/1.1 200 OK\r\nContent-Length: 3\r\nX A: chunked\r\n\r\nabc"), invalid},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			response := startGateway(t, c.upstream).get("/secret-path?q=secret-query", "X-Secret: secret-header")
			if response.StatusCode != http.StatusBadGateway || response.errorResponse().Code != protocol.CodeUpstream || !strings.Contains(response.errorResponse().Text, c.want) {
				t.Errorf("got status %d and body %s, want 502 with %q", response.StatusCode, response.body, c.want)
			}
			if strings.Contains(response.body, "secret") || response.Header.Get("Content-Type") != "application/json" || len(response.Header.Values(protocol.HeaderRequestID)) != 1 {
				t.Errorf("got body %s and headers %v, want JSON with one request ID and no secrets", response.body, response.Header)
			}
		})
	}
}

func TestResponse_TruncatedBodyNeverLooksComplete(t *testing.T) {
	t.Parallel()
	half := strings.Repeat("x", 50_000)
	for name, text := range map[string]string{
		"large":                 "Content-Length: 100000\r\n\r\n" + half,
		"small":                 "Content-Length: 100\r\n\r\nabc",
		"within a chunk":        "Transfer-Encoding: chunked\r\n\r\nfffff\r\n" + half,
		"between chunks":        "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n",
		"before the last CR LF": "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n",
		"before the first byte": "Transfer-Encoding: chunked\r\n\r\n",
	} {
		for _, request := range []string{
			"GET / HTTP/1.1\r\nHost: x\r\n\r\n", "GET / HTTP/1.0\r\n\r\n", "POST / HTTP/1.0\r\nContent-Length: 4\r\n\r\nbody",
		} {
			t.Run(name+", "+request[:len("GET / HTTP/1.1")], func(t *testing.T) {
				g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
					readHead(bufio.NewReader(conn))
					_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\n"+text)
				}))
				response := g.do(request)
				if response.err == nil && response.StatusCode == http.StatusOK {
					t.Errorf("a response truncated after %d bytes looks complete; headers: %v", len(response.body), response.Header)
				}
			})
		}
	}
}

// The operating system reports a reset only once. Even if the upload is the side that sees it, the download must not
// treat the response body as complete.
func TestResponse_ResetDuringUploadNeverLooksComplete(t *testing.T) {
	t.Parallel()
	const moment = 100 * time.Millisecond // too short a delay only weakens the test
	reset := make(chan struct{})
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		readHead(bufio.NewReader(conn))
		_ = conn.SetWriteDeadline(time.Now().Add(moment)) // can't fail on an open connection
		_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\n\r\n"+strings.Repeat("x", 64<<20))
		clientconn.Reset(conn)
		_ = conn.Close()
		close(reset)
	})).streamingBodies()
	c := g.connect()
	c.write("PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\nthe ")
	receive(t, reset, "the reset")
	c.write("body")
	time.Sleep(moment)
	if response := c.read("PUT"); response.err == nil && response.StatusCode == http.StatusOK {
		t.Errorf("a response reset after %d bytes looks complete; headers: %v", len(response.body), response.Header)
	}
}

// The headers fill the read buffer, and the body arrives a moment later.
func TestResponse_BodyArrivesAfterHeadersFillTheBuffer(t *testing.T) {
	t.Parallel()
	for _, size := range []int{16<<10 - 1, 16 << 10, 64 << 10} {
		head := "HTTP/1.1 200 OK\r\nContent-Length: 3\r\nX-Fill: "
		head += strings.Repeat("x", size-len(head)-len("\r\n\r\n")) + "\r\n\r\n"
		g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
			readHead(bufio.NewReader(conn))
			_, _ = io.WriteString(conn, head)
			time.Sleep(50 * time.Millisecond) // too short a delay only weakens the test
			_, _ = io.WriteString(conn, "abc")
		}))
		if response := g.get("/"); response.StatusCode != http.StatusOK || response.body != "abc" {
			t.Errorf("%d-byte head: got status %d, body %.200q and error %v, want 200 and abc", size, response.StatusCode, response.body, response.err)
		}
	}
}
