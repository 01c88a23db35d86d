package proxy_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/transport/clientconn"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/proxy"
	"github.com/project-locks/gateway/middleware/internal/request"
	"github.com/project-locks/gateway/middleware/internal/requesttest"
	"github.com/project-locks/gateway/middleware/internal/server"
	"github.com/project-locks/gateway/ratelimit"
)

const (
	testTimeout  = 30 * time.Second // generous: it only matters when a test fails
	shortTimeout = time.Second      // for tests that wait for a timeout to expire
)

var secret = bytes.Repeat([]byte("s"), auth.MinSecretBytes)

// gateway is a proxy on a real listener, in front of an upstream.
type gateway struct {
	t     testing.TB
	addr  string
	app   *fiber.App
	proxy *proxy.Proxy
	store *stubStore
	log   *testkit.Log          // the service log's lines about single requests
	audit requesttest.KeptAudit // zero unless AuditForwarded is set

	verifier *auth.Verifier
	issuers  *auth.Issuers
	ahead    *atomic.Int64 // how far the credential clock runs ahead of real time, in nanoseconds

	policy atomic.Pointer[policy.Policy] // the current policy
}

func startGateway(t testing.TB, upstream string, options ...func(*configs.Settings)) *gateway {
	t.Helper()
	return startGatewayOn(t, listen(t), upstream, options...)
}

func startGatewayOn(t testing.TB, listener net.Listener, upstream string, options ...func(*configs.Settings)) *gateway {
	t.Helper()
	scheme, host, _ := strings.Cut(upstream, "://")
	settings := configs.Settings{
		Upstream: configs.UpstreamURL{Scheme: scheme, Host: host}, UpstreamTimeout: testTimeout, UpstreamMaxConns: 512, UpstreamMaxUploads: 512, UpstreamMaxWebSockets: 512,
		UpstreamIdleTimeout: testTimeout, ProxyAuth: configs.ProxyAuthOptional, ProxyHost: configs.ProxyHostPass,
		ProxyPreflight: policy.PreflightForward,
	}
	for _, option := range options {
		option(&settings)
	}
	issuers := auth.NewIssuers(slog.Default())
	t.Cleanup(func() { _ = issuers.Close() })
	ahead := new(atomic.Int64)
	now := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	verifier, err := auth.NewVerifier(auth.Config{Secrets: [][]byte{secret}, Now: now, Issuers: issuers})
	if err != nil {
		t.Fatal(err)
	}
	credentials, err := auth.NewCache(verifier, now)
	if err != nil {
		t.Fatal(err)
	}
	g := &gateway{t: t, addr: listener.Addr().String(), store: &stubStore{}, verifier: verifier, issuers: issuers, ahead: ahead}
	g.policy.Store(settings.Policy)
	g.proxy = proxy.New(settings, &admission.Admission{
		Credentials: credentials, Policy: g.policy.Load,
		Store: g.store, StoreTimeout: testTimeout, Refusals: telemetry.NewRefusals(time.Now),
	}, nil)
	if settings.AuditForwarded != "" {
		g.audit = requesttest.NewKeptAudit(io.Discard, request.AuditConfig{Forwarded: settings.AuditForwarded})
		t.Cleanup(func() { _ = g.audit.Close(context.Background()) })
	}
	g.log = &testkit.Log{}
	logger := g.log.Logger()
	g.app = server.NewApp(server.Observer{Requests: telemetry.NewRequests(), Audit: g.audit.Audit, Logger: logger}, g.proxy.Handle)
	g.offerHTTP2(listener)
	testkit.ServeApp(t, g.app, listener)
	t.Cleanup(func() {
		_ = g.proxy.Close() // never fails
		g.closeHTTP2(listener)
	})
	return g
}

// setPolicy replaces the policy, as a reload does.
func (g *gateway) setPolicy(format string, args ...any) {
	g.t.Helper()
	parsed, err := policy.Parse("test", fmt.Appendf(nil, format, args...))
	if err == nil {
		err = g.issuers.Set(parsed.Issuers())
	}
	if err != nil {
		g.t.Fatal(err)
	}
	g.policy.Store(parsed)
}

// streamingBodies makes the gateway stream all request bodies, and returns it.
func (g *gateway) streamingBodies() *gateway {
	g.t.Helper()
	g.setPolicy("routes: {/: {auth: optional, buffer_body: false}}")
	return g
}

func listen(t testing.TB) *clientconn.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return clientconn.Limit(listener, 10_000)
}

// stubStore is a store that records each command and returns the result of decide.
type stubStore struct {
	decide   func() (store.Decision, error)
	commands []lockcore.Command
}

func (s *stubStore) Decide(_ context.Context, _ ratelimit.Charge, command lockcore.Command) (store.Decision, error) {
	s.commands = append(s.commands, command)
	return s.decide()
}
func (*stubStore) Ping(context.Context) error { return nil }
func (*stubStore) Close() error               { return nil }

