package proxy_test

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
)

const (
	acceptGzip = "Accept-Encoding: gzip"
	jsonType   = "Content-Type: application/json\r\n"
)

// startCompressing starts a gateway with compression on. Its upstream sends response and then closes the connection.
func startCompressing(t *testing.T, response string) *gateway {
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		readHead(bufio.NewReader(conn))
		_, _ = io.WriteString(conn, response)
	}))
	g.setPolicy("{compress: true, routes: {/: {auth: off}}}") // the route adds nothing to Vary
	return g
}

func sized(status int, headers, body string) string {
	return fmt.Sprintf("HTTP/1.1 %d X\r\n%sContent-Length: %d\r\n\r\n%s", status, headers, len(body), body)
}

// decoded returns the response body, decompressed if it is gzipped.
func (r response) decoded() (string, error) {
	if r.Header.Get("Content-Encoding") != "gzip" {
		return r.body, r.err
	}

	unpacked, err := gzip.NewReader(strings.NewReader(r.body))
	if err != nil {
		return "", err
	}
	body, err := io.ReadAll(unpacked)
	return string(body), cmp.Or(r.err, err)
}

func TestCompress_DependsOnTheResponse(t *testing.T) {
	t.Parallel()
	page := strings.Repeat("x", 1024)
	large := strings.Repeat(page, 300)
	chunked := func(headers string) string {
		return "HTTP/1.1 200 OK\r\n" + headers + "Transfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n"
	}

	for name, c := range map[string]struct {
		response, body string
		isCompressed   bool
	}{
		"JSON of 1 KiB":         {sized(200, jsonType, page), page, true},
		"a large error":         {sized(500, "Content-Type: Application/Problem+JSON; charset=utf-8\r\n", large), large, true},
		"chunks":                {chunked("Content-Type: text/csv\r\n"), "x", true},
		"ended by a close":      {"HTTP/1.1 200 OK\r\nContent-Type: application/xml\r\n\r\nx", "x", true},
		"empty, with no length": {"HTTP/1.1 200 OK\r\n" + jsonType + "\r\n", "", true},
		"a weak ETag":           {sized(200, jsonType+"ETag: W/\"1\"\r\n", page), page, true},

		"just under 1 KiB": {sized(200, jsonType, page[1:]), page[1:], false},
		"an image":         {sized(200, "Content-Type: image/png\r\n", page), page, false},
		"no type":          {sized(200, "", page), page, false},
		"an event stream":  {chunked("Content-Type: text/event-stream\r\n"), "x", false},
		"a range":          {sized(206, jsonType, page), page, false},
		"an encoded body":  {sized(200, jsonType+"Content-Encoding: br\r\n", page), page, false},
		"a digest":         {sized(200, jsonType+"Content-Digest: sha-256=:x:\r\n", page), page, false},
		"a digest trailer": {chunked(jsonType + "Trailer: X-Rows, Repr-Digest\r\n"), "x", false},
		"no-transform":     {sized(200, jsonType+"Cache-Control: public, No-Transform\r\n", page), page, false},
		"a strong ETag":    {sized(200, jsonType+"ETag: \"1\"\r\n", page), page, false},
	} {
		got := startCompressing(t, c.response).get("/", acceptGzip)
		if body, err := got.decoded(); err != nil || body != c.body {
			t.Errorf("%s: got a body of %d bytes, %v; want the API's %d", name, len(body), err, len(c.body))
		}

		isCompressed := got.Header.Get("Content-Encoding") == "gzip"
		varies := got.Header.Get("Vary") == "Accept-Encoding"
		if isCompressed != c.isCompressed || varies != c.isCompressed {
			t.Errorf("%s: got the headers %v; want gzip and Vary: %t", name, got.Header, c.isCompressed)
		}
	}
}

func TestCompress_DependsOnTheRequestAndAlwaysSetsVary(t *testing.T) {
	t.Parallel()
	g := startCompressing(t, sized(200, jsonType+"Vary: Origin\r\nAccept-Ranges: bytes\r\n", strings.Repeat("x", 1024)))
	accepting := func(codings string) string { return requestText("GET /", "Accept-Encoding: "+codings) }

	for request, isCompressed := range map[string]bool{
		accepting("br, GZip;q=0.1"):              true,
		accepting("*"):                           true,
		accepting("br\r\nAccept-Encoding: gzip"): true,

		requestText("GET /"):              false,
		accepting("identity, br"):         false,
		accepting("*, gzip; q=0.000"):     false,
		accepting("gzip;q=x"):             false,
		requestText("HEAD /", acceptGzip): false,

		"GET / HTTP/1.0\r\n" + acceptGzip + "\r\n\r\n": false,
	} {
		want := " bytes Origin, Accept-Encoding"
		if isCompressed {
			want = "gzip none Origin, Accept-Encoding"
		}

		h := g.do(request).Header
		if got := h.Get("Content-Encoding") + " " + h.Get("Accept-Ranges") + " " + h.Get("Vary"); got != want {
			t.Errorf("%q: Content-Encoding, Accept-Ranges and Vary are %q, want %q", request, got, want)
		}
	}
}

