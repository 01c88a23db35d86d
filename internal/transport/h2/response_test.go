package h2

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/testkit/h2test"
)

// respond writes a response size bytes at a time, closes the stream and returns what the client received.
func respond(t *testing.T, method, text string, size int) h2test.Response {
	s, c := connect(t)
	id := c.Open(h2test.Head(method, "/"), true)
	stream := <-s.streams
	for part := range slices.Chunk([]byte(text), size) {
		_, _ = stream.Write(part) // a failure shows up at the client
	}
	_ = stream.Close()

	got := c.Await(id)
	delete(got.Header, "Date")
	if c.Sync() {
		t.Errorf("the response %q came with GOAWAY", text)
	}
	return got
}

func TestResponse_Translation(t *testing.T) {
	const (
		ok      = "HTTP/1.1 200 OK\r\n"
		chunked = ok + "Transfer-Encoding: chunked\r\n\r\n"
		six     = "Content-Length: 6\r\n\r\n"
	)
	lengthOfSix := http.Header{"Content-Length": {"6"}}

	for name, c := range map[string]struct {
		method, text string
		want         h2test.Response
	}{
		"no guessed type": {"GET", ok + six + "<html>", h2test.Response{Status: 200, Header: lengthOfSix, Body: "<html>", IsComplete: true}},
		"HEAD":            {"HEAD", ok + six, h2test.Response{Status: 200, Header: lengthOfSix, IsComplete: true}},
		"not modified":    {"GET", "HTTP/1.1 304 \r\n" + six, h2test.Response{Status: 304, Header: lengthOfSix, IsComplete: true}},
		"hop-by-hop headers": {
			"GET", "HTTP/1.1 426 Upgrade\r\nConnection: close\r\nUpgrade: websocket\r\nSet-Cookie: a\r\nSet-Cookie: b\r\nContent-Length: 0\r\n\r\n",
			h2test.Response{Status: 426, Header: http.Header{"Content-Length": {"0"}, "Set-Cookie": {"a", "b"}}, IsComplete: true},
		},
		"trailers": {
			"GET", chunked + "2\r\n\r\n\r\na\r\n0123456789\r\n0\r\nX-Sum: 1\r\n\r\n",
			h2test.Response{Status: 200, Header: http.Header{}, Body: "\r\n0123456789", Trailer: http.Header{"X-Sum": {"1"}}, IsComplete: true},
		},
		"interim responses": {
			"GET", "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n" + ok + six + "abcdef",
			h2test.Response{Interim: []int{103}, Status: 200, Header: lengthOfSix, Body: "abcdef", IsComplete: true},
		},
		"short body":     {"GET", ok + six + "abc", h2test.Response{Status: 200, Header: lengthOfSix, Body: "abc", IsReset: true}},
		"no last chunk":  {"GET", chunked + "1\r\na\r\n", h2test.Response{Status: 200, Header: http.Header{}, Body: "a", IsReset: true}},
		"no response":    {"GET", "", h2test.Response{IsReset: true}},
		"invalid status": {"GET", "HTTP/1.1 2 OK\r\n" + six + "abcdef", h2test.Response{IsReset: true}},
	} {
		for _, size := range []int{1, 1000} {
			if got := respond(t, c.method, c.text, size); !reflect.DeepEqual(got, c.want) {
				t.Errorf("%s, in parts of %d bytes: the client got %+v, want %+v", name, size, got, c.want)
			}
		}
	}
}

// Under the race detector, this fails if x/net is still reading the headers when the next response modifies them.
func TestResponse_ResetDuringAnInterimResponse(t *testing.T) {
	s, c := connect(t)
	for range 100 {
		id := c.Get("/")
		stream := <-s.streams
		go func() {
			c.AwaitPart(id, func(r h2test.Response) bool { return len(r.Interim) > 0 })
			c.Reset(id)
		}()

		for !stream.IsBroken() {
			_, _ = io.WriteString(stream, "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n")
		}
		if _, err := io.WriteString(stream, smallResponse); err == nil {
			t.Fatal("a response could be written after the reset")
		}
	}
}

// FuzzResponse checks that the client gets what the server intended, and that a truncated response never looks complete.
func FuzzResponse(f *testing.F) {
	f.Add(uint16(200), "text", []byte("0\r\n\r\n"), true, uint8(3), uint16(0))
	f.Add(uint16(404), "", []byte("HTTP/1.1 200 OK\r\n\r\n"), false, uint8(200), uint16(1))

	f.Fuzz(func(t *testing.T, status uint16, value string, body []byte, isChunked bool, size uint8, missing uint16) {
		var intended fasthttp.Response
		intended.SetStatusCode(200 + int(status)%800)
		intended.Header.Set("X-Value", value)
		intended.SetBody(body)
		if isChunked {
			intended.SetBodyStream(io.MultiReader(bytes.NewReader(body)), -1)
		}
		text := intended.String()

		reference, err := http.ReadResponse(bufio.NewReader(bytes.NewReader([]byte(text))), nil)
		if err != nil {
			return // not a valid header value
		}
		wantBody, _ := io.ReadAll(reference.Body)

		synctest.Test(t, func(t *testing.T) {
			sent := text[:len(text)-int(missing)%len(text)]
			got := respond(t, http.MethodGet, sent, 1+int(size))
			isSame := got.Status == reference.StatusCode && got.Body == string(wantBody) && got.Header.Get("X-Value") == reference.Header.Get("X-Value")
			if got.IsComplete != (sent == text) || (got.IsComplete && !isSame) {
				t.Errorf("the server wrote %q of %q, and the client got %+v; want the same response, complete only if fully written", sent, text, got)
			}
		})
	})
}
