package e2e

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// A gateway can crash, or close an idle connection, just as haproxy sends it a request. Some workers give up after one
// failed renewal, so haproxy must resend renewals. It must resend nothing else: a repeated force release, for example,
// could end the next holder's lease.
func TestBalancer_DocumentedHAProxyResendsOnlyUnansweredRenewals(t *testing.T) {
	t.Parallel()
	token := uuid.New()
	cases := []struct {
		name     string
		request  harness.Request
		status   int
		arrivals int
	}{
		{"renewal", harness.Renew("a", token, 30), http.StatusOK, 2},
		{"renewal with POST", harness.Acquire("b", token, 30).With("X-HTTP-Method-Override", "PATCH"), http.StatusOK, 2},
		{"acquire", harness.Acquire("c", token, 30), http.StatusBadGateway, 1},
		{"force release", harness.ForceRelease("d"), http.StatusBadGateway, 1},
	}

	for _, recipe := range []string{"../docs/production.md", "../deploy/haproxy/regional.cfg"} {
		for _, ending := range []connectionEnding{endByClose, endByReset} {
			gateways := &droppingGateways{ending: ending, arrivals: map[string]int{}}
			balancer := harness.New(t, nil) // never started; only used to create the client
			balancer.URL = "http://" + startHAProxyWith(t, "default_backend with_store", withStoreBackend(t, recipe),
				"server one "+gateways.start(t), "server two "+gateways.start(t))

			for _, c := range cases {
				got := balancer.Client(t, uuid.New()).Do(c.request)
				if arrivals := gateways.count(c.request.Path); got.Status != c.status || arrivals != c.arrivals {
					t.Errorf("%s, %s, connection %s: got status %d after %d attempts, want %d after %d",
						recipe, c.name, ending, got.Status, arrivals, c.status, c.arrivals)
				}
			}
		}
	}
}

// haproxy can send its only retry on another idle connection that is dead too. The manual states that limit, and
// suggests an option that removes it.
func TestBalancer_DocumentedOptionResendsRenewalsOnNewConnections(t *testing.T) {
	t.Parallel()
	section := harness.ReadFile(t, fixture.PageSection(t, "../docs/load-balancers.md", "When a gateway crashes"))
	advice := regexp.MustCompile("add\\s`(option [a-z-]+)`").FindStringSubmatch(section)
	if advice == nil {
		t.Fatalf("the manual suggests no option to add:\n%s", section)
	}

	for option, want := range map[string]int{"": http.StatusBadGateway, advice[1]: http.StatusOK} {
		balancer := harness.New(t, nil) // never started; only used to create the client
		balancer.URL = "http://" + startHAProxyWith(t, "default_backend with_store", withStoreBackend(t, "../deploy/haproxy/regional.cfg"), option,
			"server one "+startForgetfulGateway(t), "server two "+startForgetfulGateway(t))

		// The first two renewals leave an idle connection to each gateway.
		for i, want := range []int{http.StatusOK, http.StatusOK, want} {
			if got := balancer.Client(t, uuid.New()).Do(harness.Renew("a", uuid.New(), 30)).Status; got != want {
				t.Errorf("renewal %d with the extra line %q: got status %d, want %d", i+1, option, got, want)
			}
		}
	}
}

// startForgetfulGateway starts a mock that drops each connection on its second request, like a firewall that has
// forgotten an idle connection. It returns the mock's address.
func startForgetfulGateway(t *testing.T) string {
	var used sync.Map
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if _, isReused := used.LoadOrStore(r.RemoteAddr, true); isReused {
			panic(http.ErrAbortHandler)
		}
	}))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

// withStoreBackend returns a recipe's backend for lock requests, without its servers and their options.
func withStoreBackend(t *testing.T, recipe string) string {
	backend := regexp.MustCompile(`(?m)^backend with_store\b.*\n(  .*\n)+`).FindString(harness.ReadFile(t, recipe))
	if backend == "" {
		t.Fatalf("%s has no backend named with_store", recipe)
	}
	return regexp.MustCompile(`(?m)^  (default-)?server .*\n`).ReplaceAllString(backend, "")
}

// connectionEnding is how a mock gateway drops a connection.
type connectionEnding string

const (
	endByClose connectionEnding = "closed"
	endByReset connectionEnding = "reset"
)

// droppingGateways are mocks that drop the connection on the first request for each path and respond to later requests.
type droppingGateways struct {
	ending connectionEnding

	mu       sync.Mutex
	arrivals map[string]int // by path, across all the mocks
}

// start starts another mock and returns its address.
func (g *droppingGateways) start(t *testing.T) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // unread data would turn a close into a reset
		if g.record(r.URL.Path) > 1 {
			return
		}

		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		if tcp, ok := conn.(*net.TCPConn); ok && g.ending == endByReset {
			_ = tcp.SetLinger(0)
		}
		_ = conn.Close()
	}))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

// record counts a request and returns the path's new total.
func (g *droppingGateways) record(path string) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.arrivals[path]++
	return g.arrivals[path]
}

func (g *droppingGateways) count(path string) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.arrivals[path]
}
