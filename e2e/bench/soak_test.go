package bench

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

const (
	idHeader        = "X-Id"
	sizeHeader      = "X-Size"
	behaviourHeader = "X-Behaviour"
)

// soakTest puts mixed load on a gateway whose upstream misbehaves. Every request and response body repeats the request's
// id, so any mix-up between requests is detected.
type soakTest struct {
	t        *testing.T
	gateway  *harness.Gateway
	projects map[string]*harness.Client // by project id
}

// TestSoak looks for mixed-up responses and resource leaks.
func TestSoak(t *testing.T) {
	if *soak == 0 {
		t.Skip("takes long; run it with -soak 1h -timeout 2h -v")
	}
	s := &soakTest{t: t, projects: map[string]*harness.Client{}}
	upstream := httptest.NewServer(http.HandlerFunc(s.respond))
	t.Cleanup(upstream.Close)
	s.gateway = harness.Start(t, harness.Settings{
		"GATEWAY_PROXY_AUTH": "optional", "GATEWAY_UPSTREAM": upstream.URL, "GATEWAY_STORE": harness.StartVolatileRedis(t).URL(),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "default: {locks_per_minute: 1000000}\n"),
		"GATEWAY_AUDIT_LOG":   os.DevNull, // too large to keep
	})
	for range 3 {
		project := uuid.New()
		s.projects[project.String()] = s.gateway.Client(t, project)
	}
	kinds := []*struct {
		name             string
		send             func(id string) error
		finished, failed atomic.Int64 // failed counts expected errors only
	}{
		{name: "requests", send: s.request}, {name: "event streams", send: s.events}, {name: "WebSockets", send: s.webSocket},
		{name: "aborted requests", send: s.abort}, {name: "locks", send: s.lock},
	}
	before := fixture.ResourcesOf(t, s.gateway)
	ctx, cancel := context.WithTimeout(t.Context(), *soak)
	defer cancel()
	var workers sync.WaitGroup
	for _, kind := range kinds {
		for range 5 {
			workers.Go(func() {
				for ctx.Err() == nil {
					switch err := kind.send(uuid.NewString()); {
					case errors.Is(err, errClean):
						kind.failed.Add(1)
					case err != nil:
						t.Errorf("%s: %v", kind.name, err)
					}
					kind.finished.Add(1)
					time.Sleep(rand.N(50 * time.Millisecond)) // bounds the load
				}
			})
		}
	}
	var warm fixture.Resources
	for tenth := range 10 {
		time.Sleep(*soak / 10)
		now := fixture.ResourcesOf(t, s.gateway)
		if tenth == 0 {
			warm = now
		}
		t.Logf("%d goroutines, %d files, %d MiB", int(now.Goroutines), int(now.Files), int(now.Memory)>>20)
	}
	workers.Wait()
	for _, kind := range kinds {
		t.Logf("%s: %d, of which %d failed", kind.name, kind.finished.Load(), kind.failed.Load())
		if kind.finished.Load() < 2*kind.failed.Load() {
			t.Errorf("most %s failed, want at least half to succeed", kind.name)
		}
	}
	for _, c := range s.projects {
		c.HTTP.CloseIdleConnections()
	}
	http.DefaultClient.CloseIdleConnections()
	testkit.Eventually(t, "goroutines, open files and memory are back to normal", func() bool {
		now := fixture.ResourcesOf(t, s.gateway)
		return now.Goroutines <= before.Goroutines+5 && now.Files <= before.Files+5 && now.Memory <= warm.Memory+32<<20
	})
}

// errClean marks an expected failure that the client can distinguish from a complete response.
var errClean = errors.New("failed cleanly")

// content returns a body that is unique to one request.
func content(id string, size int) []byte {
	return bytes.Repeat([]byte(id), size/len(id)+1)[:size]
}

func randomSize() int {
	switch rand.IntN(50) {
	case 0:
		return rand.IntN(8 << 20)
	case 1, 2, 3, 4, 5, 6, 7, 8, 9:
		return rand.IntN(200 << 10)
	}
	return rand.IntN(4 << 10)
}

