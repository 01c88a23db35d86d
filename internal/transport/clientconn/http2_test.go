package clientconn

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/valyala/fasthttp"
	"golang.org/x/net/http2"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/testkit/h2test"
	"github.com/project-locks/gateway/internal/transport/h2"
)

var loopback = configs.Networks{netip.MustParsePrefix("127.0.0.1/32")}

// http2Server is an HTTP/2-enabled listener whose server responds with the scheme and the client's address.
type http2Server struct {
	*Listener

	t      *testing.T
	log    testkit.Log
	held   chan struct{} // receives a value for each /held request, which then blocks until finish is called
	finish func()
}

func startHTTP2(t *testing.T, limit int, configure ...func(*Listener)) *http2Server {
	t.Helper()
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	mayFinish := make(chan struct{})
	s := &http2Server{Listener: Limit(tcp, limit), t: t, held: make(chan struct{}, 2000), finish: sync.OnceFunc(func() { close(mayFinish) })}
	s.Logger = slog.New(slog.NewTextHandler(&s.log, nil))
	for _, option := range configure {
		option(s.Listener)
	}

	server := &fasthttp.Server{
		ConnState: StateChanged, StreamRequestBody: true, ReadBufferSize: 4096, Logger: slog.NewLogLogger(slog.DiscardHandler, 0),
		Handler: func(c *fasthttp.RequestCtx) {
			BeginRequest(c.Conn())
			defer EndRequest(c.Conn())

			if !ReserveUpload(c) {
				c.SetStatusCode(http.StatusServiceUnavailable)
			} else if string(c.Path()) == "/held" {
				s.held <- struct{}{}
				<-mayFinish
			}
			fmt.Fprint(c, Scheme(c), " ", Address(c, nil))
		},
	}
	s.EnableHTTP2(server)
	go server.Serve(s) //nolint:errcheck // ends when the listener is closed

	t.Cleanup(func() {
		s.finish()
		_ = s.Close()
		s.wantForgotten()
	})
	return s
}

// wantForgotten checks that the listener retains no state for closed connections.
func (s *http2Server) wantForgotten() {
	testkit.Eventually(s.t, "the listener has forgotten all connections, streams and uploads", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		h := &s.http2
		return len(s.open)+len(s.clients)+len(h.conns)+len(h.clientConns)+h.closing+h.waitingWeight+h.uploads.Used == 0 &&
			s.busy.Load() == 0
	})
}

func trusted(l *Listener) { l.Trusted = loopback }
func proxied(l *Listener) { l.ProxyProtocol.From = loopback }

func withTLS(t *testing.T) func(*Listener) {
	pair := certtest.Valid(t)
	certificate, err := tls.X509KeyPair([]byte(pair.Cert), []byte(pair.Key))
	if err != nil {
		t.Fatal(err)
	}
	return func(l *Listener) {
		l.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}, NextProtos: []string{"http/1.1"}}
	}
}

// dial opens a connection and writes start to it.
func (s *http2Server) dial(start string) net.Conn {
	s.t.Helper()
	conn, err := (&net.Dialer{}).DialContext(s.t.Context(), "tcp", s.Addr().String())
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = conn.Close() })
	_, _ = io.WriteString(conn, start) // if this fails, so does the next read
	return conn
}

func (s *http2Server) connect() *h2test.Client { return h2test.New(s.t, s.dial("")) }

// connectFrom connects through a TCP load balancer that terminates TLS.
func (s *http2Server) connectFrom(address string, settings ...http2.Setting) *h2test.Client {
	return h2test.New(s.t, s.dial("PROXY TCP4 "+address+" 192.0.2.99 1234 443\r\n"), settings...)
}

