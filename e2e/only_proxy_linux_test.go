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

	"github.com/project-locks/gateway/configs/certtest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// These tests need Linux, where every address in 127.0.0.0/8 is local. The balancer connects from 127.0.0.1.

const tcpSection = "Several machines, behind a TCP load balancer"

// tcpEdge is the manual's setup: two gateways with TLS, behind haproxy in TCP mode. Its API responds with the scheme and
// the address that it was told.
type tcpEdge struct {
	t        *testing.T
	project  uuid.UUID
	gateways []*gateway // not started yet
	front    *gateway   // what clients see
	config   string     // for haproxy
	port80   string     // the balancer's address for plain HTTP
	store    *redistest.Server
}

func newTCPEdge(t *testing.T) *tcpEdge {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Get("X-Forwarded-Proto"), " ", r.Header.Get("X-Forwarded-For")) //nolint:gosec // no browser reads it
	}))
	t.Cleanup(api.Close)

	e := &tcpEdge{t: t, project: uuid.New(), port80: redistest.FreeAddr(t), store: startRedis(t)}
	pair := certtest.Valid(t)
	shared := settings{
		"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": e.store.URL(), "GATEWAY_UPSTREAM": api.URL,
		"GATEWAY_TLS_CERT": writeFile(t, "tls.crt", pair.Cert), "GATEWAY_TLS_KEY": writeFile(t, "tls.key", pair.Key),
		"GATEWAY_POLICY_FILE": unlimited(t, e.project),
	}
	address := redistest.FreeAddr(t)
	e.front = &gateway{t: t, settings: shared, public: "https://" + address, roots: x509.NewCertPool(), traffic: &traffic{}}
	e.front.roots.AppendCertsFromPEM([]byte(pair.Cert))

	local := []string{":443", address, "bind :80", "bind " + e.port80, "maxconn 4000", "maxconn 100", "maxconn 500", "maxconn 10"}
	for _, host := range []string{"10.0.1.1", "10.0.1.2"} {
		public, admin := redistest.FreeAddr(t), redistest.FreeAddr(t)
		local = append(local, host+":8443 port 9090", public+" port "+strings.TrimPrefix(admin, "127.0.0.1:"))
		redirect := redistest.FreeAddr(t)
		local = append(local, host+":8080", redirect)

		g := command(t, onlyProxySettings(t, tcpSection, ":8443", public, ":9090", admin, ":8080", redirect, "10.0.0.0/28", "127.0.0.1"), "serve")
		maps.Copy(g.settings, shared)
		g.roots = e.front.roots
		e.gateways = append(e.gateways, g)
	}
	e.config = onlyProxyRecipe(t, tcpSection, "haproxy", local...)
	return e
}

// startBalancer starts haproxy as its service does, so that SIGUSR2 reloads the file.
func (e *tcpEdge) startBalancer(path string) *exec.Cmd {
	haproxy := exec.CommandContext(e.t.Context(), testkit.Program(e.t, "haproxy", "/usr/sbin"), "-W", "-db", "-f", path) //nolint:gosec // our own arguments
	haproxy.Cancel = func() error { return haproxy.Process.Signal(syscall.SIGTERM) }
	startPeer(e.t, haproxy, strings.TrimPrefix(e.front.public, "https://"))
	return haproxy
}

// reconnectFrom makes the client open a connection from a loopback address for each request.
func (c *client) reconnectFrom(ip string) *client {
	c.from(net.ParseIP(ip)).transport().TLSClientConfig = &tls.Config{RootCAs: c.gateway.roots}
	c.transport().DisableKeepAlives = true
	return c
}

func TestOnlyProxy_BehindATCPBalancer(t *testing.T) {
	t.Parallel()
	e := newTCPEdge(t)
	const blocked, office, worker = "127.0.1.7", "127.0.2.1", "127.0.3.1"
	lists := onlyProxyRecipe(t, "Block and allow IP addresses", "yaml", "203.0.113.", "127.0.1.", "198.51.100.", "127.0.2.", "192.0.2.", "127.0.3.",
		"6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11", e.project.String(), "routes:", "routes:\n  /: {auth: optional, ip_requests_per_minute: 3}")
	rewrite(t, e.front.settings["GATEWAY_POLICY_FILE"], lists)
	for _, g := range e.gateways {
		g.settings["GATEWAY_SHUTDOWN_DELAY"] = "0s"
		g.run()
	}
	e.startBalancer(writeFile(t, "haproxy.cfg", e.config))
	visitor := func(ip string) *client { return e.front.clientWith(t, "").reconnectFrom(ip) }

	// Each visitor has its own address and limit, and can't forge another.
	for i := range 20 {
		ip := fmt.Sprint("127.0.9.", 1+i)
		if r := visitor(ip).do(get("/").with("X-Forwarded-For", office)); r.body != "https "+ip {
			t.Errorf("from %s: %v; want the API to get https and that address", ip, r)
		}
	}
	visitor(blocked).do(get("/")).want(http.StatusForbidden, "forbidden").mentions(blocked)
	visitor(worker).do(get("/admin")).want(http.StatusForbidden, "forbidden").mentions(worker)
	visitor(office).do(get("/admin")).want(http.StatusUnauthorized, "unauthorized")

	// Only the balancer needs a header, and only at the public listener.
	one := e.gateways[0]
	one.client(t, e.project).reconnectFrom(worker).read("key").free()
	if r, err := one.clientWith(t, "").send(get("/")); err == nil {
		t.Errorf("from the balancer's address, without a header: %v; want a closed connection", r)
	}
	check := connect(t, &gateway{public: one.admin})
	_, _ = io.WriteString(check, "PROXY TCP4 127.0.0.9 127.0.0.1 1 2\r\nGET /readyz HTTP/1.1\r\nHost: localhost\r\n\r\n")
	if line, err := bufio.NewReader(check).ReadString('\n'); !strings.Contains(line, " 200 ") {
		t.Errorf("a health check with a header got %q, %v; want 200", line, err)
	}

	// A waiter that disconnects leaves the line.
	holder, token := e.front.client(t, e.project).reconnectFrom(worker), uuid.New()
	holder.acquire("key", token, 600).granted(http.StatusCreated)
	ctx, leave := context.WithCancel(t.Context())
	startWaiter(ctx, t, holder)
	leave()
	untilWaiting(t, holder, false)

	// Blocking the address ends a wait, but not the lease.
	status := startWaiter(t.Context(), t, holder)
	rewrite(t, e.front.settings["GATEWAY_POLICY_FILE"], strings.Replace(lists, blocked, worker, 1))
	if got := <-status; got != http.StatusForbidden {
		t.Errorf("a waiter whose address was blocked got %d, want 403", got)
	}
	for range e.gateways {
		holder.renew("key", token, 600).granted(http.StatusOK)
	}
	holder.release("key", token).want(http.StatusNoContent, "")
}

