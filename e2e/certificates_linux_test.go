package e2e

import (
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/certtest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// servedSerial returns the serial number of the certificate that a gateway serves for domain, or "" if a client would
// refuse it. It connects from an address that is no load balancer's.
func (g *gateway) servedSerial() string {
	dialer := tls.Dialer{
		NetDialer: &net.Dialer{Timeout: maxWait, LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 3, 1)}},
		Config:    &tls.Config{RootCAs: g.roots, ServerName: domain},
	}
	conn, err := dialer.DialContext(g.t.Context(), "tcp", strings.TrimPrefix(g.public, "https://"))
	if err != nil {
		return ""
	}
	defer conn.Close() //nolint:errcheck // nothing was sent

	return certtest.Serial(conn.(*tls.Conn).ConnectionState().PeerCertificates[0]) //nolint:errcheck // a tls.Dialer made it
}

// untilAllServe waits until the gateways serve one certificate, which isn't the old one, and returns its serial number.
func untilAllServe(t *testing.T, old string, gateways ...*gateway) (serial string) {
	t.Helper()
	testkit.Eventually(t, "all gateways serve the same new certificate", func() bool {
		serial = gateways[0].servedSerial()
		for _, g := range gateways[1:] {
			if g.servedSerial() != serial {
				return false
			}
		}
		return serial != "" && serial != old
	})
	return serial
}

// forDomain makes the client ask for domain, and open a connection for each request.
func (c *client) forDomain() *client {
	c.transport().TLSClientConfig.ServerName = domain
	c.transport().DisableKeepAlives = true
	return c
}

func TestCertificates_FailedOrderIsAProblemUntilAnyGatewaySucceeds(t *testing.T) {
	t.Parallel()
	port80 := redistest.FreeAddr(t)
	authority := startPebble(t, port80, 90*24*time.Hour)
	shared := settings{"GATEWAY_JWT_SECRET": newSecret(), "GATEWAY_STORE": pgtest.Start(t).URL(), "GATEWAY_REDIRECT_ADDR": "127.0.0.1:0"}

	// No challenge reaches the first gateway.
	first := command(t, shared, "serve")
	authority.use(first)
	first.run()
	testkit.Eventually(t, "the gateway reports the cause and the next attempt", func() bool {
		_, notices := first.adminGet("/notices")
		return strings.Contains(notices, "certificate_not_obtained") && strings.Contains(notices, "connection refused. The next attempt is at")
	})
	first.wantAdmin("/readyz", http.StatusOK, "can't be obtained")
	first.wantAdmin("/readyz/forwarding", http.StatusOK, "")

	second := command(t, shared, "serve")
	second.settings["GATEWAY_REDIRECT_ADDR"] = port80
	second.settings["GATEWAY_HTTP2"] = "true"
	authority.use(second)
	second.run()
	untilAllServe(t, "", second)

	overHTTP2 := second.client(t, uuid.New()).forDomain()
	overHTTP2.transport().Protocols = new(http.Protocols)
	overHTTP2.transport().Protocols.SetHTTP2(true) // and no other protocol
	overHTTP2.acquire("key", uuid.New(), 60).granted(http.StatusCreated)

	untilAllServe(t, "", first, second)
	first.client(t, uuid.New()).forDomain().acquire("key", uuid.New(), 60).granted(http.StatusCreated)
	first.wantAdmin("/metrics", http.StatusOK, "gateway_certificate_not_after_timestamp_seconds ")
	testkit.Eventually(t, "the problem ends", func() bool {
		_, notices := first.adminGet("/notices")
		return !strings.Contains(notices, "certificate")
	})
	authority.wantIssued("for two gateways", 1)
}

func TestCertificates_RenewalBehindABalancerFailsNoRequest(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	e := newTCPEdge(t)
	authority := startPebble(t, e.port80, 80*time.Second)
	e.front.roots = authority.roots
	e.startBalancer(writeFile(t, "haproxy.cfg", e.config))
	for _, g := range e.gateways {
		authority.use(g)
		g.settings["GATEWAY_SHUTDOWN_DELAY"] = "0s"
		g.run()
	}

	testkit.Eventually(t, "the balancer redirects", func() bool { return redirectOf(t, e.port80) == "308 https://"+domain+"/locks/key" })

	// The first order may fail before the balancer has noticed the gateways. A reload then ends the pause after that failure.
	for _, g := range e.gateways {
		testkit.Eventually(t, "each gateway has a certificate", func() bool {
			g.signal(syscall.SIGHUP)
			return g.servedSerial() != ""
		})
	}
	first := untilAllServe(t, "", e.gateways...)
	authority.wantIssued("after the start of two gateways", 1)

	stopWorker := holdAndCall(t, e.front.client(t, e.project).forDomain())
	time.Sleep(20 * time.Second) // so that the next wait is long enough for the renewal
	renewed := untilAllServe(t, first, e.gateways...)
	time.Sleep(time.Second) // a few more requests of the worker
	stopWorker()
	authority.wantIssued("after one renewal", 2)

	authority.kill()
	e.store.Kill()
	survivor := e.gateways[1]
	survivor.kill()
	survivor.run()
	if got := survivor.servedSerial(); got != renewed {
		t.Errorf("after a restart without the store and the authority, the gateway serves the certificate %q, want %s", got, renewed)
	}
}

