package locks

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"slices"
	"strings"
	"sync"
	"testing"
)

// Actions that the balancer can take on a request.
const (
	forward      = "forward"
	drop         = "drop"          // close the connection without forwarding, as if it had been closed while idle
	dropResponse = "drop response" // close the connection after the gateway applies the request
	timeOut      = "time out"      // close the connection with a 408, as if it had timed out while idle
	refuse       = "refuse"
)

// balancer is a fake load balancer that applies one scripted action per request. Once the script runs out, it
// forwards every request to the gateway.
type balancer struct {
	FakeGateway

	mu      sync.Mutex
	script  []string
	methods []string // methods of the requests received since the script was set
}

// startBalancer returns a balancer and a client that hasn't connected to it yet.
func startBalancer(t *testing.T) (*balancer, *Client) {
	t.Helper()
	b := &balancer{}
	server := httptest.NewServer(b)
	t.Cleanup(server.Close)

	transport := defaultTransport.Clone()
	transport.Proxy = nil
	client := New(server.URL, "sk-key")
	client.HTTPClient = &http.Client{Transport: transport}
	return b, client
}

func (b *balancer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch b.next(r.Method) {
	case drop:
		panic(http.ErrAbortHandler)
	case dropResponse:
		b.FakeGateway.ServeHTTP(httptest.NewRecorder(), r)
		panic(http.ErrAbortHandler)
	case timeOut:
		w.Header().Set("Connection", "close")
		w.WriteHeader(http.StatusRequestTimeout)
	case refuse:
		reply(w, http.StatusTooManyRequests, map[string]any{"code": "lock_rate_limited"})
	default:
		b.FakeGateway.ServeHTTP(w, r)
	}
}

func (b *balancer) next(method string) (action string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.methods = append(b.methods, method)
	if len(b.script) > 0 {
		action, b.script = b.script[0], b.script[1:]
	}
	return action
}

// setScript sets the script and clears the recorded requests.
func (b *balancer) setScript(script ...string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.script = script
	b.methods = nil
}

func (b *balancer) wantRequests(t *testing.T, want string) {
	t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	if !slices.Equal(b.methods, strings.Fields(want)) {
		t.Errorf("the balancer got the requests %v, want %s", b.methods, want)
	}
}

func TestRepeat_ResendsAcquireAfterBrokenConnection(t *testing.T) {
	for name, c := range map[string]struct {
		script   []string
		requests string
		fails    string // substring of the expected error; empty if the work should run
	}{
		"closed while idle":    {script: []string{drop}, requests: "POST POST DELETE"},
		"closed with a 408":    {script: []string{timeOut}, requests: "POST POST DELETE"},
		"response lost":        {script: []string{dropResponse}, requests: "POST POST DELETE"},
		"broken twice":         {script: []string{drop, dropResponse}, requests: "POST POST DELETE", fails: "no response"},
		"granted, then a 429":  {script: []string{dropResponse, refuse}, requests: "POST POST DELETE", fails: "lock_rate_limited"},
		"refused on first try": {script: []string{refuse}, requests: "POST", fails: "lock_rate_limited"},
	} {
		t.Run(name, func(t *testing.T) {
			b, client := startBalancer(t)
			wantHeld(t, client, false) // leaves an idle connection
			b.setScript(c.script...)

			ran := false
			err := client.WithLock(t.Context(), "job", func(context.Context, *Lease) error { ran = true; return nil }, Wait(0))

			if ran != (c.fails == "") || ran != (err == nil) || !strings.Contains(fmt.Sprint(err), c.fails) {
				t.Errorf("WithLock returned %v, and the work ran: %v; want the error %q", err, ran, c.fails)
			}
			b.wantRequests(t, c.requests)
			wantHeld(t, client, false)
		})
	}
}

func TestRepeat_DoesNotResendIfNewConnectionBreaks(t *testing.T) {
	b, client := startBalancer(t)
	b.setScript(drop)
	if _, err := client.Acquire(t.Context(), "job", Wait(0)); err == nil {
		t.Error("Acquire succeeded, want a connection error")
	}
	b.wantRequests(t, "POST DELETE")
}

