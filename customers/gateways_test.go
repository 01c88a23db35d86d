package customers_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/customers"
)

// reply is a canned response. The zero value drops the connection instead.
type reply struct {
	status int
	body   string
}

var (
	emptyList    = reply{http.StatusOK, `{"projects": [], "next_cursor": ""}`}
	bareNotFound = reply{http.StatusNotFound, `{"error": "Not found.", "code": "not_found"}`}
	notApplied   = reply{http.StatusServiceUnavailable, `{"error": "No.", "code": "lock_service_unavailable", "outcome": "not_applied"}`}
)

// fakeGateway has one reply for the project list and one for all other calls.
type fakeGateway struct {
	url string

	mu           sync.Mutex
	list, others reply
	methods      []string
}

func startFake(t *testing.T, list, others reply) *fakeGateway {
	g := &fakeGateway{list: list, others: others}
	server := httptest.NewServer(g)
	t.Cleanup(server.Close)
	g.url = server.URL
	return g
}

func (g *fakeGateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.methods = append(g.methods, r.Method)

	reply := g.others
	if r.URL.Path == "/registry/projects" {
		reply = g.list
	}
	if reply.status == 0 {
		panic(http.ErrAbortHandler)
	}
	w.WriteHeader(reply.status)
	fmt.Fprint(w, reply.body)
}

func (g *fakeGateway) failWith(r reply) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.list = r
	g.others = r
}

func (g *fakeGateway) wantCalls(t *testing.T, want ...string) {
	t.Helper()
	g.mu.Lock()
	defer g.mu.Unlock()
	if !slices.Equal(g.methods, want) {
		t.Errorf("the gateway received %v, want %v", g.methods, want)
	}
}

func clientOf(t *testing.T, urls ...string) *customers.Client {
	t.Helper()
	c, err := customers.New(strings.Join(urls, ","), "sk-manager")
	must(t, err)
	t.Cleanup(c.HTTPClient.CloseIdleConnections)
	return c
}

func TestClient_DoesNotMistakeAnUnknownPathForAMissingCustomer(t *testing.T) {
	t.Parallel()
	c := clientOf(t, startFake(t, emptyList, bareNotFound).url)

	wantKind(t, "Get", errorOf(c.Get(t.Context(), uuid.New())), customers.ErrNoRegistry)
	wantKind(t, "Remove", errorOf(c.Remove(t.Context(), uuid.New())), customers.ErrNoRegistry)
}

func TestClient_DetectsAMissingRegistry(t *testing.T) {
	t.Parallel()
	for name, upstream := range map[string]reply{"404": bareNotFound, "200": {http.StatusOK, `{"ok": true}`}} {
		t.Run(name, func(t *testing.T) {
			g := startFake(t, upstream, upstream)
			c := clientOf(t, g.url)
			wantKind(t, "Remove", errorOf(c.Remove(t.Context(), uuid.New())), customers.ErrNoRegistry)
			g.wantCalls(t, "GET")

			wantKind(t, "Get", errorOf(c.Get(t.Context(), uuid.New())), customers.ErrNoRegistry)
			wantKind(t, "Quota", errorOf(c.Quota(t.Context(), uuid.New())), customers.ErrNoRegistry)
		})
	}
}

func TestClient_TakesABalancersRateLimitAsUnavailable(t *testing.T) {
	t.Parallel()
	for name, body := range map[string]string{"HTML": "<h1>Too Many Requests</h1>", "its own code": `{"code": "throttled"}`} {
		t.Run(name, func(t *testing.T) {
			c := clientOf(t, startFake(t, emptyList, reply{http.StatusTooManyRequests, body}).url)
			wantKind(t, "Get", errorOf(c.Get(t.Context(), uuid.New())), customers.ErrUnavailable)
			wantKind(t, "Add", errorOf(c.Add(t.Context(), uuid.New())), customers.ErrUnavailable)
		})
	}
}

