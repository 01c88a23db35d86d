package proxy_test

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// FuzzResponses looks for a response that reaches the wrong client. Two clients send requests, either in sequence or
// concurrently, and the upstream responds with whatever the fuzzer generates. Each client must get either its own
// response, as net/http parses it, or an error. Subsequent requests must succeed.
//
// HTTP has one weakness that no proxy can fix: if an upstream sends extra bytes after a response just as the next
// request goes out, they look like the response to that request. So the clients wait until the upstream has sent
// everything, except when the gateway must not reuse the connection; see forbidsReuse.
func FuzzResponses(f *testing.F) {
	for _, response := range []string{
		cleanResponse,
		"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n$",
		"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n$",
		"HTTP/1.1 200 OK\r\nContent-Length: 12\r\nContent-Length: 2\r\n\r\n$",
		"HTTP/1.1 200 OK\r\nContent-Length: 12\r\nTransfer-Encoding: chunked\r\n\r\nc\r\n$\r\n0\r\n\r\n",
		"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nTrailer: X\r\n\r\nc\r\n$\r\n0\r\nX: $\r\n\r\n",
		"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n$\r\n0\r\n\r\n",
		"HTTP/1.1 200 OK\r\n\r\n$\x81",
		"HTTP/1.0 200 OK\r\nConnection: keep-alive\r\n\r\n$",
		"HTTP/1.1 103 Early Hints\r\nLink: $\r\n\r\n\x80" + cleanResponse,
		"HTTP/1.1 204 No Content\r\n\r\n" + cleanResponse,
		"HTTP/1.1 304 Not Modified\r\nContent-Length: 12\r\n\r\n\x80$",
		"HTTP/1.1 200 OK\r\nContent-Length: 12\r\n\r\n\x80" + cleanResponse,
		"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n$",
		cleanResponse + "\x80" + cleanResponse,
		"\x81",
	} {
		for request := range requests {
			f.Add(request%2 == 0, byte(request), []byte(response), byte(0), []byte(cleanResponse))
		}
	}
	u := &scriptedUpstream{}
	g := startGateway(f, startRawUpstream(f, u.serve))
	f.Fuzz(func(t *testing.T, concurrent bool, firstRequest byte, first []byte, secondRequest byte, second []byte) {
		if len(first)+len(second) > 4<<10 {
			t.Skip("too long")
		}
		clients := [2]*fuzzClient{{t: t, addr: g.addr}, {t: t, addr: g.addr}}
		defer clients[0].close()
		defer clients[1].close()
		a := u.newScript(int(firstRequest), first)
		b := u.newScript(int(secondRequest), second)
		clean := [2]*script{u.newScript(0, []byte(cleanResponse)), u.newScript(2, []byte(cleanResponse))}
		if concurrent {
			run(clients, [2]*script{a, b})
			run(clients, clean)
		} else {
			run(clients, [2]*script{a, nil})
			run(clients, [2]*script{nil, clean[0]})
			run(clients, [2]*script{nil, b})
			run(clients, [2]*script{clean[1], nil})
		}
		for _, s := range []*script{a, b, clean[0], clean[1]} {
			u.scripts.Delete(s.marker)
		}
		for _, s := range clean {
			if s.err != nil || s.StatusCode != http.StatusOK || s.body != s.marker {
				t.Errorf("follow-up %.4s request: got error %v and body %q, want 200 with its own marker", s.request, s.err, s.body)
			}
		}
	})
}

// A script consists of text and these control bytes. A $ stands for the request's 12-byte marker.
const (
	pause      = 0x80 // send the rest after a short delay
	closeConn  = 0x81
	resetConn  = 0x82
	firstToken = 0x83 // bytes from here up select an entry in tokens
)

const cleanResponse = "HTTP/1.1 200 OK\r\nContent-Length: 12\r\n\r\n$"