func TestCompress_NotModifiedKeepsItsVary(t *testing.T) {
	t.Parallel()
	g := startCompressing(t, "HTTP/1.1 304 Not Modified\r\nVary: Origin\r\n\r\n")
	if got := g.get("/", acceptGzip).Header; got.Get("Vary") != "Origin, Accept-Encoding" || got.Get("Content-Encoding") != "" {
		t.Errorf("304 response: got headers %v, want Accept-Encoding in Vary and no Content-Encoding", got)
	}
}

func TestCompress_ObeysNoTransformWhenPolicySetsCacheControl(t *testing.T) {
	t.Parallel()
	for fromAPI, fixed := range map[string]string{"no-transform": "max-age=60", "max-age=60": "no-transform"} {
		g := startCompressing(t, sized(200, jsonType+"Cache-Control: "+fromAPI+"\r\n", strings.Repeat("x", 1024)))
		g.setPolicy("compress: true\nresponse_headers: {Cache-Control: %s}", fixed)
		if got := g.get("/", acceptGzip).Header.Get("Content-Encoding"); got != "" {
			t.Errorf("with %s from the API and a fixed %s, the body has the encoding %s; want none", fromAPI, fixed, got)
		}
	}
}

func TestCompress_FlushesEachPartImmediately(t *testing.T) {
	t.Parallel()
	const part = "{\"token\": 1}\n"
	for _, length := range []string{"", "100000"} {
		g := startGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/x-ndjson")
			if length != "" {
				w.Header().Set("Content-Length", length)
			}
			_, _ = io.WriteString(w, part)
			flush(w)
			hang(w, r)
		}))
		g.setPolicy("compress: true")

		client := g.connect()
		client.write(requestText("GET /", acceptGzip))
		head, err := http.ReadResponse(client.r, nil)
		if err != nil {
			t.Fatal(err)
		}
		unpacked, err := gzip.NewReader(head.Body)
		if err != nil {
			t.Fatalf("with Content-Length %q, the body isn't gzip: %v", length, err)
		}

		if got, err := bufio.NewReader(unpacked).ReadString('\n'); got != part {
			t.Errorf("with Content-Length %q: got %q and error %v while the API pauses, want %q", length, got, err, part)
		}
	}
}

func TestCompress_TruncatedBodyDoesNotLookComplete(t *testing.T) {
	t.Parallel()
	for _, framing := range []string{"Content-Length: 2000\r\n\r\nabc", "Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n"} {
		got := startCompressing(t, "HTTP/1.1 200 OK\r\n"+jsonType+framing).get("/", acceptGzip)
		if got.err == nil {
			t.Errorf("%q was truncated, but the client's chunked body ended normally", framing)
		}

		got.err = nil
		if _, err := got.decoded(); err == nil {
			t.Errorf("%q was truncated, but the client got a complete gzip file", framing)
		}
	}
}

func TestCompress_DropsAnUnannouncedDigest(t *testing.T) {
	t.Parallel()
	g := startCompressing(t, "HTTP/1.1 200 OK\r\n"+jsonType+"Transfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\nContent-Digest: a\r\nX-Rows: 5\r\n\r\n")
	if got := g.get("/", acceptGzip).Trailer; len(got) != 1 || got.Get("X-Rows") != "5" {
		t.Errorf("compressed body: got trailers %v, want only X-Rows because the digest covers the uncompressed bytes", got)
	}
}

func TestCompress_CostAndByteCountUseUncompressedBody(t *testing.T) {
	t.Parallel()
	g := startPricedGateway(t)
	g.setPolicy(pricedRoute + "compress: true")
	body := strings.Repeat(" ", 1<<20) + usageOf(7)

	c := g.call(acceptGzip)
	go io.WriteString(c.api, sized(200, jsonType, body)) //nolint:errcheck // a failure would show up as a missing body
	got := c.customer.read(http.MethodPost)
	if decoded, err := got.decoded(); decoded != body || len(got.body) > len(body)/10 {
		t.Errorf("the client got %d bytes that decompress to %d (error: %v), want the API's %d bytes compressed at least tenfold", len(got.body), len(decoded), err, len(body))
	}

	c.wantEvents("a compressed body", "forward 200: 0", "stream 200 by api: 7")
	if events, want := fmt.Sprintf("%s", g.audit.Recent()), fmt.Sprint(`"bytes_sent":`, len(body)); !strings.Contains(events, want) {
		t.Errorf("the events are %s, want %s", events, want)
	}
}