// respond is the upstream's handler.
func (s *soakTest) respond(w http.ResponseWriter, r *http.Request) {
	id, behaviour := r.Header.Get(idHeader), r.Header.Get(behaviourHeader)
	if client := s.projects[r.Header.Get("X-Volcano-Project-Id")]; client == nil || r.Header.Get(harness.AuthorizationHeader) != "Bearer "+client.Credential {
		s.t.Errorf("request %s reached the upstream with the wrong project or credential", id)
	}
	if behaviour != "early" {
		if body, err := io.ReadAll(r.Body); err == nil && !bytes.Equal(body, content(id, len(body))) {
			s.t.Errorf("request %s reached the upstream with the wrong body", id)
		}
	}
	size, _ := strconv.Atoi(r.Header.Get(sizeHeader))
	body := content(id, size)
	switch behaviour {
	case "", "early":
		if size%2 == 0 { // otherwise, a large body is chunked
			w.Header().Set("Content-Length", strconv.Itoa(size))
		}
		_, _ = w.Write(body) //nolint:gosec // the client is a test, and checks it
		return
	case "events":
		for n := range 10 {
			_, _ = fmt.Fprintf(w, "data: %s %d\n\n", id, n) //nolint:gosec // the client is a test, and checks it
			_ = http.NewResponseController(w).Flush()
			time.Sleep(rand.N(20 * time.Millisecond))
		}
		return
	}
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		s.t.Error(err)
		return
	}
	defer conn.Close() //nolint:errcheck // the gateway sees it
	complete := fmt.Sprintf("HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", size, body)
	head := strings.TrimSuffix(complete, string(body))
	const another = "HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\nanother"
	send := func(parts ...string) {
		for _, part := range parts {
			if _, err := io.WriteString(conn, part); err != nil {
				return
			}
			time.Sleep(rand.N(10 * time.Millisecond))
		}
	}
	switch behaviour {
	case "webSocket":
		send("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
		_, _ = io.Copy(conn, buffered) // until the client disconnects
	case "slow":
		send(head[:10], head[10:], string(body[:size/2]), string(body[size/2:]))
	case "closes":
		_, _ = io.WriteString(conn, complete)
	case "resets":
		send(head, string(body[:size/2]))
		_ = conn.(*net.TCPConn).SetLinger(0) //nolint:errcheck // a TCP connection
	case "invalid":
		send("HTTP/1.1 200 OK\r\nContent-Length: 7\r\nContent-Length: 8\r\n\r\nanother")
	case "more":
		send(complete+another, another)
	case "body after HEAD":
		send(head, another, another)
	}
}

