package hooks_test

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
)

const (
	secret      = "0123456789abcdef0123456789abcdef"
	testTimeout = 30 * time.Second // generous: it only matters when a test fails
)

type filters = map[string]fiber.Handler

// setup configures a test program that embeds the gateway with hooks.
type setup struct {
	gateway.Config
	policy  string            // PROJECT is replaced with the project id
	environ map[string]string // additional settings
	api     http.HandlerFunc  // if nil, the API responds with "content"
}

// program is a running gateway in front of a test API.
type program struct {
	*gateway.Gateway
	t          testing.TB
	addr       string
	policyFile string
	log, audit *testkit.Log
	stop       func() error // shuts the gateway down

	project uuid.UUID
	key     string // the project's service-role key, with key id "worker"
	bearer  string // Authorization header line for key

	mu       sync.Mutex
	received []*http.Request // requests that reached the API
}

func start(t testing.TB, s setup) *program {
	t.Helper()
	p := &program{t: t, policyFile: filepath.Join(t.TempDir(), "policy.yaml"), log: &testkit.Log{}, audit: &testkit.Log{}, project: uuid.New()}
	p.key = mint(t, p.project, "worker")
	p.bearer = "Authorization: Bearer " + p.key
	p.writePolicy(s.policy)

	api := httptest.NewServer(p.recording(s.api))
	t.Cleanup(api.Close)

	environ := map[string]string{
		"GATEWAY_JWT_SECRET": secret, "GATEWAY_POLICY_FILE": p.policyFile, "GATEWAY_UPSTREAM": api.URL,
		"GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_SHUTDOWN_DELAY": "0s", "GATEWAY_PROXY_AUTH": "optional", "GATEWAY_PROXY_PREFLIGHT": "forward",
	}
	maps.Copy(environ, s.environ)
	settings, err := configs.Load(environ)
	must(t, err)

	s.Settings = &settings
	s.Store = boltstore.At(filepath.Join(t.TempDir(), "locks.db"))
	s.AuditLog = p.audit
	s.Logger = p.log.Logger()
	p.Gateway, err = gateway.New(s.Config)
	must(t, err)
	p.serve()
	return p
}

func (p *program) serve() {
	public, admin := listen(p.t), listen(p.t)
	p.addr = public.Addr().String()

	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- p.Serve(ctx, public, admin) }()
	p.stop = sync.OnceValue(func() error {
		cancel()
		return cmp.Or(<-served, p.Close())
	})
	p.t.Cleanup(func() {
		var err error
		testkit.Wait(p.t, func() { err = p.stop() }, "the gateway to shut down")
		must(p.t, err)
	})
}

func (p *program) recording(api http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		p.mu.Lock()
		p.received = append(p.received, r.Clone(context.Background()))
		p.mu.Unlock()

		if api != nil {
			api(w, r)
			return
		}
		_, _ = io.WriteString(w, "content")
	}
}

// forwarded returns the requests that have reached the API since the last call.
func (p *program) forwarded() (all []*http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	all, p.received = p.received, nil
	return all
}

// apiGets sends a request that must succeed and returns the headers that the API received.
func (p *program) apiGets(line string, headers ...string) http.Header {
	p.t.Helper()
	p.forwarded()
	p.send(line, headers...).want(200, "")
	return p.forwarded()[0].Header
}

func (p *program) wantNothingForwarded() {
	p.t.Helper()
	for _, r := range p.forwarded() {
		p.t.Errorf("%s %s reached the API, want nothing forwarded", r.Method, r.URL)
	}
}

func (p *program) writePolicy(text string) {
	must(p.t, os.WriteFile(p.policyFile+".new", []byte(strings.ReplaceAll(text, "PROJECT", p.project.String())), 0o600))
	must(p.t, os.Rename(p.policyFile+".new", p.policyFile))
}

// setPolicy replaces the policy and waits until the gateway has loaded it.
func (p *program) setPolicy(text string) {
	p.t.Helper()
	before := p.admin("/policy")
	p.writePolicy(text)
	p.Reload()
	testkit.Eventually(p.t, "the policy is loaded", func() bool { return p.admin("/policy") != before })
}

func (p *program) admin(path string) string {
	recorder := httptest.NewRecorder()
	p.Admin().ServeHTTP(recorder, httptest.NewRequestWithContext(p.t.Context(), http.MethodGet, "http://localhost"+path, nil))
	return recorder.Body.String()
}

// wantLine waits for a log line that contains all of texts.
func (p *program) wantLine(log *testkit.Log, texts ...string) {
	p.t.Helper()
	for end := time.Now().Add(testTimeout); log.Count(texts...) == 0; time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			p.t.Fatalf("timed out waiting for a log line containing %q in:\n%s", texts, log)
		}
	}
}