func newCredential(t testing.TB, grant auth.Grant) string {
	t.Helper()
	if grant.Project == uuid.Nil && grant.Kind != auth.Platform {
		grant.Project = uuid.New()
	}
	grant.IssuedAt = time.Now()
	if grant.Kind == auth.AuthUser {
		grant.ExpiresAt = grant.IssuedAt.Add(time.Hour)
	}
	if grant.Kind == auth.ServiceRole && grant.Permissions == nil {
		grant.Permissions = []string{"*"}
	}
	credential, err := auth.Mint(secret, grant)
	if err != nil {
		t.Fatal(err)
	}
	return credential
}

// startUpstream starts an HTTP server and returns its URL.
func startUpstream(t testing.TB, handle http.HandlerFunc) string {
	t.Helper()
	server := httptest.NewServer(handle)
	t.Cleanup(server.Close)
	return server.URL
}

// startRawUpstream starts a TCP server and returns its URL. It closes each connection when serve
// returns.
func startRawUpstream(t testing.TB, serve func(net.Conn)) string {
	t.Helper()
	listener := listen(t)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close() //nolint:errcheck // a failure would show up at the client
				serve(conn)
			}()
		}
	}()
	return "http://" + listener.Addr().String()
}

// startRecorder starts an upstream that responds with 200 and records the head of each request,
// byte for byte.
func startRecorder(t testing.TB) (upstream string, heads chan string) {
	heads = make(chan string, 100)
	return startRawUpstream(t, func(conn net.Conn) {
		for r := bufio.NewReader(conn); ; {
			head := readHead(r)
			if head == "" {
				return
			}
			heads <- head
			response := "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
			if strings.HasPrefix(head, "HEAD ") {
				response = strings.TrimSuffix(response, "ok")
			}
			if _, err := io.WriteString(conn, response); err != nil {
				return
			}
		}
	}), heads
}

// readHead reads a request or response head, up to and including the blank line that ends it.
func readHead(r *bufio.Reader) string {
	var head strings.Builder
	for {
		line, err := r.ReadString('\n')
		head.WriteString(line)
		if err != nil || line == "\r\n" {
			return head.String()
		}
	}
}

// parseHead returns the first line of a head and its header values, keyed by lowercase name.
func parseHead(head string) (line string, headers map[string][]string) {
	lines := strings.Split(head, "\r\n")
	headers = map[string][]string{}
	for _, line := range lines[1:] {
		if name, value, found := strings.Cut(line, ":"); found {
			name = strings.ToLower(name)
			headers[name] = append(headers[name], strings.TrimSpace(value))
		}
	}
	return lines[0], headers
}

// client is one connection to the gateway.
type client struct {
	net.Conn
	t testing.TB
	r *bufio.Reader
}

func (g *gateway) connect() *client {
	g.t.Helper()
	conn, err := (&net.Dialer{}).DialContext(g.t.Context(), "tcp", g.addr)
	if err != nil {
		g.t.Fatal(err)
	}
	return newClient(g.t, conn)
}

func newClient(t testing.TB, conn net.Conn) *client {
	t.Helper()
	t.Cleanup(func() { _ = conn.Close() })
	if err := conn.SetDeadline(time.Now().Add(2 * testTimeout)); err != nil {
		t.Fatal(err)
	}
	return &client{conn, t, bufio.NewReader(conn)}
}

// write sends text verbatim.
func (c *client) write(text string) {
	c.t.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		c.t.Fatal(err)
	}
}

// response is a response with its whole body.
type response struct {
	*http.Response
	body string
	err  error // error from reading the body
}

// errorResponse decodes the body as an error response. It returns the zero ErrorResponse if the body isn't one.
func (r response) errorResponse() (p request.ErrorResponse) {
	_ = json.Unmarshal([]byte(r.body), &p)
	return p
}

// read reads the response to a request with this method.
func (c *client) read(method string) response {
	c.t.Helper()
	r, err := http.ReadResponse(c.r, &http.Request{Method: method})
	if err != nil {
		c.t.Fatalf("no response: %v", err)
	}
	if r.StatusCode == http.StatusContinue {
		return c.read(method)
	}
	defer r.Body.Close() //nolint:errcheck // the body is read in full
	body, err := io.ReadAll(r.Body)
	return response{r, string(body), err}
}

// do sends a raw request and reads the response.
func (c *client) do(request string) response {
	c.t.Helper()
	c.write(request)
	method, _, _ := strings.Cut(request, " ")
	return c.read(method)
}

// do sends a raw request on a new connection and reads the response.
func (g *gateway) do(request string) response {
	g.t.Helper()
	c := g.connect()
	defer c.Close() //nolint:errcheck // the response has been read
	return c.do(request)
}

// get sends a GET request with these header lines.
func (g *gateway) get(target string, headers ...string) response {
	g.t.Helper()
	return g.do("GET " + target + " HTTP/1.1\r\nHost: api.example\r\n" + strings.Join(append(headers, ""), "\r\n") + "\r\n")
}

// receive waits for a value that should arrive soon.
func receive[T any](t testing.TB, from <-chan T, what string) T {
	t.Helper()
	select {
	case value := <-from:
		return value
	case <-time.After(testTimeout):
		t.Fatalf("timed out waiting for %s", what)
		panic("unreachable")
	}
}

// flush sends what a handler has written so far.
func flush(w http.ResponseWriter) {
	_ = http.NewResponseController(w).Flush() // a failure would show up at the client
}
