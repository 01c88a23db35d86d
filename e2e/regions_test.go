package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/internal/testkit/relay"
)

const regionsPage = "../docs/regions.md"

// link is a relay to a server with simulated latency. It tracks its connections and can close them.
type link struct {
	address string

	mu    sync.Mutex
	conns []linkConn
}

// linkConn is a client's connection to a link.
type linkConn struct {
	*net.TCPConn
	ended chan struct{} // closed when the link stops relaying the connection
}

func startLink(t *testing.T, server string) *link {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	l := &link{address: listener.Addr().String()}
	distant := relay.Distant(t, server, 40*time.Millisecond)
	go func() {
		for near, err := listener.AcceptTCP(); err == nil; near, err = listener.AcceptTCP() {
			conn := linkConn{TCPConn: near, ended: make(chan struct{})}
			l.mu.Lock()
			l.conns = append(l.conns, conn)
			l.mu.Unlock()

			go func() {
				defer close(conn.ended)
				pipe(near, distant)
			}()
		}
	}()
	return l
}

// pipe connects a client with a server until either closes its connection.
func pipe(client net.Conn, address string) {
	defer client.Close()                    //nolint:errcheck // may be closed already
	server, err := net.Dial("tcp", address) //nolint:noctx // connects immediately
	if err != nil {
		return
	}

	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}

// opened returns the number of connections so far.
func (l *link) opened() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.conns)
}

// closeAndAwaitHAProxy closes the link's side of each connection, and waits until haproxy has noticed and closed its
// side. Until then, haproxy can send a renewal on one dead connection and its only retry on another, as
// TestBalancer_DocumentedOptionResendsRenewalsOnNewConnections shows.
func (l *link) closeAndAwaitHAProxy(t *testing.T) {
	t.Helper()
	l.mu.Lock()
	conns := slices.Clone(l.conns)
	l.mu.Unlock()

	for _, conn := range conns {
		_ = conn.CloseWrite() // fails if the connection has already ended
		testkit.Receive(t, conn.ended, "haproxy to close its side of the connection")
	}
}

// regions is a gateway in the home region and one in a remote region, behind haproxy configured as in the manual.
type regions struct {
	home    *harness.Gateway
	front   *harness.Gateway // haproxy's address, which clients connect to
	link    *link            // between haproxy and the home gateway
	project uuid.UUID
}

// startRegions starts both regions. extra has additional settings for the home gateway, and adapt edits the haproxy
// configuration.
func startRegions(t *testing.T, extra harness.Settings, adapt func(recipe string) string) regions {
	testkit.Program(t, "haproxy")
	section := fixture.PageSection(t, regionsPage, "Locks from another region")
	pair := certtest.Valid(t)
	certificate := harness.WriteFile(t, "cert.pem", pair.Cert)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(pair.Cert))
	store := pgtest.Start(t).URL()
	secret := harness.NewSecret()

	atHome := harness.Settings{
		"GATEWAY_STORE":      store,
		"GATEWAY_JWT_SECRET": secret,
		"GATEWAY_UPSTREAM":   fixture.StartStaticAPI(t, http.StatusOK, "home"),
	}
	local := strings.NewReplacer("/etc/gateway/home.pem", certificate, "/etc/gateway/home-key.pem", harness.WriteFile(t, "key.pem", pair.Key),
		"10.2.0.2", "127.0.0.1", "=4s", "=0s")
	for line := range strings.FieldsSeq(local.Replace(fixture.CodeBlocks(t, section, "sh")[0])) {
		name, value, _ := strings.Cut(line, "=")
		atHome[name] = value
	}
	maps.Copy(atHome, extra)
	home := harness.New(t, atHome)
	home.Roots = roots
	home.Run()
	regional := harness.Start(t, harness.Settings{
		"GATEWAY_STORE":      store,
		"GATEWAY_JWT_SECRET": secret,
		"GATEWAY_UPSTREAM":   fixture.StartStaticAPI(t, http.StatusOK, "regional"),
	})

	// Each region has only one gateway here, so drop the configuration lines for the second servers.
	l := startLink(t, strings.TrimPrefix(home.URL, "https://"))
	address := redistest.FreeAddr(t)
	adminPort := func(g *harness.Gateway) string { return " port " + g.AdminURL[strings.LastIndex(g.AdminURL, ":")+1:] }
	config := strings.NewReplacer(
		":443", address, "site.pem", harness.WriteFile(t, "site.pem", pair.Cert+pair.Key), "home-ca.pem", certificate,
		"10.1.0.11:8080 port 9090", l.address+adminPort(home),
		"10.2.0.11:8080 port 9090", strings.TrimPrefix(regional.URL, "http://")+adminPort(regional),
		"timeout check 5s", "timeout check 20s", // for a busy machine
	).Replace(regexp.MustCompile(`  server two .*\n`).ReplaceAllString(adapt(harness.ReadFile(t, "../deploy/haproxy/regional.cfg")), ""))
	if strings.Contains(config, " 10.") {
		t.Fatalf("the recipe has an address that this test doesn't replace:\n%s", config)
	}
	harness.StartServer(t, exec.CommandContext(t.Context(), "haproxy", "-db", "-f", harness.WriteFile(t, "haproxy.cfg", config)), address) //nolint:gosec // our own arguments

	front := home.Via("https://" + address)
	return regions{home: home, front: front, link: l, project: uuid.New()}
}

