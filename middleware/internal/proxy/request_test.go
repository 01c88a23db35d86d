package proxy_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/protocol"
)

func TestRequest_TargetIsForwardedUnchanged(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	for base, targets := range map[string][]string{
		"": {
			"/", "/?", "/a", "/a/", "/a?b=c&d", "/a?b?c", "/?//x", "/a%2Fb", "/%zz", "/%", "/A%c3%a9", "/\xc3\xa9\xff", "/a+b%20c",
			"/a//b", "//a", "//a//b?x=%", "///", "//a|b", "/a;b=1", "/a/./b", "/a/../b", "/|^`{}<>\"", "/x:y@z", "/a/http://b/c",
			"/lockset", "/lockset/a", "/lock", "/locksmith?x=/locks/a", "/a/locks/b", "/v1/locks", "/@evil.example/",
			"/" + strings.Repeat("x", 8000),
		},
		"/api/v1": {"/", "/?x", "//a", "/a%2F", "/lockset"},
	} {
		g := startGateway(t, upstream, func(s *configs.Settings) { s.Upstream.Path = base })
		for _, target := range targets {
			if response := g.get(target); response.StatusCode != http.StatusOK {
				t.Errorf("GET %q: got status %d and body %s, want 200", target, response.StatusCode, response.body)
				continue
			}
			line, _ := parseHead(receive(t, heads, target))
			line = strings.Replace(line, " http://api.example/", " /", 1) // the absolute form is equivalent
			if line != "GET "+base+target+" HTTP/1.1" {
				t.Errorf("%q was forwarded as %q, want the target unchanged", target, line)
			}
		}
	}
}

func TestRequest_CannotChooseAnotherHost(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	g := startGateway(t, upstream)
	for _, c := range []struct{ request, line, host string }{
		{"GET //evil.example/a HTTP/1.1\r\nHost: x\r\n\r\n", "GET //evil.example/a HTTP/1.1", "x"},
		{"GET /@evil.example/a HTTP/1.1\r\nHost: evil.example\r\n\r\n", "GET /@evil.example/a HTTP/1.1", "evil.example"},
		{"GET /a HTTP/1.0\r\n\r\n", "GET /a HTTP/1.1", strings.TrimPrefix(upstream, "http://")},
	} {
		if response := g.do(c.request); response.StatusCode != http.StatusOK {
			t.Errorf("%q: got status %d and body %s, want 200", c.request, response.StatusCode, response.body)
			continue
		}
		line, headers := parseHead(receive(t, heads, c.request))
		if host := headers["host"]; line != c.line || len(host) != 1 || host[0] != c.host {
			t.Errorf("%q was forwarded as %q with Host %q, want %q with Host %q", c.request, line, host, c.line, c.host)
		}
	}
	for _, request := range []string{
		"CONNECT evil.example:443 HTTP/1.1\r\nHost: evil.example:443\r\n\r\n",
		"CONNECT /a HTTP/1.1\r\nHost: x\r\n\r\n",
		"GET //evil.example/a HTTP/1.0\r\n\r\n",
		"GET /a#b HTTP/1.1\r\nHost: x\r\n\r\n",
		"GET /a HTTP/1.1\r\nHost: a b\r\n\r\n",
		"GET /a HTTP/1.1\r\nHost: a/b\r\n\r\n",
		"GET /a HTTP/1.1\r\nHost: a,b\r\n\r\n",
		"GET /a HTTP/1.1\r\nHost: \xc3\xa9\r\n\r\n",
	} {
		if response := g.do(request); response.StatusCode != http.StatusBadRequest || response.errorResponse().Code != protocol.CodeInvalidRequest {
			t.Errorf("%q: got status %d and body %s, want 400", request, response.StatusCode, response.body)
		}
	}
	if len(heads) > 0 {
		t.Errorf("the upstream received %q, want nothing", <-heads)
	}
}

// TestMightReachLocks in package routing covers the full set of spellings.
func TestRequest_CannotReachLocksOrLeaveTheBasePath(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	for base, targets := range map[string][]string{
		"":     {"/locks", "/locks/a?b", "/LOCKS/a", "//locks/a", "/%6cocks/a", "/a/../locks/a", `/a\..\locks/a`, "/locks%00"},
		"/api": {"/locks/a", "/../admin", "/a/%2e%2e/../admin"},
	} {
		g := startGateway(t, upstream, func(s *configs.Settings) { s.Upstream.Path = base })
		for _, target := range targets {
			if response := g.get(target); response.StatusCode != http.StatusNotFound || response.errorResponse().Code != protocol.CodeNotFound {
				t.Errorf("GET %q: got status %d and body %s, want 404", target, response.StatusCode, response.body)
			}
		}
	}
	if len(heads) > 0 {
		t.Errorf("the upstream received %q, want nothing", <-heads)
	}
}

func TestRequest_HostIsPassedOrRewritten(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	for mode, want := range map[string]string{
		configs.ProxyHostPass:    "api.example",
		configs.ProxyHostRewrite: strings.TrimPrefix(upstream, "http://"),
	} {
		startGateway(t, upstream, func(s *configs.Settings) { s.ProxyHost = mode }).get("/")
		_, headers := parseHead(receive(t, heads, mode))
		if got := headers["host"]; len(got) != 1 || got[0] != want {
			t.Errorf("%s: got Host %q, want %q", mode, got, want)
		}
		if got := headers["x-forwarded-host"]; len(got) != 1 || got[0] != "api.example" {
			t.Errorf("%s: got X-Forwarded-Host %q, want api.example", mode, got)
		}
	}
}