// tokens help the fuzzer generate responses that are almost valid HTTP.
var tokens = []string{
	"HTTP/1.1 200 OK\r\n", "HTTP/1.0 200 OK\r\n", "HTTP/1.1 204 No Content\r\n", "HTTP/1.1 304 Not Modified\r\n", "HTTP/1.1 205 Reset Content\r\n",
	"HTTP/1.1 100 Continue\r\n\r\n", "HTTP/1.1 103 Early Hints\r\n\r\n", "HTTP/1.1 101 Switching Protocols\r\n",
	"Content-Length: 0\r\n", "Content-Length: 12\r\n", "Content-Length: 13\r\n", "Content-Length: ", "Transfer-Encoding: chunked\r\n", "Transfer-Encoding: ",
	"Connection: close\r\n", "Connection: keep-alive\r\n", "Connection: ", "Trailer: X\r\n", "Upgrade: websocket\r\n", "X: $\r\n", "Content-Type: text/plain\r\n",
	"\r\n", "\n", "$", "c\r\n$\r\n", "0\r\n\r\n", "0\r\n", cleanResponse,
	"X-Long: " + strings.Repeat("x", 9000) + "\r\n", strings.Repeat("body", 5000), "4e20\r\n" + strings.Repeat("body", 5000) + "\r\n", "Content-Length: 20000\r\n",
}

// requests lists what the clients can send. The first and third also serve as the follow-up requests that must succeed.
var requests = []string{
	"GET /$ HTTP/1.1\r\nHost: x\r\n\r\n",
	"HEAD /$ HTTP/1.1\r\nHost: x\r\n\r\n",
	"POST /$ HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc",
	"POST /$ HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n",
	"PUT /$ HTTP/1.1\r\nHost: x\r\nContent-Length: 20000\r\n\r\n" + strings.Repeat("body", 5000),
	"PUT /$ HTTP/1.1\r\nHost: x\r\nX-Respond: early\r\nContent-Length: 20000\r\n\r\n" + strings.Repeat("body", 5000),
	"GET /$ HTTP/1.0\r\n\r\n",
}

// script is a request together with the upstream's scripted response to it.
type script struct {
	request string
	marker  string   // unique ID that appears in both the request and the response
	parts   []string // parts of the response, each sent in one write
	end     byte     // closeConn, resetConn or 0

	arrived  func()          // called when the request has arrived
	together *sync.WaitGroup // done once all requests in the round have arrived
	busy     sync.WaitGroup  // held while the upstream is sending
	received chan struct{}   // closed when the client has its response

	// What the client got.
	*http.Response
	body string
	err  error
}

// scriptedUpstream responds to each request according to its script.
type scriptedUpstream struct {
	last    atomic.Uint32
	scripts sync.Map // keyed by marker
}

func (u *scriptedUpstream) newScript(request int, response []byte) *script {
	marker := fmt.Sprintf("id-%09d", u.last.Add(1))
	s := &script{marker: marker, request: strings.Replace(requests[request%len(requests)], "$", marker, 1), received: make(chan struct{})}
	part := ""
	for _, b := range response {
		switch {
		case s.end != 0:
		case b < pause:
			part += string(rune(b))
		case b == pause && len(s.parts) < 4:
			s.parts = append(s.parts, part)
			part = ""
		case b == closeConn, b == resetConn:
			s.end = b
		case b >= firstToken && len(part) < 100_000:
			part += tokens[int(b-firstToken)%len(tokens)]
		}
	}
	s.parts = append(s.parts, part)
	for i := range s.parts {
		s.parts[i] = strings.ReplaceAll(s.parts[i], "$", marker)
	}
	u.scripts.Store(marker, s)
	return s
}

func (u *scriptedUpstream) serve(conn net.Conn) {
	for buffer := bufio.NewReader(conn); ; {
		r, err := http.ReadRequest(buffer)
		if err != nil {
			return
		}
		s, ok := u.scripts.Load(strings.TrimPrefix(r.URL.Path, "/"))
		if !ok || !s.(*script).play(conn, r) { //nolint:errcheck // the map holds only scripts
			return
		}
	}
}

// play responds to a request. It reports whether the connection stays open.
func (s *script) play(conn net.Conn, r *http.Request) bool {
	s.busy.Add(1)
	defer s.busy.Done()
	s.arrived()
	s.together.Wait()
	if r.Header.Get("X-Respond") != "early" {
		_, _ = io.Copy(io.Discard, r.Body) // a failure here also breaks the next request
	}
	for i, part := range s.parts {
		if i > 0 {
			time.Sleep(time.Millisecond / 2)
		}
		if _, err := io.WriteString(conn, part); err != nil {
			break
		}
	}
	if s.end == 0 {
		select {
		case <-s.received:
			_, err := io.Copy(io.Discard, r.Body)
			return err == nil
		case <-time.After(5 * time.Millisecond): // the gateway is waiting for more data
		}
	}
	if s.end == resetConn {
		clientconn.Reset(conn)
	}
	_ = conn.Close() // the gateway may have closed it
	return false
}