// startWaiter lets a request wait for the lock "key". The channel gets its status, or is closed if it gets none.
func startWaiter(ctx context.Context, t *testing.T, c *client) <-chan int {
	request, err := c.httpRequest(acquire("key", uuid.New(), 60).with("Prefer", "wait=55"))
	if err != nil {
		t.Fatal(err)
	}

	status := make(chan int, 1)
	go func() {
		defer close(status)
		if r, err := c.http.Do(request.WithContext(ctx)); err == nil {
			_ = r.Body.Close()
			status <- r.StatusCode
		}
	}()
	untilWaiting(t, c, true)
	return status
}

func untilWaiting(t *testing.T, c *client, want bool) {
	testkit.Eventually(t, fmt.Sprint("the lock has a waiter: ", want), func() bool {
		return strings.Contains(c.read("key").want(http.StatusOK, "").body, `"waiting":1`) == want
	})
}

func TestOnlyProxy_SwitchingOverFailsNoRequest(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	previous, err := previousBinary()
	if err != nil {
		t.Fatal(err)
	}

	e := newTCPEdge(t)
	for _, g := range e.gateways {
		g.program = previous
		delete(g.settings, "GATEWAY_PROXY_PROTOCOL_FROM")
		g.run()
	}
	path := writeFile(t, "haproxy.cfg", strings.ReplaceAll(e.config, " send-proxy-v2", ""))
	haproxy := e.startBalancer(path)

	const ip = "127.0.3.1"
	reconnecting, steady := e.front.client(t, e.project).reconnectFrom(ip), e.front.client(t, e.project)
	defer holdAndCall(t, reconnecting)()
	defer holdAndCall(t, steady)()

	e.restartWith(settings{"GATEWAY_PROXY_PROTOCOL_FROM": "127.0.0.1", "GATEWAY_PROXY_PROTOCOL_OPTIONAL": "true"})
	if !e.gateways[0].hasLogged("WARN", "served a connection without a PROXY header") {
		t.Errorf("the log doesn't name the peer without a header:\n%s", e.gateways[0].stderr)
	}

	rewrite(t, path, e.config)
	if err := haproxy.Process.Signal(syscall.SIGUSR2); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the API gets the client's address", func() bool { return reconnecting.do(get("/")).body == "https "+ip })

	e.restartWith(settings{"GATEWAY_PROXY_PROTOCOL_OPTIONAL": "false"})
}

// restartWith replaces the gateways with the one under test. It waits for each until the balancer uses it.
func (e *tcpEdge) restartWith(changes settings) {
	for _, g := range e.gateways {
		g.stop()
		g.program = ""
		maps.Copy(g.settings, changes)
		g.run()
		testkit.Eventually(e.t, "the gateway gets renewals", func() bool { return strings.Contains(g.stdout.String(), `"renew"`) })
	}
}

// holdAndCall renews a lock and calls the API until stop is called. It repeats no request, and fails the test if one fails.
func holdAndCall(t *testing.T, c *client) (stop func()) {
	key, token := uuid.NewString(), uuid.New()
	c.acquire(key, token, 30).granted(http.StatusCreated)

	var stopped atomic.Bool
	var working sync.WaitGroup
	working.Go(func() {
		// With an odd number of requests, each kind reaches both gateways.
		requests := []request{renew(key, token, 30), {method: http.MethodPost, path: "/", body: "text"}, read(key)}
		for i := 0; !stopped.Load(); i++ {
			if r, err := c.send(requests[i%len(requests)]); err != nil || r.status != http.StatusOK {
				t.Errorf("%v, %v; want 200", r, err)
			}
			time.Sleep(50 * time.Millisecond)
		}
	})
	return func() {
		stopped.Store(true)
		working.Wait()
	}
}
