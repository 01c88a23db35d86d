package h2

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/testkit/h2test"
)

// translate sends a request whose body is split into parts, and returns what the server reads. Call it in a synctest bubble.
func translate(t *testing.T, fields []string, parts ...string) (text string, isRefusedByXNet bool, err error) {
	s, c := connect(t)
	id := c.Open(fields, len(parts) == 0)
	synctest.Wait()
	if len(s.streams) == 0 {
		return "", true, nil
	}

	var read []byte
	go func() { read, err = io.ReadAll(<-s.streams) }()
	for i, part := range parts {
		c.Send(id, part, i == len(parts)-1)
		synctest.Wait()
	}
	synctest.Wait()
	return string(read), false, err
}

func post(headers ...string) []string { return h2test.Head(http.MethodPost, "/", headers...) }

func TestRequest_Translation(t *testing.T) {
	const line = "POST / HTTP/1.1\r\nHost: api.example\r\n"
	for name, c := range map[string]struct {
		fields, parts []string
		want          string
	}{
		"no body":            {h2test.Head("PURGE", "//a/../%2f?b=%zz"), nil, "PURGE //a/../%2f?b=%zz HTTP/1.1\r\nHost: api.example\r\n\r\n"},
		"known length":       {post("content-length", "3"), []string{"a", "bc"}, line + "Content-Length: 3\r\n\r\nabc"},
		"empty body":         {post("content-length", "0"), []string{""}, line + "Content-Length: 0\r\n\r\n"},
		"unknown length":     {post(), []string{"a", "bc"}, line + "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n2\r\nbc\r\n0\r\n\r\n"},
		"split cookies":      {post("cookie", "a=1", "cookie", "b=2"), nil, line + "Cookie: a=1; b=2\r\n\r\n"},
		"repeated header":    {post("x-a", "1", "x-a", "2"), nil, line + "X-A: 1\r\nX-A: 2\r\n\r\n"},
		"the same Host":      {post("host", "api.example"), nil, line + "\r\n"},
		"100-continue":       {post("content-length", "1", "expect", "100-continue"), []string{"a"}, line + "Content-Length: 1\r\nExpect: 100-continue\r\n\r\na"},
		"space in method":    {h2test.Head("GET /locks", "/"), nil, malformedHead},
		"space in path":      {h2test.Head("GET", "/a HTTP/1.1"), nil, malformedHead},
		"another Host":       {post("host", "other.example"), nil, malformedHead},
		"two lengths":        {post("content-length", "0", "content-length", "5"), nil, malformedHead},
		"invalid length":     {post("content-length", "+0"), nil, malformedHead},
		"length but no body": {post("content-length", "5"), nil, malformedHead},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				got, isRefused, err := translate(t, c.fields, c.parts...)
				if isRefused && c.want == malformedHead {
					return // depending on the Go version, x/net refuses some of these itself
				}
				if got != c.want || isRefused || err != nil {
					t.Errorf("the server read %q (error: %v, refused by x/net: %t), want %q", got, err, isRefused, c.want)
				}
			})
		})
	}
}

// The translation to HTTP/1.1 is safe only because x/net refuses these requests.
func TestRequest_XNetRefusesWhatWouldChangeTheFraming(t *testing.T) {
	for name, fields := range map[string][]string{
		"Transfer-Encoding":     post("transfer-encoding", "chunked"),
		"Connection":            post("connection", "close"),
		"Upgrade":               post("upgrade", "websocket"),
		"line break in a value": post("x-a", "1\r\nX-B: 2"),
		"colon in a name":       post("x-a: 1", "2"),
		"line break in a path":  h2test.Head("GET", "/\r\n"),
		"path with a host":      h2test.Head("GET", "http://other.example/"),
		"extended CONNECT":      h2test.Head("CONNECT", "/", ":protocol", "websocket"),
	} {
		synctest.Test(t, func(t *testing.T) {
			if got, isRefused, _ := translate(t, fields); !isRefused {
				t.Errorf("%s: the server read %q, want x/net to refuse the request", name, got)
			}
		})
	}
}

func TestRequest_BodyWithAWrongLengthNeverLooksComplete(t *testing.T) {
	for length, parts := range map[string][]string{"3": {"ab"}, "2": {"ab", "c"}, "0": {"a"}} {
		synctest.Test(t, func(t *testing.T) {
			got, _, err := translate(t, post("content-length", length), parts...)
			if _, isComplete := parse(got); isComplete || err == nil {
				t.Errorf("for the length %s and the parts %q, the server read %q (error: %v), want an incomplete request and an error", length, parts, got, err)
			}
		})
	}
}

func TestRequest_TrailersAreDropped(t *testing.T) {
	s, c := connect(t)
	id := c.Post("/", -1, "trailer", "x-late")
	c.SendFields(id, []string{"x-late", "1"}, true)

	got, err := io.ReadAll(<-s.streams)
	if strings.Contains(strings.ToLower(string(got)), "x-late") || !strings.HasSuffix(string(got), "\r\n0\r\n\r\n") || err != nil {
		t.Errorf("the server read %q (error: %v), want a complete request without the trailer", got, err)
	}
}

