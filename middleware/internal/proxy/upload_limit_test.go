package proxy_test

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"syscall"
	"testing"
)

func TestMaxBody_RefusesOversizedContentLengthBeforeReadingBody(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	g := startGateway(t, upstream)
	g.setPolicy("routes: {/: {auth: optional, max_body: 1KiB, ip_requests_per_minute: 1}}")

	c := g.connect()
	c.write(requestText("PUT /large", "Content-Length: 1025", "Expect: 100-continue"))
	if got := readHead(c.r); !strings.HasPrefix(got, "HTTP/1.1 413") {
		t.Errorf("a client that waits for 100 Continue got %q, want 413", got)
	}
	g.do(requestText("PUT /large", "Content-Length: 99999", "Authorization: Bearer wrong")+"x").want(t, "a wrong key", "401")

	g.get("/small").want(t, "the first request that counts", "ok")
	if got := receive(t, heads, "a request"); !strings.HasPrefix(got, "GET /small") {
		t.Errorf("the upstream first got %q, want only the small request", got)
	}
}

// If a body is refused with 413, the API never sees its end or more bytes than the limit. Any other body arrives intact.
func TestMaxBody_EndsAChunkedBodyAtTheLimit(t *testing.T) {
	t.Parallel()
	type received struct {
		bytes int64
		err   error
	}
	begun, ended := make(chan bool, 1), make(chan received, 1)
	g := startGateway(t, startUpstream(t, func(_ http.ResponseWriter, r *http.Request) {
		begun <- true
		n, err := io.Copy(io.Discard, r.Body)
		ended <- received{n, err}
	}))

	random := rand.New(rand.NewPCG(82, 1))
	for range 40 {
		limit := 2 + random.Int64N(1<<random.IntN(18))
		size := limit + []int64{-1, 0, 1, 40_000}[random.IntN(4)]
		g.setPolicy("routes: {/: {auth: off, max_body: %dB, buffer_body: false}}", limit)

		c := g.connect()
		c.write(requestText("PUT /", "Transfer-Encoding: chunked") + "1\r\nx\r\n")
		receive(t, begun, "the request")

		var chunks strings.Builder
		for left := size - 1; left > 0; {
			n := 1 + random.Int64N(left)
			fmt.Fprintf(&chunks, "%x\r\n%s\r\n", n, strings.Repeat("x", int(n)))
			left -= n
		}
		c.write(chunks.String() + "0\r\n\r\n")

		r, api := c.read(http.MethodPut), receive(t, ended, "the end of the body")
		_ = c.Close()

		isWhole := r.StatusCode == http.StatusOK && api == received{size, nil}
		isReset := r.errorResponse().Code == "payload_too_large" && api.bytes <= limit && errors.Is(api.err, syscall.ECONNRESET)
		if isWhole != (size <= limit) || isReset != (size > limit) {
			t.Fatalf("sent %d bytes with a limit of %d: the client got %d %s, and the API %d bytes and %v; want all of it or a reset",
				size, limit, r.StatusCode, r.body, api.bytes, api.err)
		}
	}
}

func TestMaxBody_CoversVariantsOfAPattern(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(http.ResponseWriter, *http.Request) {}))
	g.setPolicy("routes: {/: {auth: off}, POST /comments: {auth: off, max_body: 4B}}")

	for body, want := range map[string]int{"1234": http.StatusOK, "12345": http.StatusRequestEntityTooLarge} {
		got := g.do(fmt.Sprintf("POST /Comments HTTP/1.1\r\nHost: api.test\r\nContent-Length: %d\r\n\r\n%s", len(body), body))
		if got.StatusCode != want {
			t.Errorf("with %d bytes: got %d %s, want %d", len(body), got.StatusCode, got.body, want)
		}
	}
}