// visitor returns a new client in the remote region. Its IP address differs from haproxy's.
func (r regions) visitor(t *testing.T) *harness.Client {
	c := r.front.Client(t, r.project)
	from := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}
	c.HTTP.Transport.(*http.Transport).DialContext = from.DialContext //nolint:errcheck // a panic fails the test
	return c
}

func TestRegions_DocumentedHAProxyRoutesLocksToHomeRegion(t *testing.T) {
	t.Parallel()
	r := startRegions(t, nil, func(recipe string) string { return recipe })
	owner := uuid.New()
	wantAPI := func(q harness.Request, want string) {
		t.Helper()
		if got := r.visitor(t).Do(q); got.Status != http.StatusOK || got.Body != want {
			t.Errorf("%s with the headers %v got %v, want the API %q", q.Path, q.Header, got, want)
		}
	}

	// Only lock requests and fenced requests go to the home gateway, which sees the visitor's address.
	held := r.visitor(t).Acquire("report", owner, 600).Granted(http.StatusCreated)
	wantAPI(harness.Get("/page").With("X-Volcano-Fence", fmt.Sprint("report=", held.Token)), "home")
	wantAPI(harness.Get("/page"), "regional")
	wantAPI(harness.Get("/doors/locks"), "regional")
	testkit.Eventually(t, "home's audit log has the visitor's address", func() bool {
		return strings.Contains(r.home.Stdout.String(), `"client":"127.0.0.2"`)
	})

	// New clients reuse the open connections. Each haproxy thread may open its own if the existing one is busy.
	const clients = 12
	for range clients {
		r.visitor(t).Renew("report", owner, 600).Granted(http.StatusOK)
	}
	before := r.link.opened()
	if before > clients/2 {
		t.Errorf("%d consecutive clients opened %d connections to the home gateway, want about one", clients, before)
	}

	// Once haproxy has noticed that its idle connections are closed, it opens a new one.
	r.link.closeAndAwaitHAProxy(t)
	r.visitor(t).Renew("report", owner, 600).Granted(http.StatusOK)
	if r.link.opened() == before {
		t.Error("the renewal didn't use a new connection to home")
	}

	// A waiter that is killed leaves the queue.
	operator := r.home.Client(t, r.project)
	hasWaiter := func() bool { return strings.Contains(operator.Read("report").Body, `"waiting":1`) }
	waiter := r.visitor(t)
	waiting, err := waiter.HTTPRequest(harness.Acquire("report", uuid.New(), 600).With("Prefer", "wait=55"))
	if err != nil {
		t.Fatal(err)
	}
	conn, err := tls.Dial("tcp", waiting.URL.Host, &tls.Config{RootCAs: r.front.Roots}) //nolint:noctx // connects immediately
	if err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	if err := waiting.Write(conn); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the waiter is in the queue", hasWaiter)
	_ = conn.Close()
	testkit.Eventually(t, "the waiter has left the queue", func() bool { return !hasWaiter() })
	if left := time.Since(began); left > 50*time.Second {
		t.Errorf("the waiter stayed in the queue for %v, want it removed before its wait timed out", left)
	}
}
