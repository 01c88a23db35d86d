package e2e

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// These tests need Linux, where every address in 127.0.0.0/8 is local. The balancer connects from 127.0.0.1.

const tcpSection = "Several machines, behind a TCP load balancer"

// tcpEdge is the setup from the manual: two gateways with TLS, behind haproxy in TCP mode. Its API echoes the forwarded
// scheme and client address.
type tcpEdge struct {
	t        *testing.T
	project  uuid.UUID
	gateways []*harness.Gateway // not started yet
	front    *harness.Gateway   // the balancer's address, which clients connect to
	config   string             // for haproxy
	port80   string             // the balancer's address for plain HTTP
	store    *redistest.Server
}

func newTCPEdge(t *testing.T) *tcpEdge {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Get("X-Forwarded-Proto"), " ", r.Header.Get("X-Forwarded-For")) //nolint:gosec // no browser reads it
	}))
	t.Cleanup(api.Close)

	e := &tcpEdge{t: t, project: uuid.New(), port80: redistest.FreeAddr(t), store: harness.StartRedis(t)}
	pair := certtest.Valid(t)
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_STORE": e.store.URL(), "GATEWAY_PROXY_AUTH": "optional", "GATEWAY_UPSTREAM": api.URL,
		"GATEWAY_TLS_CERT": harness.WriteFile(t, "tls.crt", pair.Cert), "GATEWAY_TLS_KEY": harness.WriteFile(t, "tls.key", pair.Key),
		"GATEWAY_POLICY_FILE": fixture.Unlimited(t, e.project),
	}
	address := redistest.FreeAddr(t)
	e.front = harness.New(t, shared).Via("https://" + address)
	e.front.Roots = x509.NewCertPool()
	e.front.Roots.AppendCertsFromPEM([]byte(pair.Cert))

	local := []string{":443", address, "bind :80", "bind " + e.port80, "maxconn 4000", "maxconn 100", "maxconn 500", "maxconn 10"}
	for _, host := range []string{"10.0.1.1", "10.0.1.2"} {
		public, admin := redistest.FreeAddr(t), redistest.FreeAddr(t)
		local = append(local, host+":8443 port 9090", public+" port "+strings.TrimPrefix(admin, "127.0.0.1:"))
		redirect := redistest.FreeAddr(t)
		local = append(local, host+":8080", redirect)

		g := harness.New(t, onlyProxySettings(t, tcpSection, ":8443", public, ":9090", admin, ":8080", redirect, "10.0.0.0/28", "127.0.0.1"))
		maps.Copy(g.Settings, shared)
		g.Roots = e.front.Roots
		e.gateways = append(e.gateways, g)
	}
	e.config = onlyProxyRecipe(t, tcpSection, "haproxy", local...)
	return e
}

// startBalancer starts haproxy in master-worker mode, like its system service, so that SIGUSR2 reloads the configuration.
func (e *tcpEdge) startBalancer(path string) *exec.Cmd {
	haproxy := exec.CommandContext(e.t.Context(), testkit.Program(e.t, "haproxy", "/usr/sbin"), "-W", "-db", "-f", path) //nolint:gosec // our own arguments
	haproxy.Cancel = func() error { return haproxy.Process.Signal(syscall.SIGTERM) }
	harness.StartServer(e.t, haproxy, strings.TrimPrefix(e.front.URL, "https://"))
	return haproxy
}

// reconnectFrom makes the client open a new connection from the given loopback address for each request.
func reconnectFrom(c *harness.Client, ip string) *harness.Client {
	transportOf(c.From(net.ParseIP(ip))).TLSClientConfig = &tls.Config{RootCAs: c.Gateway.Roots}
	transportOf(c).DisableKeepAlives = true
	return c
}

func TestOnlyProxy_BehindATCPBalancer(t *testing.T) {
	t.Parallel()
	e := newTCPEdge(t)
	const blocked, office, worker = "127.0.1.7", "127.0.2.1", "127.0.3.1"
	section := fixture.PageSection(t, "../docs/blocking.md", "Block and allow IP addresses")
	lists := strings.NewReplacer(
		"203.0.113.", "127.0.1.", "198.51.100.", "127.0.2.", "192.0.2.", "127.0.3.",
		"6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11", e.project.String(), "routes:", "routes:\n  /: {auth: optional, ip_requests_per_minute: 3}",
		"/admin: {", "/admin: {auth: required, ", // these gateways don't have the default GATEWAY_PROXY_AUTH
	).Replace(fixture.CodeBlocks(t, section, "yaml")[0])
	harness.Rewrite(t, e.front.Settings["GATEWAY_POLICY_FILE"], lists)
	for _, g := range e.gateways {
		g.Settings["GATEWAY_SHUTDOWN_DELAY"] = "0s"
		g.Run()
	}
	e.startBalancer(harness.WriteFile(t, "haproxy.cfg", e.config))
	visitor := func(ip string) *harness.Client { return reconnectFrom(e.front.ClientWith(t, ""), ip) }

	// Each visitor has its own address and limit, and can't forge another.
	for i := range 20 {
		ip := fmt.Sprint("127.0.9.", 1+i)
		if r := visitor(ip).Do(harness.Get("/").With("X-Forwarded-For", office)); r.Body != "https "+ip {
			t.Errorf("request from %s: got %v; want the API to get https and that address", ip, r)
		}
	}
	visitor(blocked).Do(harness.Get("/")).Want(http.StatusForbidden, "forbidden").Mentions(blocked)
	visitor(worker).Do(harness.Get("/admin")).Want(http.StatusForbidden, "forbidden").Mentions(worker)
	visitor(office).Do(harness.Get("/admin")).Want(http.StatusUnauthorized, "unauthorized")

	// Only the balancer must send a PROXY header, and only to the public listener.
	one := e.gateways[0]
	reconnectFrom(one.Client(t, e.project), worker).Read("key").Free()
	if r, err := one.ClientWith(t, "").Send(harness.Get("/")); err == nil {
		t.Errorf("from the balancer's address, without a PROXY header: got %v; want a closed connection", r)
	}
	check := harness.Connect(t, one.Via(one.AdminURL))
	_, _ = io.WriteString(check, "PROXY TCP4 127.0.0.9 127.0.0.1 1 2\r\nGET /readyz HTTP/1.1\r\nHost: localhost\r\n\r\n")
	if line, err := bufio.NewReader(check).ReadString('\n'); !strings.Contains(line, " 200 ") {
		t.Errorf("a health check with a PROXY header got %q, %v; want 200", line, err)
	}

	// A waiter that disconnects leaves the queue.
	holder, token := reconnectFrom(e.front.Client(t, e.project), worker), uuid.New()
	holder.Acquire("key", token, 600).Granted(http.StatusCreated)
	ctx, leave := context.WithCancel(t.Context())
	startWaiter(ctx, t, holder)
	leave()
	untilWaiting(t, holder, false)

	// Blocking the address ends a wait, but not the lease.
	status := startWaiter(t.Context(), t, holder)
	harness.Rewrite(t, e.front.Settings["GATEWAY_POLICY_FILE"], strings.Replace(lists, blocked, worker, 1))
	if got := <-status; got != http.StatusForbidden {
		t.Errorf("a waiter whose address was blocked got %d, want 403", got)
	}
	for range e.gateways {
		holder.Renew("key", token, 600).Granted(http.StatusOK)
	}
	holder.Release("key", token).Want(http.StatusNoContent, "")
}