// handshake returns a TLS connection and the negotiated protocol.
func (s *http2Server) handshake(protocols ...string) (*tls.Conn, string) {
	s.t.Helper()
	conn := tls.Client(s.dial(""), &tls.Config{InsecureSkipVerify: true, NextProtos: protocols}) //nolint:gosec // our own server
	if err := conn.HandshakeContext(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	return conn, conn.ConnectionState().NegotiatedProtocol
}

// hold sends count requests that stay in flight until finish is called. It returns the last stream id.
func (s *http2Server) hold(c *h2test.Client, count int) (last uint32) {
	for range count {
		last = c.Get("/held")
		<-s.held
	}
	return last
}

func (s *http2Server) wantOpen(want int) {
	s.t.Helper()
	if got := testkit.Await(want, func() int { open, _ := s.Stats(); return open }); got != want {
		s.t.Errorf("%d connections count as open, want %d", got, want)
	}
}

func wantServed(t *testing.T, what string, got h2test.Response) {
	t.Helper()
	if got.Status != http.StatusOK || !got.IsComplete {
		t.Errorf("%s got %+v, want a complete 200", what, got)
	}
}

func hasGoAway(s h2test.State) bool { return s.HasGoAway }

func TestHTTP2_AddressAndSchemeComeFromTheConnection(t *testing.T) {
	secure, _ := startHTTP2(t, 100, withTLS(t)).handshake("h2", "http/1.1")
	for want, c := range map[string]*h2test.Client{
		"http 127.0.0.1":  startHTTP2(t, 100).connect(),
		"https 127.0.0.1": h2test.New(t, secure),
		"https 192.0.2.1": startHTTP2(t, 100, proxied).connectFrom("192.0.2.1"),
	} {
		for _, scheme := range []string{"http", "https"} {
			id := c.Open([]string{":method", "GET", ":scheme", scheme, ":authority", "api", ":path", "/"}, true)
			if got := c.Await(id); got.Body != want {
				t.Errorf("with the :scheme %s, the client got %+v, want %q", scheme, got, want)
			}
		}
	}
}

// byteByByte is a connection that sends each byte on its own.
type byteByByte struct{ net.Conn }

func (c byteByByte) Write(p []byte) (int, error) {
	for i := range p {
		if _, err := c.Conn.Write(p[i : i+1]); err != nil {
			return i, err
		}
	}
	return len(p), nil
}

func TestHTTP2_SharesThePortWithHTTP1(t *testing.T) {
	s := startHTTP2(t, 100)
	c := h2test.New(t, byteByByte{s.dial("")})
	wantServed(t, "a client with a split preface", c.Await(c.Get("/")))

	for _, request := range []string{
		"PRIVATE / HTTP/1.1\r\nHost: api\r\nConnection: close\r\n\r\n",
		"GET / HTTP/1.1\r\nHost: api\r\nConnection: close, Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk\r\n\r\n",
	} {
		conn := s.dial("")
		_, _ = io.WriteString(byteByByte{conn}, request) // if this fails, so does the read
		got := make([]byte, len("HTTP/1.1 200"))
		if _, err := io.ReadFull(conn, got); string(got) != "HTTP/1.1 200" {
			t.Errorf("%q got %q (error: %v), want 200 in HTTP/1.1", request, got, err)
		}
	}
}

func TestHTTP2_TrustedProxyGetsMoreStreams(t *testing.T) {
	for want, c := range map[uint32]*h2test.Client{128: startHTTP2(t, 100).connect(), 4096: startHTTP2(t, 100, trusted).connect()} {
		c.Until(fmt.Sprint("the server allows ", want, " streams"), func(s h2test.State) bool {
			return s.Settings[http2.SettingMaxConcurrentStreams] == want
		})
	}
}

func TestHTTP2_IsLimitedTo64ConnectionsPerUntrustedAddress(t *testing.T) {
	secure := startHTTP2(t, 1000, withTLS(t))
	plain := startHTTP2(t, 1000, proxied)
	balanced := startHTTP2(t, 1000, trusted)
	var first *tls.Conn
	for range maxClientHTTP2Conns {
		secure.handshake("http/1.1") // doesn't count toward the limit
		first, _ = secure.handshake("h2")
		h2test.New(t, first) // sends the preface, or the connection could time out on a busy machine
		plain.connectFrom("192.0.2.1").Sync()
		balanced.connect().Sync()
	}

	if _, got := secure.handshake("h2", "http/1.1"); got != "http/1.1" {
		t.Errorf("a TLS connection over the limit got %s, want http/1.1", got)
	}
	_ = first.Close()
	testkit.Eventually(t, "HTTP/2 is offered again", func() bool { _, got := secure.handshake("h2", "http/1.1"); return got == "h2" })

	c := plain.connectFrom("192.0.2.1")
	if got := c.Await(c.Get("/")); got.Status != 0 || plain.log.Count("refusing HTTP/2", "192.0.2.1") != 1 {
		t.Errorf("a plaintext connection over the limit got %+v, and the log is %q; want no response, and a warning", got, plain.log.String())
	}
	c = plain.connectFrom("192.0.2.2")
	wantServed(t, "another address", c.Await(c.Get("/")))
	c = balanced.connect()
	wantServed(t, "a trusted proxy", c.Await(c.Get("/")))
}

func TestHTTP2_ListenerWithManyConnectionsPrefersHTTP1(t *testing.T) {
	s := startHTTP2(t, 16, withTLS(t))
	var got []string
	for range 5 {
		_, protocol := s.handshake("h2", "http/1.1")
		got = append(got, protocol)
	}
	surplus, protocol := s.handshake("h2")
	got = append(got, protocol)

	if want := []string{"h2", "h2", "h2", "h2", "http/1.1", "h2"}; !slices.Equal(got, want) {
		t.Errorf("five clients with both protocols, and then one with only HTTP/2, got %v, want %v", got, want)
	}

	s.hold(h2test.New(t, surplus), 1)
	s.wantOpen(7) // the surplus connection counts in addition to its stream
	s.finish()
	s.wantOpen(6)
}

func TestHTTP2_StreamsCountInsteadOfTheirConnection(t *testing.T) {
	s := startHTTP2(t, 100)
	c := s.connect()
	c.Sync()
	s.wantOpen(1)

	s.hold(c, 1)
	s.wantOpen(1)

	c.Reset(s.hold(c, 2)) // a reset stream still counts until its handler returns
	c.Sync()
	s.wantOpen(3)

	s.finish()
	s.wantOpen(1)
}

func TestHTTP2_ClientGetsOnlyItsShare(t *testing.T) {
	s := startHTTP2(t, 8, proxied)
	greedy := s.connectFrom("192.0.2.1")
	s.hold(greedy, 6)
	if got := greedy.Await(greedy.Get("/")); !got.IsReset {
		t.Errorf("a stream beyond the share got %+v, want a reset", got)
	}

	other := s.connectFrom("192.0.2.2")
	wantServed(t, "another client", other.Await(other.Get("/")))
}

func TestHTTP2_StreamWaitsAtAFullListener(t *testing.T) {
	s := startHTTP2(t, 4, trusted)
	c := s.connect()
	s.hold(c, 4)

	waiting := c.Get("/")
	testkit.Eventually(t, "the stream waits", func() bool { return s.addWaiting(0) == 1 })
	if got := c.Await(c.Get("/")); !got.IsReset {
		t.Errorf("a stream over the waiting limit got %+v, want a reset", got)
	}

	s.finish()
	wantServed(t, "the waiting stream", c.Await(waiting))
}

func TestHTTP2_UnauthenticatedClientsCannotStarveALockHolder(t *testing.T) {
	for name, open := range map[string]func(*h2test.Client){
		"stalled bodies":   func(c *h2test.Client) { c.Post("/", 10) },
		"unread responses": func(c *h2test.Client) { c.Get("/") },
		"resets":           func(c *h2test.Client) { c.Reset(c.Post("/", 10)) },
	} {
		t.Run(name, func(t *testing.T) {
			s := startHTTP2(t, 64, proxied)
			holder := s.connectFrom("192.0.2.1")
			s.hold(holder, 1) // so its next stream counts as another connection

			for i := range 3 {
				attacker := s.connectFrom(fmt.Sprint("198.51.100.", i), h2test.NoWindow)
				for range 100 {
					open(attacker)
				}
				attacker.Sync()
			}

			wantServed(t, "the holder", holder.Await(holder.Get("/")))
			newcomer := s.connectFrom("192.0.2.2")
			wantServed(t, "a new connection", newcomer.Await(newcomer.Get("/")))
			if open, limit := s.Stats(); open > limit {
				t.Errorf("%d connections count as open, want at most %d", open, limit)
			}
		})
	}
}

func TestHTTP2_StalledConnectionsAreEvictedOrClosedWithOneWarning(t *testing.T) {
	t.Parallel()
	s := startHTTP2(t, 8, proxied)
	for i := range 8 {
		attacker := s.connectFrom(fmt.Sprint("198.51.100.", i), h2test.NoWindow)
		refused := attacker.Get("/", "connection", "close") // x/net responds 400 itself
		attacker.AwaitPart(refused, func(r h2test.Response) bool { return r.Status != 0 })
	}
	if busy := s.busy.Load(); busy != 0 {
		t.Errorf("%d stalled connections can't be evicted, want 0", busy)
	}

	holder := s.connectFrom("192.0.2.1")
	wantServed(t, "the holder", holder.Await(holder.Get("/")))
	s.wantOpen(1)
	if got := testkit.Await(1, func() int { return s.log.Count("closed a stalled HTTP/2 connection") }); got != 1 {
		t.Errorf("the log has %d warnings about stalled connections, want 1:\n%s", got, &s.log)
	}
}

func TestHTTP2_CancellationsDontCloseAProxysConnection(t *testing.T) {
	c := startHTTP2(t, 10_000, trusted).connect()
	for range 2000 {
		c.Reset(c.Get("/held"))
	}
	wantServed(t, "the next request", c.Await(c.Get("/")))
}

func TestHTTP2_EvictedConnectionGetsGoAway(t *testing.T) {
	s := startHTTP2(t, 16, trusted)
	idle := s.connect()
	idle.Await(idle.Get("/"))
	s.hold(s.connect(), 16)

	idle.Until("the idle connection gets GOAWAY and is closed", func(s h2test.State) bool { return s.HasGoAway && s.IsClosed })
}

func TestHTTP2_UploadsShareAMemoryBudget(t *testing.T) {
	const fitting = 8
	s := startHTTP2(t, 2*fitting*h2.Window/uploadUnit, trusted)
	c := s.connect()
	upload := func(client string, length int) (isAdmitted bool) {
		id := c.Post("/held", length, "x-forwarded-for", client)
		c.Send(id, strings.Repeat("a", 8<<10), false) // the server waits for this much
		testkit.Eventually(t, "the upload is admitted or refused", func() bool {
			isAdmitted = len(s.held) > 0
			return isAdmitted || c.AwaitPart(id, func(h2test.Response) bool { return true }).Status == http.StatusServiceUnavailable
		})
		if isAdmitted {
			<-s.held
		}
		return isAdmitted
	}

	admitted := map[string]int{}
	for i := range fitting {
		client := fmt.Sprint("192.0.2.", i)
		for upload(client, 1<<20) {
			admitted[client]++
		}
	}
	if len(admitted) != 2 || admitted["192.0.2.0"] != fitting*3/4 {
		t.Errorf("the clients have these uploads: %v; want three quarters of %d for the first, and one for the second", admitted, fitting)
	}
	if !upload("192.0.2.0", 2*unreservedBody) { // the server has read half of it
		t.Error("a small body was refused")
	}
}

func TestHTTP2_ShutdownSendsGoAwayImmediately(t *testing.T) {
	s := startHTTP2(t, 100)
	busy, idle := s.connect(), s.connect()
	id := s.hold(busy, 1)
	idle.Await(idle.Get("/"))

	stopped := make(chan error, 1)
	go func() { stopped <- s.Shutdown(context.Background()) }()
	busy.Until("the busy connection gets GOAWAY", hasGoAway)
	idle.Until("the idle connection gets GOAWAY and is closed", func(s h2test.State) bool { return s.HasGoAway && s.IsClosed })
	if len(stopped) > 0 {
		t.Error("Shutdown returned while a request was in flight")
	}

	s.finish()
	wantServed(t, "the open stream", busy.Await(id))
	if err := <-stopped; err != nil {
		t.Error(err)
	}
}

func TestHTTP2_DrainSendsGoAwayWithTheFirstResponse(t *testing.T) {
	s := startHTTP2(t, 100)
	busy := s.connect()
	s.hold(busy, 1)

	drained := make(chan struct{})
	go func() {
		s.Drain(t.Context())
		close(drained)
	}()
	testkit.Eventually(t, "the listener drains", s.draining.Load)

	c := s.connect()
	c.Sync()
	s.closeIdle()
	if c.Sync() {
		t.Error("a new connection got GOAWAY before its first request")
	}
	wantServed(t, "a new connection", c.Await(c.Get("/")))
	c.Until("GOAWAY arrives with the response", hasGoAway)

	s.finish()
	<-drained
}