func TestRequest_EveryMethodIsForwarded(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	g := startGateway(t, upstream)
	for _, method := range []string{
		"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE", "PROPFIND", "MKCOL", "REPORT", "QUERY", "get", "X-Y!z",
	} {
		response := g.do(method + " /a HTTP/1.1\r\nHost: api.example\r\nIdempotency-Key: k\r\n\r\n")
		line, headers := parseHead(receive(t, heads, method))
		if response.StatusCode != http.StatusOK || line != method+" /a HTTP/1.1" {
			t.Errorf("%s: got status %d and forwarded request line %q, want 200 and the line unchanged", method, response.StatusCode, line)
		}
		if len(headers["transfer-encoding"]) > 0 || len(headers["content-length"]) > 1 || len(headers["idempotency-key"]) != 1 {
			t.Errorf("%s without a body: the upstream got headers %v, want one Idempotency-Key, at most one Content-Length and no Transfer-Encoding", method, headers)
		}
	}
}

func TestRequest_ClientAndUpstreamGetTheSameID(t *testing.T) {
	t.Parallel()
	received := make(chan http.Header, 1)
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		received <- r.Header
		w.Header().Set(protocol.HeaderRequestID, "set by the upstream")
	})
	g := startGateway(t, upstream)
	id := uuid.NewString()
	for name, headers := range map[string][]string{
		"from the client":       {protocol.HeaderRequestID + ": " + id},
		"generated":             nil,
		"with a similar header": {protocol.HeaderRequestID + ": " + id, "X_Volcano_Request_Id: other"},
		"named in Connection":   {protocol.HeaderRequestID + ": " + id, "Connection: " + protocol.HeaderRequestID},
	} {
		returned := g.get("/", headers...).Header.Values(protocol.HeaderRequestID)
		if len(returned) != 1 || uuid.Validate(returned[0]) != nil || headers != nil && returned[0] != id {
			t.Errorf("%s: the client got request IDs %q, want one UUID (its own, if it sent one)", name, returned)
		}
		forwarded := receive(t, received, name)
		if ids := forwarded.Values(protocol.HeaderRequestID); len(ids) != 1 || ids[0] != returned[0] || len(forwarded["X_volcano_request_id"]) > 0 {
			t.Errorf("%s: the upstream got headers %v, want only the request ID that the client got", name, forwarded)
		}
	}
	if response := g.get("/", protocol.HeaderRequestID+": abc"); response.StatusCode != http.StatusBadRequest || len(received) > 0 {
		t.Errorf("invalid request ID: got status %d with %d requests forwarded, want 400 and none", response.StatusCode, len(received))
	}
}

func TestRequest_TrailersAreDropped(t *testing.T) {
	t.Parallel()
	requests := make(chan string, 1)
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		r := bufio.NewReader(conn)
		request := readHead(r)
		for !strings.HasSuffix(request, "\r\n0\r\n\r\n") {
			request += readHead(r)
		}
		requests <- request
		_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
	})).streamingBodies()
	for _, trailer := range []string{"X-Volcano-Role: spoofed", "x_volcano_role: spoofed", "X-Other: spoofed"} {
		name, _, _ := strings.Cut(trailer, ":")
		response := g.do("POST / HTTP/1.1\r\nHost: x\r\nTrailer: " + name + "\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n" + trailer + "\r\n\r\n")
		if response.StatusCode != http.StatusOK {
			t.Errorf("trailer %q: got status %d and body %s, want 200", trailer, response.StatusCode, response.body)
			continue
		}
		if got := receive(t, requests, trailer); strings.Contains(got, "spoofed") || strings.Contains(got, "Trailer") || !strings.HasSuffix(got, "1\r\na\r\n0\r\n\r\n") {
			t.Errorf("trailer %q: want the body forwarded without it, got:\n%s", trailer, got)
		}
	}
}

func TestRequest_TrailerDoesNotOpenErrorToOrigin(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startUpstream(t, func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		panic(http.ErrAbortHandler)
	}))

	for header, want := range map[string]string{"Accept: */*": "", "Origin: https://header.example": "https://header.example"} {
		r := g.do(requestText("PUT /", chunkedFraming, header) + chunk("body") + "0\r\nOrigin: https://trailer.example\r\n\r\n")
		if got := r.Header.Get("Access-Control-Allow-Origin"); r.StatusCode != http.StatusBadGateway || got != want {
			t.Errorf("with %s: got status %d and the allowed origin %q, want 502 and %q", header, r.StatusCode, got, want)
		}
	}
}

// The handler finishes while the upload is still adding trailers. The race detector reports any header that it reads then.
func TestRequest_TrailersDuringEarlyResponse(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		readHead(bufio.NewReader(conn))
		_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\ndata: early\n\n")
		_, _ = io.Copy(io.Discard, conn)
	}), withAudit)
	g.setPolicy("compress: true\nroutes: {/: {auth: off, cors: {origins: [https://trailer.example]}}}")

	const trailers = "0\r\nUser-Agent: trailer\r\nOrigin: https://trailer.example\r\nAccept-Encoding: gzip\r\n\r\n"
	for i := range 50 {
		c := g.connect()
		c.write(requestText("POST /", chunkedFraming) + chunk("body"))
		time.Sleep(time.Duration(i) * 50 * time.Microsecond) // vary the moment when the trailers arrive
		c.write(trailers)

		head := readHead(c.r)
		_ = c.Close()
		if !strings.HasPrefix(head, "HTTP/1.1 200") || strings.Contains(head, "trailer.example") || strings.Contains(head, "gzip") {
			t.Fatalf("got the response head %q, want 200 with no effect from the trailers", head)
		}
	}
	for _, line := range g.audit.Recent() {
		if strings.Contains(string(line), "trailer") {
			t.Errorf("got audit line %s, want nothing from the trailers", line)
		}
	}
}