// fuzzClient sends requests over one connection for as long as the gateway keeps it open.
type fuzzClient struct {
	t    *testing.T
	addr string
	conn net.Conn
	r    *bufio.Reader
	raw  bytes.Buffer // every byte received for the current request
}

func (c *fuzzClient) close() {
	if c.conn != nil {
		_ = c.conn.Close()
		c.conn = nil
	}
}

// run sends the requests concurrently, each from its own client, and checks the responses.
func run(clients [2]*fuzzClient, scripts [2]*script) {
	var together, all sync.WaitGroup
	for _, s := range scripts {
		if s != nil {
			together.Add(1)
			s.together, s.arrived = &together, sync.OnceFunc(together.Done)
		}
	}
	for i, s := range scripts {
		if s != nil {
			all.Go(func() {
				clients[i].do(s)
				s.arrived() // in case the request never reached the upstream
				close(s.received)
				if !s.forbidsReuse() {
					s.busy.Wait()
				}
				clients[i].check(s)
			})
		}
	}
	all.Wait()
}

// forbidsReuse reports whether the gateway must not reuse the upstream connection after this response.
func (s *script) forbidsReuse() bool {
	if s.err != nil {
		return false
	}
	length := s.Header.Get("Content-Length")
	if s.StatusCode == http.StatusNoContent || s.StatusCode == http.StatusNotModified {
		return length != "" && length != "0"
	}
	return strings.HasPrefix(s.request, "HEAD")
}

func (c *fuzzClient) do(s *script) {
	if c.conn == nil {
		if c.conn, s.err = net.Dial("tcp", c.addr); s.err != nil { //nolint:noctx // loopback connects immediately
			return
		}
		_ = c.conn.SetDeadline(time.Now().Add(testTimeout)) // can't fail on an open connection
		c.r = bufio.NewReader(io.TeeReader(c.conn, &c.raw))
	}
	c.raw.Reset()
	_, _ = io.WriteString(c.conn, s.request) // the gateway may have responded early
	s.Response, s.body, s.err = readFinal(c.r, s.request)
	if s.err != nil || s.Close {
		c.close()
	}
}

// readFinal reads the final response to a request, with its body.
func readFinal(from *bufio.Reader, request string) (r *http.Response, body string, err error) {
	method, _, _ := strings.Cut(request, " ")
	for r == nil || r.StatusCode < http.StatusOK && r.StatusCode != http.StatusSwitchingProtocols {
		if r, err = http.ReadResponse(from, &http.Request{Method: method}); err != nil {
			return nil, "", err
		}
	}
	defer r.Body.Close() //nolint:errcheck // the body is read in full
	all, err := io.ReadAll(r.Body)
	return r, string(all), err
}

var anyMarker = regexp.MustCompile(`id-\d{9}`)

// toleratedErrors matches net/http's errors for repeated lengths like 02 and 2, and for trailers that end in a bare LF.
var toleratedErrors = regexp.MustCompile("multiple Content-Length|trailer")

// check fails the test unless the client got its own response or a clean error.
func (c *fuzzClient) check(s *script) {
	for _, marker := range anyMarker.FindAllString(c.raw.String(), -1) {
		if marker != s.marker {
			c.t.Errorf("%s got a part of the response to %s: %q", s.marker, marker, c.raw.String())
		}
	}
	if s.err != nil {
		if network, ok := errors.AsType[net.Error](s.err); !errors.Is(s.err, io.EOF) && !errors.Is(s.err, io.ErrUnexpectedEOF) && (!ok || network.Timeout()) {
			c.t.Errorf("%.40q: got error %v after receiving %q, want a response or a closed connection", s.request, s.err, c.raw.String())
		}
		return
	}
	if c.conn != nil && c.r.Buffered() > 0 {
		c.t.Errorf("%.40q: got extra bytes after the response: %q", s.request, c.raw.String())
	}
	if s.StatusCode == http.StatusBadGateway {
		return
	}
	want, body, err := readFinal(bufio.NewReader(strings.NewReader(strings.Join(s.parts, ""))), s.request)
	if err != nil && toleratedErrors.MatchString(err.Error()) {
		return
	}
	if err != nil || s.StatusCode != want.StatusCode || s.body != body {
		c.t.Errorf("%.40q: got %q, want the upstream's status and body %q (error parsing the upstream's response: %v)", s.request, c.raw.String(), body, err)
	}
}
