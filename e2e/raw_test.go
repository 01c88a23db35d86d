package e2e

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// target is a gateway that receives bytes no client library would send. No such request may change the lock "key" or acquire
// another one.
type target struct {
	*harness.Gateway
	t      *testing.T
	client *harness.Client
	store  *redis.Client
	owner  uuid.UUID // owner of the lock "key"
	marker string    // sent in every request; must never be in a response or a log
	before fixture.Resources
}

func newTarget(t *testing.T) *target {
	t.Helper()
	project, server := uuid.New(), harness.StartRedis(t)
	g := harness.Start(t, harness.Settings{
		"GATEWAY_STORE":       server.URL(),
		"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project),
		"GATEWAY_LOG_LEVEL":   "debug",
	})
	s := &target{t: t, Gateway: g, client: g.Client(t, project), store: server.Client(t), owner: uuid.New()}
	s.marker = "marker" + strings.ReplaceAll(uuid.NewString(), "-", "")
	s.client.Acquire("key", s.owner, 3600).Granted(http.StatusCreated)
	s.before = fixture.ResourcesOf(t, g)
	return s
}

// The headers of a valid request from the lock's owner.
func (s *target) bearer() string {
	return harness.AuthorizationHeader + ": Bearer " + s.client.Credential + "\r\n"
}
func (s *target) token() string { return harness.LockTokenHeader + ": " + s.owner.String() + "\r\n" }

// request returns the request line and headers of a valid request, plus the given headers.
func (s *target) request(line string, headers ...string) string {
	return s.anonymous(line, append([]string{s.bearer(), s.token()}, headers...)...)
}

// anonymous is like request, but omits the credential and the lock token.
func (s *target) anonymous(line string, headers ...string) string {
	return line + "\r\nHost: gateway\r\nX-" + s.marker + ": " + s.marker + "\r\n" + strings.Join(headers, "") + "\r\n"
}

// rawCase is the text that a client writes to a connection and the responses it must get.
type rawCase struct {
	name   string
	text   string
	want   []int // statuses of the responses
	closed bool  // whether the gateway then closes the connection instead of accepting another request
}

// TestRawRequests writes each case to a connection. The responses must use the gateway's format and must not echo the
// request, and no lock may change.
func TestRawRequests(t *testing.T) {
	t.Parallel()
	s := newTarget(t)
	state, records := s.client.Read("key").Body, s.records(t)
	for _, c := range s.cases() {
		t.Run(c.name, func(t *testing.T) {
			s.send(t, c)
			if got := s.client.Read("key").Body; got != state {
				t.Fatalf("the lease changed from %s to %s", state, got)
			}
			if got := s.records(t); !slices.Equal(got, records) {
				t.Fatalf("the store changed from %v to %v", records, got)
			}
		})
	}
	s.wantHealthy(t)
}

// records returns the names of all Redis keys that belong to projects.
func (s *target) records(t *testing.T) []string {
	t.Helper()
	names, err := s.store.Keys(t.Context(), "{*-*}:*").Result() // project keys only, since the audit history does change
	if err != nil {
		t.Fatal(err)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return strings.Contains(name, uuid.Nil.String()) }) // health checks
	slices.Sort(names)
	return names
}

func (s *target) send(t *testing.T, c rawCase) {
	t.Helper()
	conn := harness.Connect(t, s.Gateway)
	go func() { _, _ = io.WriteString(conn, c.text) }() // the gateway may close the connection earlier
	var seen bytes.Buffer
	in := bufio.NewReader(io.TeeReader(conn, &seen))
	for i, status := range c.want {
		r, body, err := harness.ReadResponse(in, strings.HasPrefix(c.text, "HEAD "))
		if err == nil && r.StatusCode != status {
			err = errors.New("wrong status")
		}
		if err == nil {
			err = checkRaw(r, body)
		}
		if err != nil {
			t.Fatalf("response %d: %v, want %d: %q", i+1, err, status, &seen)
		}
	}
	if c.closed {
		if more, err := io.ReadAll(in); len(more) > 0 || err != nil && !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("after the last response: got %q, %v; want a closed connection", more, err)
		}
	} else {
		id := uuid.NewString() // proves that the response belongs to this request
		fmt.Fprint(conn, s.request("GET /locks/key HTTP/1.1", harness.RequestIDHeader+": "+id+"\r\n"))
		if r, body, err := harness.ReadResponse(in, false); err != nil || r.StatusCode != http.StatusOK || r.Header.Get(harness.RequestIDHeader) != id {
			t.Errorf("the next request on the connection: got %v %s, %v; want 200 with request ID %s", r, body, err, id)
		}
	}
	if s.isQuotedIn(seen.String()) {
		t.Errorf("the response quotes the request: %q", &seen)
	}
}

// checkRaw checks the properties that every response must have, whichever layer wrote it.
func checkRaw(r *http.Response, body []byte) error {
	if r.StatusCode == http.StatusContinue {
		return nil
	}
	var p harness.ErrorBody
	switch {
	case r.StatusCode >= http.StatusInternalServerError:
		return fmt.Errorf("%d %s", r.StatusCode, body)
	case uuid.Validate(r.Header.Get(harness.RequestIDHeader)) != nil:
		return fmt.Errorf("%d with request id %q", r.StatusCode, r.Header.Get(harness.RequestIDHeader))
	case r.StatusCode < http.StatusBadRequest || r.Request.Method == http.MethodHead:
		return nil
	case json.Unmarshal(body, &p) != nil || p.Code == "" || p.Error == "" || r.Header.Get("Content-Type") != "application/json":
		return fmt.Errorf("%d with type %q: %s", r.StatusCode, r.Header.Get("Content-Type"), body)
	}
	return nil
}

func (s *target) isQuotedIn(text string) bool {
	return strings.Contains(strings.ToLower(text), s.marker) || strings.Contains(text, s.client.Credential)
}

// wantHealthy fails the test unless the gateway still works, has released its resources, and has logged no errors and no
// request content.
func (s *target) wantHealthy(t *testing.T) {
	t.Helper()
	s.WantAdmin("/healthz", http.StatusOK, "")
	owner := uuid.New()
	s.client.Acquire("another", owner, 60).Granted(http.StatusCreated)
	s.client.Release("another", owner).Want(http.StatusNoContent, "")
	s.client.HTTP.CloseIdleConnections()
	fixture.WantResources(t, s.Gateway, s.before)
	for _, line := range s.Stderr.Lines() {
		if s.isQuotedIn(line) || strings.Contains(line, `"level":"ERROR"`) {
			t.Errorf("the service log has an error or request content: %s", line)
		}
	}
	for _, line := range s.Stdout.Lines() {
		r, err := harness.ParseRecord(line)
		delete(r, "lock_key") // shows invalid keys on purpose
		if rest, _ := json.Marshal(r); err != nil || s.isQuotedIn(string(rest)) {
			t.Errorf("the audit log has an invalid line or request content: %s", line)
		}
	}
	if _, metrics := s.AdminGet("/metrics"); s.isQuotedIn(metrics) {
		t.Errorf("the metrics quote a request:\n%s", metrics)
	}
}