// startWaiter sends a request that waits for the lock "key". The channel receives the response status, or is closed if there
// is no response.
func startWaiter(ctx context.Context, t *testing.T, c *harness.Client) <-chan int {
	request, err := c.HTTPRequest(harness.Acquire("key", uuid.New(), 60).With("Prefer", "wait=55"))
	if err != nil {
		t.Fatal(err)
	}

	status := make(chan int, 1)
	go func() {
		defer close(status)
		if r, err := c.HTTP.Do(request.WithContext(ctx)); err == nil {
			_ = r.Body.Close()
			status <- r.StatusCode
		}
	}()
	untilWaiting(t, c, true)
	return status
}

func untilWaiting(t *testing.T, c *harness.Client, want bool) {
	testkit.Eventually(t, fmt.Sprint("the lock has a waiter: ", want), func() bool {
		return strings.Contains(c.Read("key").Want(http.StatusOK, "").Body, `"waiting":1`) == want
	})
}

func TestOnlyProxy_EnablesProxyProtocolWithoutDowntime(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	previous := harness.PreviousBinary(t)

	e := newTCPEdge(t)
	for _, g := range e.gateways {
		g.Program = previous
		delete(g.Settings, "GATEWAY_PROXY_PROTOCOL_FROM")
		g.Run()
	}
	path := harness.WriteFile(t, "haproxy.cfg", strings.ReplaceAll(e.config, " send-proxy-v2", ""))
	haproxy := e.startBalancer(path)

	const ip = "127.0.3.1"
	reconnecting, steady := reconnectFrom(e.front.Client(t, e.project), ip), e.front.Client(t, e.project)
	defer holdAndCall(t, reconnecting)()
	defer holdAndCall(t, steady)()

	e.restartWith(harness.Settings{"GATEWAY_PROXY_PROTOCOL_FROM": "127.0.0.1", "GATEWAY_PROXY_PROTOCOL_OPTIONAL": "true"})
	if !hasLogged(e.gateways[0], "WARN", "served a connection without a PROXY header") {
		t.Errorf("the log doesn't name the peer without a header:\n%s", e.gateways[0].Stderr)
	}

	harness.Rewrite(t, path, e.config)
	if err := haproxy.Process.Signal(syscall.SIGUSR2); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the API gets the client's address", func() bool { return reconnecting.Do(harness.Get("/")).Body == "https "+ip })

	e.restartWith(harness.Settings{"GATEWAY_PROXY_PROTOCOL_OPTIONAL": "false"})
}

// restartWith restarts each gateway with the binary under test and the changed settings, and waits until the balancer sends
// it traffic.
func (e *tcpEdge) restartWith(changes harness.Settings) {
	for _, g := range e.gateways {
		g.Stop()
		g.Program = harness.Binary()
		maps.Copy(g.Settings, changes)
		g.Run()
		testkit.Eventually(e.t, "the gateway gets renewals", func() bool { return strings.Contains(g.Stdout.String(), `"renew"`) })
	}
}

// holdAndCall renews a lock and calls the API until stop is called. It never retries, so any failed request fails the test.
func holdAndCall(t *testing.T, c *harness.Client) (stop func()) {
	key, token := uuid.NewString(), uuid.New()
	c.Acquire(key, token, 30).Granted(http.StatusCreated)

	var stopped atomic.Bool
	var working sync.WaitGroup
	working.Go(func() {
		// With an odd number of requests, each kind reaches both gateways.
		requests := []harness.Request{harness.Renew(key, token, 30), {Method: http.MethodPost, Path: "/", Body: "text"}, harness.Read(key)}
		for i := 0; !stopped.Load(); i++ {
			if r, err := c.Send(requests[i%len(requests)]); err != nil || r.Status != http.StatusOK {
				t.Errorf("request while holding the lock: got %v, %v; want 200", r, err)
			}
			time.Sleep(50 * time.Millisecond)
		}
	})
	return func() {
		stopped.Store(true)
		working.Wait()
	}
}