// redirectOf returns the status and the location of a response to plain HTTP, or an error's text.
func redirectOf(t *testing.T, address string) string {
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address+"/locks/key", nil) // the URL is valid
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close() //nolint:errcheck // only read
	return fmt.Sprint(response.StatusCode, " ", response.Header.Get("Location"))
}

func TestCertificates_RenewAfterTheAuthorityHasForgottenTheAccount(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	port80 := redistest.FreeAddr(t)
	authority := startPebble(t, port80, 45*time.Second)
	g := command(t, settings{"GATEWAY_REDIRECT_ADDR": port80}, "serve")
	authority.use(g)
	g.run()
	first := untilAllServe(t, "", g)

	authority.kill()
	authority.run()
	untilAllServe(t, first, g)
}

func TestCertificates_RenewBehindACDNThatSendsEverythingToHTTPS(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	port80 := redistest.FreeAddr(t)
	g := command(t, settings{
		"GATEWAY_REDIRECT_ADDR": port80, "GATEWAY_HTTP2": "true", "GATEWAY_UPSTREAM": startSilentUpstream(t),
		"GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml", "blocked_ips: [127.0.0.1]\nroutes: {/: {auth: required}}"),
	}, "serve")

	// Pebble follows no redirect to another port, so the CDN forwards its requests.
	var origin atomic.Pointer[url.URL]
	origin.Store(&url.URL{Scheme: "http", Host: port80})
	transport := &http.Transport{ForceAttemptHTTP2: true}
	t.Cleanup(transport.CloseIdleConnections)
	cdn := httptest.NewServer(&httputil.ReverseProxy{Transport: transport, Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(origin.Load())
		r.Out.Host = r.In.Host
	}})
	t.Cleanup(cdn.Close)

	authority := startPebble(t, cdn.Listener.Addr().String(), 30*time.Second)
	transport.TLSClientConfig = &tls.Config{RootCAs: authority.roots, ServerName: domain}
	authority.use(g)
	g.run()
	first := untilAllServe(t, "", g)

	origin.Store(&url.URL{Scheme: "https", Host: strings.TrimPrefix(g.public, "https://")})
	untilAllServe(t, first, g)

	// The policy still applies to every other request.
	for _, c := range []struct{ method, host string }{{http.MethodGet, "customer.example.test"}, {http.MethodPost, domain}} {
		response := httptest.NewRecorder()
		cdn.Config.Handler.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), c.method, "http://"+c.host+"/.well-known/acme-challenge/token", nil))
		if response.Code != http.StatusForbidden {
			t.Errorf("%s of a challenge at %s got %d %s, want 403 for the blocked address", c.method, c.host, response.Code, response.Body)
		}
	}
}

// TestCertificates_SwitchFromFilesFailsNoHandshake follows the recipe in docs/https.md.
func TestCertificates_SwitchFromFilesFailsNoHandshake(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	e := newTCPEdge(t)
	for _, g := range e.gateways {
		g.run()
	}

	// The balancer sends port 80 to the additional gateway.
	additional := command(t, e.gateways[0].settings, "serve")
	redirects := redistest.FreeAddr(t)
	maps.Copy(additional.settings, settings{
		"GATEWAY_ADDR": "127.0.0.1:0", "GATEWAY_ADMIN_ADDR": "127.0.0.1:0", "GATEWAY_REDIRECT_ADDR": redirects, "GATEWAY_SHUTDOWN_DELAY": "0s",
	})
	server := codeBlocks(t, pageSection(t, "../docs/https.md", "Switch from certificate files"), "haproxy")[0]
	withoutServers, _, _ := strings.Cut(e.config, "server one "+e.gateways[0].settings["GATEWAY_REDIRECT_ADDR"])
	e.startBalancer(writeFile(t, "haproxy.cfg", withoutServers+strings.Replace(server, "10.0.1.3:8080", redirects, 1)+"\n"))

	worker := e.front.client(t, e.project).reconnectFrom("127.0.3.1")
	worker.transport().TLSClientConfig.InsecureSkipVerify = true // the files are for another name than the new certificate
	stopWorker := holdAndCall(t, worker)

	authority := startPebble(t, e.port80, 90*24*time.Hour)
	authority.use(additional)
	additional.run()
	testkit.Eventually(t, "the additional gateway has its certificate", func() bool { return additional.hasLogged("INFO", "certificate loaded") })

	for _, g := range e.gateways {
		authority.use(g) // from its next start on
	}
	e.restartWith(nil)
	stopWorker()

	additional.stop()
	untilAllServe(t, "", e.gateways...)
	authority.wantIssued("after the switch", 1)
}