func TestRequest_WithTooManyTrailersIsReset(t *testing.T) {
	var names []string
	for i := range maxTrailers + 1 {
		names = append(names, "x-"+strconv.Itoa(i))
	}

	s, c := connect(t)
	if got := c.Await(c.Post("/", -1, "trailer", strings.Join(names, ","))); !got.IsReset || len(s.streams) > 0 {
		t.Errorf("the client got %+v, and the server %d streams; want a reset, and none", got, len(s.streams))
	}
}

func TestRequest_BodyIsFreedOnce(t *testing.T) {
	for name, free := range map[string]func(*Stream){
		"read":       func(s *Stream) { _, _ = io.Copy(io.Discard, s) },
		"dropped":    (*Stream).DropBody,
		"read ahead": func(s *Stream) { s.ReadAhead(10) },
		"closed":     func(s *Stream) { _ = s.Close() },
	} {
		s, c := connect(t)
		c.Send(c.Post("/", -1), "body", true)
		stream := <-s.streams
		freed := 0
		stream.WhenBodyIsFreed(func() { freed++ })

		free(stream)
		before := freed
		_ = stream.Close()
		if before != 1 || freed != 1 {
			t.Errorf("the body was %s: it was freed %d times, and %d times after Close; want once", name, before, freed)
		}
	}
}

func TestReadAhead_KeepsABodyUpToOneByteOverTheLimit(t *testing.T) {
	for body, want := range map[string]string{"abcd": "\r\n4\r\nabcd\r\n0\r\n\r\n", "abcdefgh": "\r\n5\r\nabcde\r\n"} {
		s, c := connect(t)
		c.Send(c.Post("/", -1), body, true)
		stream := <-s.streams

		stream.ReadAhead(4)
		if got, _ := io.ReadAll(stream); !strings.HasSuffix(string(got), want) {
			t.Errorf("for the body %q, the server read %q, want the end %q", body, got, want)
		}
	}
}

// parsed is a request as the server parsed it.
type parsed struct {
	header fasthttp.RequestHeader
	body   string
	rest   int // bytes after the request
}

// parse reads a request as the gateway's server does and reports whether it's complete.
func parse(text string) (p *parsed, isComplete bool) {
	source := strings.NewReader(text)
	reader := bufio.NewReaderSize(source, 64<<10)
	var request fasthttp.Request
	if request.Header.Read(reader) != nil || request.ContinueReadBody(reader, 1<<20, false) != nil {
		return nil, false
	}

	p = &parsed{body: string(request.Body()), rest: reader.Buffered() + source.Len()}
	request.Header.CopyTo(&p.header)
	return p, true
}

// FuzzRequest checks that the server either refuses a request or reads exactly what the client sent.
func FuzzRequest(f *testing.F) {
	f.Add("POST", "/a?b", "api.example", "x-a", "1", "content-length", "4", "body", uint8(2))
	f.Add("POST", "/", "api.example", "content-length", "1", "x-a", "", "0\r\n\r\nGET / HTTP/1.1\r\n\r\n", uint8(1))
	f.Add("GET /x", "/ HTTP/1.1", "", "host", "a", "transfer-encoding", "chunked", "", uint8(0))
	f.Add("PUT", "//a", "a:1", "expect", "100-continue", "cookie", " a=1 ", "GET / HTTP/1.1\r\n\r\n", uint8(3))

	f.Fuzz(func(t *testing.T, method, path, authority, name1, value1, name2, value2, body string, split uint8) {
		fields := []string{":method", method, ":scheme", "https", ":authority", authority, ":path", path, name1, value1, name2, value2}
		body = body[:min(len(body), 1000)]
		var parts []string
		if split > 0 {
			at := min(int(split), len(body))
			parts = []string{body[:at], body[at:]}
		}

		synctest.Test(t, func(t *testing.T) {
			text, _, _ := translate(t, fields, parts...)
			got, isComplete := parse(text)
			if !isComplete || method == http.MethodConnect { // CONNECT has no path, and the gateway refuses it
				return
			}

			isSameLine := string(got.header.Method()) == method && string(got.header.RequestURI()) == path
			isSameHost := authority == "" || string(got.header.Host()) == authority
			if !isSameLine || !isSameHost || got.body != strings.Join(parts, "") || got.rest > 0 {
				t.Fatalf("the fields %q with the body %q became %q, want an equivalent request", fields, parts, text)
			}
			wantOnlySentHeaders(t, got, fields[8:])
		})
	})
}

func wantOnlySentHeaders(t *testing.T, got *parsed, sent []string) {
	allowed := []string{"host: " + string(got.header.Host()), "transfer-encoding: chunked", "expect: 100-continue"}
	allowed = append(allowed, "content-length: "+strconv.Itoa(len(got.body)), "cookie: "+sent[1]+"; "+sent[3])
	allowed = append(allowed, sent[0]+": "+sent[1], sent[2]+": "+sent[3])

	for line := range bytes.Lines(got.header.RawHeaders()) {
		name, value, _ := strings.Cut(strings.TrimSuffix(string(line), "\r\n"), ": ")
		isHost := name == "Host" && strings.TrimSpace(value) == string(got.header.Host())
		if name != "" && !isHost && !slices.Contains(allowed, strings.ToLower(name)+": "+value) {
			t.Errorf("the headers %q became the line %q, which the client didn't send", sent, line)
		}
	}
}