// new returns a request with an id, from one of the projects.
func (s *soakTest) new(method, id, behaviour string, body []byte) (*harness.Client, *http.Request, error) {
	r, err := http.NewRequestWithContext(s.t.Context(), method, s.gateway.URL+"/"+id, bytes.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	r.Header.Set(idHeader, id)
	r.Header.Set(behaviourHeader, behaviour)
	r.Header.Set("Accept-Encoding", "identity")
	for _, client := range s.projects { // in random order
		r.Header.Set(harness.AuthorizationHeader, "Bearer "+client.Credential)
		return client, r, nil
	}
	return nil, nil, errors.New("no projects")
}

// request sends a request that triggers a random upstream behavior. The response must be complete unless the request is
// an upload, or the upstream resets the connection, responds early or sends an invalid response.
func (s *soakTest) request(id string) error {
	method := []string{http.MethodGet, http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut}[rand.IntN(5)]
	behaviour := []string{"", "", "", "", "early", "slow", "closes", "resets", "invalid", "more"}[rand.IntN(10)]
	size := randomSize()
	var upload []byte
	switch {
	case method == http.MethodHead:
		behaviour = []string{"", "body after HEAD"}[rand.IntN(2)]
	case behaviour == "more":
		size %= 4 << 10 // sent in one piece; no proxy could detect extra bytes that arrive later
	}
	if method == http.MethodPost || method == http.MethodPut {
		upload = content(id, randomSize())
	}
	client, r, err := s.new(method, id, behaviour, upload)
	if err != nil {
		return err
	}
	if rand.IntN(2) == 0 && len(upload) > 0 {
		r.ContentLength = -1
	}
	r.Header.Set(sizeHeader, strconv.Itoa(size))
	mayFail := behaviour == "resets" || behaviour == "invalid" || behaviour == "early" || upload != nil // an upload's connection may have been closed
	response, err := client.HTTP.Do(r)
	if err != nil {
		return clean(err, mayFail)
	}
	defer response.Body.Close() //nolint:errcheck // read to its end
	body, err := io.ReadAll(response.Body)
	if response.StatusCode == http.StatusBadGateway {
		return clean(errors.New(string(body)), mayFail)
	}
	want := content(id, size)
	if method == http.MethodHead {
		want = nil
	}
	switch {
	case response.StatusCode != http.StatusOK, !bytes.HasPrefix(want, body), err == nil && len(body) != len(want):
		return fmt.Errorf("%s, upstream %q: status %d, %d of %d bytes: %.100q", method, behaviour, response.StatusCode, len(body), len(want), body)
	case err != nil:
		return clean(err, mayFail)
	}
	return nil
}

func clean(err error, expected bool) error {
	if expected {
		return errClean
	}
	return err
}

// events reads an event stream. Some clients disconnect before it ends.
func (s *soakTest) events(id string) error {
	client, r, err := s.new(http.MethodGet, id, "events", nil)
	if err != nil {
		return err
	}
	response, err := client.HTTP.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close() //nolint:errcheck // the client may disconnect early
	lines := bufio.NewReader(response.Body)
	for n := range 5 + rand.IntN(6) {
		line, err := lines.ReadString('\n')
		if want := fmt.Sprintf("data: %s %d\n", id, n); err != nil || line != want {
			return fmt.Errorf("reading an event: got %q, want %q (error: %w)", line, want, err)
		}
		_, _ = lines.ReadString('\n') // the empty line; the next read shows an error
	}
	return nil
}

// webSocket sends messages that the upstream echoes.
func (s *soakTest) webSocket(id string) error {
	client, r, err := s.new(http.MethodGet, id, "webSocket", nil)
	if err != nil {
		return err
	}
	r.Header.Set("Connection", "Upgrade")
	r.Header.Set("Upgrade", "websocket")
	response, err := client.HTTP.Transport.RoundTrip(r) // a Client with a timeout hides the connection
	if err != nil {
		return err
	}
	defer response.Body.Close() //nolint:errcheck // done
	conn, ok := response.Body.(io.ReadWriter)
	if !ok {
		return clean(fmt.Errorf("status %d", response.StatusCode), response.StatusCode == http.StatusBadGateway) // the upstream closed a keep-alive connection
	}
	for range rand.IntN(20) {
		message := append([]byte{0x82, 126, 0x10, 0}, content(id, 0x1000)...)
		if _, err := conn.Write(message); err != nil {
			return err
		}
		echo := make([]byte, len(message))
		if _, err := io.ReadFull(conn, echo); err != nil || !bytes.Equal(echo, message) {
			return fmt.Errorf("echo: got %.100q (error: %w), want the message that was sent", echo, err)
		}
	}
	return nil
}

// abort disconnects while sending a request or receiving the response.
func (s *soakTest) abort(id string) error {
	_, r, err := s.new(http.MethodPost, id, []string{"", "slow", "early"}[rand.IntN(3)], content(id, 1<<20))
	if err != nil {
		return err
	}
	r.Header.Set(sizeHeader, strconv.Itoa(1<<20))
	ctx, cancel := context.WithTimeout(s.t.Context(), rand.N(20*time.Millisecond))
	defer cancel()
	// Avoid the project client's connections: after an aborted request, Go may return the same error for the
	// next request too.
	response, err := http.DefaultClient.Do(r.WithContext(ctx))
	if err != nil {
		return nil // as intended
	}
	defer response.Body.Close() //nolint:errcheck // the client is disconnecting
	if body, _ := io.ReadAll(response.Body); response.StatusCode == http.StatusOK && !bytes.HasPrefix(content(id, 1<<20), body) {
		return fmt.Errorf("response body: got %.100q, want a prefix of this request's content", body)
	}
	return nil
}

// lock acquires and releases a lock.
func (s *soakTest) lock(id string) error {
	for _, client := range s.projects { // in random order
		owner := uuid.New()
		for _, r := range []harness.Request{harness.Acquire(id, owner, 60), harness.Renew(id, owner, 60), harness.Release(id, owner)} {
			if response, err := client.Send(r); err != nil || response.Status >= http.StatusBadRequest {
				return fmt.Errorf("lock request: got %v (error: %w), want a success", response, err)
			}
		}
	}
	return nil
}
