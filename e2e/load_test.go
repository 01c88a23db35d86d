package e2e

import (
	"bufio"
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// TestTooManyConnections opens more connections than the process's open file limit allows. Existing clients, the store
// and the admin listener must be unaffected.
func TestTooManyConnections(t *testing.T) {
	t.Parallel()
	server := harness.StartRedis(t)
	g := harness.New(t, harness.Settings{"GATEWAY_STORE": server.URL()})
	g.Run(harness.WithOpenFiles(128))
	c, owner := g.Client(t, uuid.New()), uuid.New()
	c.Acquire("key", owner, 300).Granted(http.StatusCreated) // keeps its connection open
	before := fixture.ResourcesOf(t, g)
	connections := make([]net.Conn, 300)
	for i := range connections {
		connections[i] = harness.Connect(t, g)
		if _, err := io.WriteString(connections[i], "GET /locks/key HTTP/1.1\r\n"); err != nil {
			t.Fatal(err)
		}
	}
	renew := func() harness.Response {
		c.HTTP.CloseIdleConnections() // the gateway may be closing them right now to free up capacity
		return c.Renew("key", owner, 300)
	}
	renew().Granted(http.StatusOK)
	if err := server.Client(t).ClientKillByFilter(t.Context(), "TYPE", "normal").Err(); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the gateway reconnects to its store", func() bool { return renew().Status == http.StatusOK })
	g.WantAdmin("/readyz", http.StatusOK, "")
	for _, conn := range connections {
		_ = conn.Close()
	}
	g.Client(t, uuid.New()).Read("key").Free()
	c.HTTP.CloseIdleConnections()
	fixture.WantResources(t, g, before)
}

// TestSlowClients ties up some connections by sending one byte per second, and others by never reading the responses.
// The gateway must close all of them and keep serving other clients meanwhile.
func TestSlowClients(t *testing.T) {
	t.Parallel()
	s := newTarget(t)
	stop := readEvery(t, s.client, 100*time.Millisecond)
	body := strings.Repeat(" ", 200)
	var clients sync.WaitGroup
	for name, c := range map[string]struct{ first, slowly string }{
		"request line":        {"", s.request(acquireLine)},
		"headers":             {strings.TrimSuffix(s.request(acquireLine), "\r\n"), strings.Repeat("X: y\r\n", 100)},
		"body":                {s.request(acquireLine, harness.LengthHeader(body)), body},
		"chunks":              {s.request(acquireLine, harness.ChunkedHeader), strings.Repeat("1\r\n \r\n", 100)},
		"trailer":             {s.request(acquireLine, harness.ChunkedHeader) + "1\r\n \r\n0\r\nX: ", body},
		"body of an error":    {s.anonymous(acquireLine, harness.LengthHeader(body)), body},
		"next request":        {s.request(readLine) + "GET", s.request(" /locks/key HTTP/1.1")},
		"TLS to a plain port": {"\x16\x03\x01", body},
	} {
		for range 10 {
			clients.Go(func() {
				if err := s.sendSlowly(c.first, c.slowly); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			})
		}
	}
	for range 2 {
		clients.Go(func() {
			if err := s.sendWithoutReading(s.anonymous(readLine)); err != nil {
				t.Errorf("client that doesn't read: %v", err)
			}
		})
	}
	conn := harness.Connect(t, s.Gateway) // slow, but within the timeout
	for line := range strings.SplitAfterSeq(s.request(readLine), "\n") {
		if _, err := io.WriteString(conn, line); err != nil {
			t.Fatal(err)
		}
		time.Sleep(300 * time.Millisecond)
	}
	if r, body, err := harness.ReadResponse(bufio.NewReader(conn), false); err != nil || r.StatusCode != http.StatusOK {
		t.Errorf("a request sent within two seconds: got %v %s, %v, want 200", r, body, err)
	}
	clients.Wait()
	stop()
	s.wantHealthy(t)
}

// sendSlowly returns an error unless the gateway closes the connection.
func (s *target) sendSlowly(first, slowly string) error {
	conn, err := harness.Dial(s.t, s.Gateway)
	if err != nil {
		return err
	}
	var closed atomic.Bool
	var sending sync.WaitGroup
	sending.Go(func() {
		_, err := io.WriteString(conn, first)
		for i := 0; i < len(slowly) && err == nil && !closed.Load(); i++ {
			time.Sleep(time.Second)
			_, err = io.WriteString(conn, slowly[i:i+1])
		}
	})
	responses, err := io.ReadAll(conn)
	closed.Store(true)
	_ = conn.Close()
	sending.Wait()
	return s.checkResponses(responses, err)
}

// sendWithoutReading returns an error unless the gateway closes the connection.
func (s *target) sendWithoutReading(request string) error {
	dialer := net.Dialer{Control: func(_, _ string, socket syscall.RawConn) error {
		return socket.Control(func(fd uintptr) { // a larger buffer would absorb the responses
			_ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 4<<10) // the test shows whether it worked
		})
	}}
	conn, err := dialer.DialContext(s.t.Context(), "tcp", strings.TrimPrefix(s.URL, "http://"))
	if err != nil {
		return err
	}
	defer conn.Close() //nolint:errcheck // done
	for bulk := strings.Repeat(request, 100); err == nil; {
		_, err = io.WriteString(conn, bulk)
	}
	if errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) {
		return nil
	}
	return err
}

