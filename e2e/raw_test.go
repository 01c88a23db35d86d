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
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/testkit"
)

// target is a gateway that gets bytes no client library would send. None of them may change the lock
// "key" or acquire another one.
type target struct {
	*gateway
	client *client
	store  *redis.Client
	owner  uuid.UUID // of the lock "key"
	marker string    // sent in every request; must never be in a response or a log
	before usage
}

func newTarget(t *testing.T) *target {
	t.Helper()
	project, server := uuid.New(), startRedis(t)
	g := start(t, settings{"GATEWAY_STORE": server.URL(), "GATEWAY_POLICY_FILE": unlimited(t, project), "GATEWAY_LOG_LEVEL": "debug"})
	s := &target{gateway: g, client: g.client(t, project), store: server.Client(t), owner: uuid.New()}
	s.marker = "marker" + strings.ReplaceAll(uuid.NewString(), "-", "")
	s.client.acquire("key", s.owner, 3600).granted(http.StatusCreated)
	s.before = g.usage()
	return s
}

// The headers of a valid request from the lock's owner.
func (s *target) bearer() string { return authorization + ": Bearer " + s.client.credential + "\r\n" }
func (s *target) token() string  { return lockTokenHeader + ": " + s.owner.String() + "\r\n" }

// request returns the head of a valid request, with more headers.
func (s *target) request(line string, headers ...string) string {
	return s.anonymous(line, append([]string{s.bearer(), s.token()}, headers...)...)
}

// anonymous is request without a credential and a lock token.
func (s *target) anonymous(line string, headers ...string) string {
	return line + "\r\nHost: gateway\r\nX-" + s.marker + ": " + s.marker + "\r\n" + strings.Join(headers, "") + "\r\n"
}

// rawCase is what a client writes to a connection, and what it must get.
type rawCase struct {
	name   string
	text   string
	want   []int // statuses of the responses
	closed bool  // then the gateway closes the connection; otherwise it accepts another request
}

// TestRawRequests writes each case to a connection. The responses must have our format and not quote
// the request, and locks must not change.
func TestRawRequests(t *testing.T) {
	t.Parallel()
	s := newTarget(t)
	state, records := s.client.read("key").body, s.records(t)
	for _, c := range s.cases() {
		t.Run(c.name, func(t *testing.T) {
			s.send(t, c)
			if got := s.client.read("key").body; got != state {
				t.Fatalf("the lease changed from %s to %s", state, got)
			}
			if got := s.records(t); !slices.Equal(got, records) {
				t.Fatalf("the store changed from %v to %v", records, got)
			}
		})
	}
	s.wantHealthy(t)
}

// records returns the names of everything the projects have in Redis.
func (s *target) records(t *testing.T) []string {
	t.Helper()
	names, err := s.store.Keys(t.Context(), "{*-*}:*").Result() // of projects: the audit history does change
	if err != nil {
		t.Fatal(err)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return strings.Contains(name, uuid.Nil.String()) }) // health checks
	slices.Sort(names)
	return names
}

func (s *target) send(t *testing.T, c rawCase) {
	t.Helper()
	conn := connect(t, s.gateway)
	go func() { _, _ = io.WriteString(conn, c.text) }() // the gateway may close the connection earlier
	var seen bytes.Buffer
	in := bufio.NewReader(io.TeeReader(conn, &seen))
	for i, status := range c.want {
		r, body, err := readResponse(in, strings.HasPrefix(c.text, "HEAD "))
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
			t.Errorf("after the last response: %q, %v; want a closed connection", more, err)
		}
	} else {
		id := uuid.NewString() // shows that this is the response to this request
		fmt.Fprint(conn, s.request("GET /locks/key HTTP/1.1", requestIDHeader+": "+id+"\r\n"))
		if r, body, err := readResponse(in, false); err != nil || r.StatusCode != http.StatusOK || r.Header.Get(requestIDHeader) != id {
			t.Errorf("the next request on the connection: %v %s, %v", r, body, err)
		}
	}
	if s.isQuotedIn(seen.String()) {
		t.Errorf("the response quotes the request: %q", &seen)
	}
}

// checkRaw checks what all responses have in common, whichever layer wrote them.
func checkRaw(r *http.Response, body []byte) error {
	if r.StatusCode == http.StatusContinue {
		return nil
	}
	var p problem
	switch {
	case r.StatusCode >= http.StatusInternalServerError:
		return fmt.Errorf("%d %s", r.StatusCode, body)
	case uuid.Validate(r.Header.Get(requestIDHeader)) != nil:
		return fmt.Errorf("%d with request id %q", r.StatusCode, r.Header.Get(requestIDHeader))
	case r.StatusCode < http.StatusBadRequest || r.Request.Method == http.MethodHead:
		return nil
	case json.Unmarshal(body, &p) != nil || p.Code == "" || p.Error == "" || r.Header.Get("Content-Type") != "application/json":
		return fmt.Errorf("%d with type %q: %s", r.StatusCode, r.Header.Get("Content-Type"), body)
	}
	return nil
}

func (s *target) isQuotedIn(text string) bool {
	return strings.Contains(strings.ToLower(text), s.marker) || strings.Contains(text, s.client.credential)
}

// wantHealthy fails the test unless the gateway works, has freed what it used, and has logged neither
// an error nor a part of a request.
func (s *target) wantHealthy(t *testing.T) {
	t.Helper()
	s.wantAdmin("/healthz", http.StatusOK, "")
	owner := uuid.New()
	s.client.acquire("another", owner, 60).granted(http.StatusCreated)
	s.client.release("another", owner).want(http.StatusNoContent, "")
	s.client.http.CloseIdleConnections()
	s.wantUsage(t, s.before)
	for _, line := range s.stderr.lines() {
		if s.isQuotedIn(line) || strings.Contains(line, `"level":"ERROR"`) {
			t.Errorf("the service log has %s", line)
		}
	}
	for _, line := range s.stdout.lines() {
		r, err := parseRecord(line)
		delete(r, "lock_key") // shows invalid keys on purpose
		if rest, _ := json.Marshal(r); err != nil || s.isQuotedIn(string(rest)) {
			t.Errorf("the audit log has %s", line)
		}
	}
	if _, metrics := s.adminGet("/metrics"); s.isQuotedIn(metrics) {
		t.Errorf("the metrics quote a request:\n%s", metrics)
	}
}

// usage is what the process uses, according to its metrics.
type usage struct{ goroutines, files, memory float64 }

func (g *gateway) usage() usage {
	g.t.Helper()
	_, text := g.adminGet("/metrics")
	value := func(name string) float64 {
		_, rest, _ := strings.Cut(text, "\n"+name+" ")
		number, _, _ := strings.Cut(rest, "\n")
		n, err := strconv.ParseFloat(number, 64)
		if err != nil {
			g.t.Fatalf("%s: %v", name, err)
		}
		return n
	}
	return usage{value("go_goroutines"), value("process_open_fds"), value("process_resident_memory_bytes")}
}

// wantUsage waits until the process uses about as much as before.
func (g *gateway) wantUsage(t *testing.T, before usage) {
	t.Helper()
	const more, moreMemory = 30, 250 << 20 // the race detector needs much
	var now usage
	defer func() { t.Logf("before: %.0f; now: %.0f", before, now) }()
	testkit.Eventually(t, "goroutines, open files and memory are back to normal", func() bool {
		http.DefaultClient.CloseIdleConnections()
		now = g.usage()
		return now.goroutines <= before.goroutines+more && now.files <= before.files+more && now.memory <= before.memory+moreMemory
	})
}