// sent is a request whose response hasn't been read.
type sent struct {
	net.Conn
	t      testing.TB
	line   string
	reader *bufio.Reader
}

// begin sends a request line, such as "GET /a", and headers verbatim. It doesn't wait for the response.
func (p *program) begin(line string, headers ...string) *sent {
	p.t.Helper()
	conn, err := (&net.Dialer{}).DialContext(p.t.Context(), "tcp", p.addr)
	must(p.t, err)
	p.t.Cleanup(func() { _ = conn.Close() })
	must(p.t, conn.SetDeadline(time.Now().Add(testTimeout)))

	head := strings.Join(append(headers, ""), "\r\n")
	if !strings.HasPrefix(head, "Host:") {
		head = "Host: api.example\r\n" + head
	}
	_, err = fmt.Fprintf(conn, "%s HTTP/1.1\r\n%s\r\n", line, head)
	must(p.t, err)
	return &sent{conn, p.t, fmt.Sprintf("%s with %.60q", line, headers), bufio.NewReader(conn)}
}

func (p *program) send(line string, headers ...string) response {
	p.t.Helper()
	s := p.begin(line, headers...)
	defer s.Close() //nolint:errcheck // the response has been read by then
	return s.response()
}

// head reads the status line and headers of the next response, which may be a 1xx response.
func (s *sent) head() *http.Response {
	s.t.Helper()
	r, err := http.ReadResponse(s.reader, nil)
	must(s.t, err)
	return r
}

func (s *sent) response() response {
	s.t.Helper()
	r := s.head()
	body, err := io.ReadAll(r.Body)
	must(s.t, err)
	return response{r, s.t, s.line, string(body)}
}

type response struct {
	*http.Response
	t          testing.TB
	line, body string
}

// want checks the response's status and gateway error code.
func (r response) want(status int, code string) response {
	r.t.Helper()
	var problem struct{ Code string }
	_ = json.Unmarshal([]byte(r.body), &problem) // any other body has no code
	if r.StatusCode != status || problem.Code != code {
		r.t.Fatalf("%s: got %d %s, want %d with code %q", r.line, r.StatusCode, r.body, status, code)
	}
	return r
}

func (r response) id() string { return r.Header.Get("X-Volcano-Request-Id") }

// wantHeaders checks the headers listed in want. Multiple values are joined by |, and "" means that the header is absent.
func wantHeaders(t testing.TB, got http.Header, want map[string]string) {
	t.Helper()
	for name, values := range want {
		if joined := strings.Join(got.Values(name), "|"); joined != values {
			t.Errorf("header %s: got %q, want %q; all headers: %v", name, joined, values, got)
		}
	}
}

func wantText(t testing.TB, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
}

// gate blocks a hook or the API until the test opens it.
type gate struct {
	t       testing.TB
	entered chan struct{}
	opened  chan struct{}
	open    func()
}

func newGate(t testing.TB) *gate {
	g := &gate{t: t, entered: make(chan struct{}, 100), opened: make(chan struct{})}
	g.open = sync.OnceFunc(func() { close(g.opened) })
	context.AfterFunc(t.Context(), g.open)
	return g
}

func (g *gate) pass() {
	g.entered <- struct{}{}
	<-g.opened
}

func (g *gate) filter(c *fiber.Ctx) error {
	g.pass()
	return c.Next()
}

func (g *gate) await() { receive(g.t, g.entered) }

func receive[T any](t testing.TB, from <-chan T) T {
	t.Helper()
	select {
	case value := <-from:
		return value
	case <-time.After(testTimeout):
		t.Fatal("timed out waiting for a hook or the API")
		panic("unreachable")
	}
}

func pass(c *fiber.Ctx) error { return c.Next() }

// doing returns a filter that calls do and then passes the request on.
func doing(do func(*fiber.Ctx)) fiber.Handler {
	return func(c *fiber.Ctx) error {
		do(c)
		return c.Next()
	}
}

// routeEach returns routes like /NAME: {auth: required, filters: [NAME]}. A name like a-b stands for two filters.
func routeEach(names ...string) (policy string) {
	for _, name := range names {
		policy += fmt.Sprintf("  /%s: {auth: required, filters: [%s]}\n", name, strings.ReplaceAll(name, "-", ", "))
	}
	return "routes:\n" + policy
}

func mint(t testing.TB, project uuid.UUID, id string) string {
	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: id, IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(t, err)
	return key
}

func listen(t testing.TB) net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	return listener
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
