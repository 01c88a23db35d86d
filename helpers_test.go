package gateway_test

import (
	"cmp"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/gatewaytest"
	"github.com/project-locks/gateway/internal/testkit"
)

const testSecret = "0123456789abcdef0123456789abcdef"

// site is a gateway in one of its two roles: inside an app, or in front of one.
type site struct {
	*gatewaytest.Embedded

	t          *testing.T
	policyFile string
	log, audit *testkit.Log
	url        string // empty until the site is served
}

// newSite returns a gateway that audits every request. In the policy, PROJECT stands for the default project of Key.
func newSite(t *testing.T, policy string, env ...string) *site {
	t.Helper()
	return newSiteWith(t, policy, gateway.Config{Env: env})
}

// newSiteWith is like newSite, but starts from the given config.
func newSiteWith(t *testing.T, policy string, config gateway.Config) *site {
	t.Helper()
	s := &site{t: t, policyFile: filepath.Join(t.TempDir(), "policy.yaml"), log: &testkit.Log{}, audit: &testkit.Log{}}
	project := uuid.New()
	must(t, os.WriteFile(s.policyFile, []byte(strings.ReplaceAll(policy, "PROJECT", project.String())), 0o600))

	config.Secret = testSecret
	config.PolicyFile = s.policyFile
	config.Env = append([]string{"GATEWAY_AUDIT_FORWARDED=all"}, config.Env...)
	config.AuditLog = s.audit
	config.Logger = s.log.Logger()

	s.Embedded = gatewaytest.New(t, config)
	s.Project = project
	return s
}

func (s *site) setPolicy(policy string) {
	s.t.Helper()
	must(s.t, os.WriteFile(s.policyFile, []byte(strings.ReplaceAll(policy, "PROJECT", s.Project.String())), 0o600))
	s.Reload()
}

func newApp(config fiber.Config) *fiber.App {
	config.DisableStartupMessage = true
	return fiber.New(config)
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	return listener
}

// serveApp serves an app until the test ends, and returns its URL.
func serveApp(t *testing.T, app *fiber.App) string {
	t.Helper()
	listener := listen(t)
	testkit.ServeApp(t, app, listener)
	return "http://" + listener.Addr().String()
}

// open sends a request such as "GET /a" with its target unchanged. headers holds name-value pairs.
func (s *site) open(line, key string, body io.Reader, headers ...string) *http.Response {
	s.t.Helper()
	method, target, _ := strings.Cut(line, " ")
	request, err := http.NewRequestWithContext(s.t.Context(), method, s.url, body)
	must(s.t, err)

	path, query, _ := strings.Cut(target, "?")
	request.URL.RawQuery = query
	if strings.HasPrefix(path, "//") { // net/http would take Opaque for a host
		request.URL.Path = path
	} else {
		request.URL.Opaque = path
	}

	if key != "" {
		request.Header.Set("Authorization", "Bearer "+key)
	}
	for pair := range slices.Chunk(headers, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	return s.do(request)
}

func (s *site) do(request *http.Request) *http.Response {
	s.t.Helper()
	transport := &http.Transport{}
	response, err := transport.RoundTrip(request)
	must(s.t, err)
	s.t.Cleanup(func() {
		_ = response.Body.Close()
		transport.CloseIdleConnections()
	})
	return response
}

// want sends a request without a body, checks the status and returns the response's body.
func (s *site) want(status int, line, key string, headers ...string) string {
	s.t.Helper()
	response := s.open(line, key, nil, headers...)
	body := readAll(s.t, response)
	if response.StatusCode != status {
		s.t.Errorf("%s: got status %d, want %d: %s", line, response.StatusCode, status, body)
	}
	return body
}

// fence acquires a lock and returns the value for X-Volcano-Fence.
func (s *site) fence(lock, key string) string {
	s.t.Helper()
	response := s.open("POST /locks/"+lock+"/lease", key, strings.NewReader(`{"ttl_seconds": 600}`), "X-Volcano-Lock-Token", uuid.NewString())
	var lease struct {
		Token json.Number `json:"fencing_token"`
	}
	must(s.t, json.Unmarshal([]byte(readAll(s.t, response)), &lease))
	return lock + "=" + lease.Token.String()
}

// bill is a project's usage of the API.
type bill struct{ Requests, Failed, Limited, Credits int }

func (s *site) billOf(project uuid.UUID) bill {
	s.t.Helper()
	recorder := httptest.NewRecorder()
	request := httptest.NewRequestWithContext(s.t.Context(), http.MethodGet, "http://localhost/usage?project="+project.String(), nil)
	s.Admin().ServeHTTP(recorder, request)

	var rows []bill
	if err := json.Unmarshal(recorder.Body.Bytes(), &rows); err != nil {
		s.t.Fatalf("GET /usage: got %d %s, want a list", recorder.Code, recorder.Body)
	}
	return cmp.Or(rows...)
}

// events returns the audit events of a request, once the log has at least one.
func (s *site) events(requestID string) (events []audit.Event) {
	s.t.Helper()
	testkit.Eventually(s.t, "request "+requestID+" is audited", func() bool { return s.audit.Count(requestID) > 0 })
	for line := range strings.Lines(s.audit.String()) {
		var e audit.Event
		if must(s.t, json.Unmarshal([]byte(line), &e)); e.RequestID == requestID {
			events = append(events, e)
		}
	}
	return events
}

func readAll(t *testing.T, response *http.Response) string {
	t.Helper()
	body, err := io.ReadAll(response.Body)
	must(t, err)
	return string(body)
}

func sendOK(c *fiber.Ctx) error { return c.SendString("ok") }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