// checkResponses checks all the responses received before a connection closed.
func (s *target) checkResponses(responses []byte, err error) error {
	if err != nil && !errors.Is(err, syscall.ECONNRESET) {
		return fmt.Errorf("%w, after %q", err, responses)
	}
	if s.isQuotedIn(string(responses)) {
		return fmt.Errorf("the response quotes the request: %q", responses)
	}
	for in := bufio.NewReader(bytes.NewReader(responses)); hasMore(in); {
		r, body, err := harness.ReadResponse(in, false)
		if err == nil {
			err = checkRaw(r, body)
		}
		if err != nil {
			return fmt.Errorf("%w: %q", err, responses)
		}
	}
	return nil
}

func hasMore(in *bufio.Reader) bool {
	_, err := in.Peek(1)
	return err == nil
}

// TestClientsThatDisconnect resets connections at random points in a request. The gateway must not treat that as an
// error.
func TestClientsThatDisconnect(t *testing.T) {
	t.Parallel()
	s := newTarget(t)
	for _, text := range []string{
		s.request(readLine), s.request(readLine, harness.LengthHeader(harness.TTLBody(60))) + harness.TTLBody(60),
		s.request(readLine, harness.ChunkedHeader) + chunked(harness.TTLBody(60)) + "\r\n",
	} {
		for range 50 {
			conn := harness.Connect(t, s.Gateway)
			_, _ = io.WriteString(conn, text[:rand.IntN(len(text))]) // may fail if the gateway has closed
			time.Sleep(rand.N(3 * time.Millisecond))
			if err := errors.Join(conn.(*net.TCPConn).SetLinger(0), conn.Close()); err != nil { //nolint:errcheck // a TCP connection
				t.Fatal(err)
			}
		}
	}
	s.wantHealthy(t)
}

var (
	mutations     = flag.Int("mutations", 1000, "number of requests that TestMutatedRequests sends")
	mutationsSeed = flag.Uint64("mutations-seed", 1, "random seed for the requests in TestMutatedRequests")
)

// TestMutatedRequests sends random mutations of the raw test cases. The exact responses are unpredictable, but there
// must be one, in the gateway's format, and never a 5xx.
func TestMutatedRequests(t *testing.T) {
	t.Parallel()
	s := newTarget(t)
	cases := s.cases()
	slices.SortFunc(cases, func(a, b rawCase) int { return strings.Compare(a.name, b.name) }) // some come from maps
	var originals []string
	for _, c := range cases {
		if len(c.text) < 3_000 && !strings.HasPrefix(c.text, "HEAD") {
			originals = append(originals, c.text)
		}
	}
	work := make(chan string)
	var workers sync.WaitGroup
	for range 8 {
		workers.Go(func() {
			for text := range work {
				if err := s.sendAll(text); err != nil {
					t.Errorf("%q: %v", text, err)
				}
			}
		})
	}
	tokenAsRequestID := regexp.MustCompile(`(?i)request-id[^\n]*` + s.owner.String()) // a lock token sent as a request ID would legitimately be logged
	random := rand.New(rand.NewPCG(*mutationsSeed, 0))
	for range *mutations {
		if text := mutate(random, originals[random.IntN(len(originals))]); !tokenAsRequestID.MatchString(text) {
			work <- text
		}
	}
	close(work)
	workers.Wait()
	s.wantHealthy(t)
}

func (s *target) sendAll(text string) error {
	conn, err := harness.Dial(s.t, s.Gateway)
	if err != nil {
		return err
	}
	defer conn.Close()                   //nolint:errcheck // done
	_, _ = io.WriteString(conn, text)    // may fail if the gateway has closed
	_ = conn.(*net.TCPConn).CloseWrite() //nolint:errcheck // a TCP connection
	responses, err := io.ReadAll(conn)
	if err == nil && len(responses) == 0 && strings.Contains(strings.TrimLeft(text, "\r\n"), "\r\n\r\n") {
		return errors.New("the request has complete headers, but the gateway closed the connection without responding")
	}
	if strings.HasPrefix(text, http.MethodHead+" ") && !errors.Is(err, os.ErrDeadlineExceeded) {
		return nil // checkResponses expects bodies, which HEAD responses don't have
	}
	return s.checkResponses(responses, err)
}

// mutate makes one to four random changes to text.
func mutate(random *rand.Rand, text string) string {
	b := []byte(text)
	for range 1 + random.IntN(4) {
		if len(b) == 0 {
			return ""
		}
		start := random.IntN(len(b))
		end := min(len(b), start+1+random.IntN(20))
		switch random.IntN(5) {
		case 0:
			b[start] ^= 1 << random.IntN(8)
		case 1:
			b = append(b[:start:start], b[end:]...) // delete
		case 2:
			b = append(b[:end:end], b[start:]...) // repeat
		case 3:
			const special = "\r\n \t\x00:;#/%?0,"
			b[start] = special[random.IntN(len(special))]
		case 4:
			b = append(b[:start:start], append([]byte("\r\n"), b[start:]...)...)
		}
	}
	return string(b)
}
