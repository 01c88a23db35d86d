package locks

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// pipes records activity on the default transport's in-memory connections.
type pipes struct {
	mu     sync.Mutex
	opened int
	closed int
	probes []string // the path of each GET
	last   int      // number of the connection used by the last non-probe request, starting at 1
}

// usePipes connects the default transport to an in-memory server. The server responds to probes with status and body,
// or not at all if status is 0. It responds to all other requests with the status code given by failure.
func usePipes(t *testing.T, failure, status int, body string) *pipes {
	t.Helper()
	original := defaultTransport
	t.Cleanup(func() {
		time.Sleep(time.Hour) // ends all probes and idle connections
		synctest.Wait()       // orders their reads of defaultTransport before the write below
		defaultTransport = original
	})

	p := new(pipes)
	defaultTransport = original.Clone()
	defaultTransport.Proxy = nil
	defaultTransport.DialContext = func(context.Context, string, string) (net.Conn, error) {
		near, far := net.Pipe()
		go p.serve(far, func(r *http.Request) {
			const format = "HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s"
			if r.Method != http.MethodGet {
				fmt.Fprintf(far, format, failure, 0, "")
			} else if status != 0 {
				fmt.Fprintf(far, format, status, len(body), body)
			}
		})
		return near, nil
	}
	return p
}

func (p *pipes) serve(conn net.Conn, respond func(*http.Request)) {
	p.mu.Lock()
	p.opened++
	number := p.opened
	p.mu.Unlock()

	for reader := bufio.NewReader(conn); ; {
		r, err := http.ReadRequest(reader)
		p.record(number, r)
		if err != nil {
			return
		}
		respond(r)
	}
}

// record updates p for a request on the given connection. A nil request means that the connection was closed.
func (p *pipes) record(number int, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case r == nil:
		p.closed++
	case r.Method == http.MethodGet:
		p.probes = append(p.probes, r.URL.Path)
	default:
		p.last = number
	}
}

func TestConnections_SwitchOnlyAfterSuccessfulProbe(t *testing.T) {
	for name, c := range map[string]struct {
		failure, status    int
		body               string
		customTransport    bool
		probes, last, open int
	}{
		"gateway":             {failure: 502, status: 200, body: `{"held":true}`, probes: 3, last: 4, open: 2},
		"gateway over quota":  {failure: 504, status: 429, body: `{"code":"lock_rate_limited"}`, probes: 3, last: 4, open: 2},
		"gateway unavailable": {failure: 503, status: 503, body: `{"code":"lock_service_unavailable"}`, probes: 3, last: 1, open: 1},
		"non-gateway 200":     {failure: 503, status: 200, body: `{}`, probes: 3, last: 1, open: 1},
		"non-gateway 404":     {failure: 503, status: 404, probes: 3, last: 1, open: 1},
		"probe hangs":         {failure: 503, probes: 1, last: 1, open: 2},
		"no probe after 500":  {failure: 500, last: 1, open: 1},
		"custom transport":    {failure: 503, customTransport: true, last: 1, open: 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := usePipes(t, c.failure, c.status, c.body)
				client := New("http://gateway.test/api", "sk-key")
				if c.customTransport {
					client.HTTPClient.Transport = defaultTransport.Clone()
				}

				for range 10 {
					_ = client.send(t.Context(), request{method: http.MethodPatch, path: "/locks/job/lease"}, nil)
					time.Sleep(500 * time.Millisecond)
				}
				synctest.Wait()

				p.mu.Lock()
				defer p.mu.Unlock()
				if want := slices.Repeat([]string{"/api/locks/job"}, c.probes); !slices.Equal(p.probes, want) {
					t.Errorf("after five seconds of renewals: got probes %q, want %q", p.probes, want)
				}
				if open := p.opened - p.closed; p.last != c.last || open != c.open {
					t.Errorf("the last renewal used connection %d and %d are open; want %d and %d", p.last, open, c.last, c.open)
				}
			})
		})
	}
}