// If one idle connection was closed, the others probably were too.
func TestRepeat_ResendsOnNewConnection(t *testing.T) {
	b, client := startBalancer(t)
	var bodies []io.ReadCloser
	for range 2 { // each unread response keeps its connection busy
		response, err := client.do(t.Context(), request{method: http.MethodGet, path: "/locks/job"}, "sk-key")
		if err != nil {
			t.Fatal(err)
		}
		bodies = append(bodies, response.Body)
	}
	for _, body := range bodies {
		_, _ = io.Copy(io.Discard, body)
		_ = body.Close()
	}

	var reused []bool
	trace := &httptrace.ClientTrace{GotConn: func(info httptrace.GotConnInfo) { reused = append(reused, info.Reused) }}
	b.setScript(drop)
	_, err := client.AcquireDetached(httptrace.WithClientTrace(t.Context(), trace), "job", Wait(0))
	if err != nil || !slices.Equal(reused, []bool{true, false}) {
		t.Errorf("AcquireDetached: got error %v and connection reuse per attempt %v, want no error and [true false]", err, reused)
	}
}

func TestRepeat_ResentReleaseSucceedsIfLockHasNewHolder(t *testing.T) {
	b, client := startBalancer(t)
	lease, err := client.Acquire(t.Context(), "job")
	if err != nil {
		t.Fatal(err)
	}

	// Give the lock to a new holder, which can happen once the gateway has applied the first release attempt.
	if err := client.Free(t.Context(), "job", lease.FencingToken); err != nil {
		t.Fatal(err)
	}
	if _, err := client.AcquireDetached(t.Context(), "job"); err != nil {
		t.Fatal(err)
	}

	b.setScript(drop)
	if err := lease.Release(t.Context()); err != nil {
		t.Errorf("Release returned %v, want no error", err)
	}
}

func TestRepeat_ResentAcquireReturnsHeldError(t *testing.T) {
	b, client := startBalancer(t)
	if _, err := client.AcquireDetached(t.Context(), "job"); err != nil {
		t.Fatal(err)
	}

	b.setScript(drop)
	_, err := client.Acquire(t.Context(), "job", Wait(0))
	if _, held := errors.AsType[*HeldError](err); !held {
		t.Errorf("Acquire returned %v, want a HeldError", err)
	}
}

// The first attempt frees the lock, so the retry gets lock_changed. Returning that would imply that Free had no effect.
func TestRepeat_FreeReturnsConnectionErrorAfterLostResponse(t *testing.T) {
	b, client := startBalancer(t)
	lease, err := client.AcquireDetached(t.Context(), "job")
	if err != nil {
		t.Fatal(err)
	}

	b.setScript(dropResponse)
	if err := client.Free(t.Context(), "job", lease.FencingToken); err == nil || hasCode(err, codeChanged) {
		t.Errorf("Free returned %v, want a connection error", err)
	}
	b.wantRequests(t, "DELETE DELETE")
}

func TestRepeat_DoesNotResendWaitingAcquiresOrJobReports(t *testing.T) {
	for _, r := range []request{
		{method: http.MethodPost, header: map[string]string{"Prefer": "wait=25"}},
		{method: http.MethodDelete, header: map[string]string{headerJob: "failed"}},
		{method: http.MethodDelete, header: map[string]string{headerJob: "succeeded"}},
	} {
		b, client := startBalancer(t)
		wantHeld(t, client, false)

		b.setScript(dropResponse)
		r.path = "/locks/job/lease"
		if err := client.send(t.Context(), r, nil); err == nil {
			t.Errorf("%s with %v succeeded, want a connection error", r.method, r.header)
		}
		b.wantRequests(t, r.method)
	}
}

func TestRepeat_ResendsRenewalThatDoesNotWait(t *testing.T) {
	b, client := startBalancer(t)
	wantHeld(t, client, false)

	b.setScript(drop, refuse)
	r := request{method: http.MethodPatch, path: "/locks/job/lease", header: map[string]string{"Prefer": "wait=0"}}
	_ = client.send(t.Context(), r, nil)
	b.wantRequests(t, "PATCH PATCH")
}