func TestClient_LeavesAConnectionThatWentSilent(t *testing.T) {
	t.Parallel()
	unanswered, giveUp := context.WithCancel(t.Context())
	defer giveUp()

	var silent atomic.Value // the first connection's address
	balancer := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case silent.CompareAndSwap(nil, r.RemoteAddr):
			giveUp()
			<-r.Context().Done()
		case silent.Load() == r.RemoteAddr:
			t.Errorf("the next call used the silent %s connection, want a new one", r.Proto)
		default:
			fmt.Fprint(w, emptyList.body)
		}
	}))
	balancer.EnableHTTP2 = true
	balancer.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}, MinVersion: tls.VersionTLS12}
	balancer.StartTLS()
	t.Cleanup(balancer.Close)

	c := clientOf(t, balancer.URL)
	roots := x509.NewCertPool()
	roots.AddCert(balancer.Certificate())
	transport, _ := c.HTTPClient.Transport.(*http.Transport)
	transport.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}

	wantKind(t, "Check on the silent connection", c.Check(unanswered), customers.ErrUnavailable)
	must(t, c.Check(t.Context()))
}

func TestClient_RepeatsOnlyHarmlessWritesAfterAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	g := startFake(t, emptyList, reply{})
	c := clientOf(t, g.url)

	wantKind(t, "IssueKey", errorOf(c.IssueKey(t.Context(), uuid.New(), customers.KeyOptions{})), customers.ErrUnknownOutcome)
	wantKind(t, "Add", errorOf(c.Add(t.Context(), uuid.New())), customers.ErrUnknownOutcome)
	g.wantCalls(t, "GET", "POST", "GET", "PUT", "GET", "PUT")
}

func TestClient_LeavesAGatewayThatFailsWrites(t *testing.T) {
	t.Parallel()
	s := newShop(t, "{}", withManagers())
	failing := startFake(t, emptyList, notApplied)
	c := s.clientAt(deadURL(t)+","+failing.url+","+s.serve(), "registry.manage")
	must(t, c.Check(t.Context()))
	failing.failWith(notApplied)

	wantKind(t, "the first Add", errorOf(c.Add(t.Context(), uuid.New())), customers.ErrUnavailable)
	must(t, errorOf(c.Add(t.Context(), uuid.New())))
	failing.wantCalls(t, "GET", "PUT", "GET")
}

func TestClient_LeavesAGatewayThatRefusesItsKey(t *testing.T) {
	t.Parallel()
	s := newShop(t, "{}", withManagers())
	refusal := reply{http.StatusUnauthorized, `{"error": "No.", "code": "unauthorized"}`}
	outdated := startFake(t, refusal, refusal)

	c := s.clientAt(outdated.url+","+s.serve(), "registry.manage")
	must(t, errorOf(c.Add(t.Context(), uuid.New())))
	outdated.wantCalls(t, "GET")

	err := clientOf(t, outdated.url, deadURL(t)).Check(t.Context())
	if want := strings.TrimPrefix(outdated.url, "http://") + ": No. (401"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("Check with the other gateway down: got %v, want an error that contains %q", err, want)
	}
}

func TestClient_HasOneKindOfErrorForSeveralGateways(t *testing.T) {
	t.Parallel()
	noRegistry := startFake(t, bareNotFound, bareNotFound).url
	wantKind(t, "Check with one gateway down", clientOf(t, noRegistry, deadURL(t)).Check(t.Context()), customers.ErrUnavailable)
	wantKind(t, "Check without any registry", clientOf(t, noRegistry, startFake(t, bareNotFound, bareNotFound).url).Check(t.Context()), customers.ErrNoRegistry)
}

func TestClient_ReportsARefusedKeyAlongsideAnOutage(t *testing.T) {
	t.Parallel()
	forbidden := reply{http.StatusForbidden, `{"error": "Not a manager.", "code": "forbidden"}`}
	c := clientOf(t, startFake(t, notApplied, notApplied).url, startFake(t, forbidden, forbidden).url)

	err := c.Check(t.Context())
	wantKind(t, "Check", err, customers.ErrUnavailable)
	if response, ok := errors.AsType[*customers.Error](err); !ok || response.Status != http.StatusForbidden {
		t.Errorf("the response in the error %q: got %v, want the 403", err, response)
	}
}
