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
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
	"github.com/project-locks/gateway/internal/testkit/pgtest"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// servedSerial returns the serial number of the certificate that a gateway serves for domain, or "" if a client would
// reject it. It connects from an address that doesn't belong to a load balancer.
func servedSerial(t *testing.T, g *harness.Gateway) string {
	dialer := tls.Dialer{
		NetDialer: &net.Dialer{Timeout: harness.MaxWait, LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 3, 1)}},
		Config:    &tls.Config{RootCAs: g.Roots, ServerName: domain},
	}
	conn, err := dialer.DialContext(t.Context(), "tcp", strings.TrimPrefix(g.URL, "https://"))
	if err != nil {
		return ""
	}
	defer conn.Close() //nolint:errcheck // nothing was sent

	return certtest.Serial(conn.(*tls.Conn).ConnectionState().PeerCertificates[0]) //nolint:errcheck // a tls.Dialer made it
}

// untilAllServe waits until all the gateways serve the same certificate, other than old, and returns its serial number.
func untilAllServe(t *testing.T, old string, gateways ...*harness.Gateway) (serial string) {
	t.Helper()
	testkit.Eventually(t, "all gateways serve the same new certificate", func() bool {
		serial = servedSerial(t, gateways[0])
		for _, g := range gateways[1:] {
			if servedSerial(t, g) != serial {
				return false
			}
		}
		return serial != "" && serial != old
	})
	return serial
}

// forDomain configures the client to send domain as its TLS server name and to open a new connection for each request.
func forDomain(c *harness.Client) *harness.Client {
	transportOf(c).TLSClientConfig.ServerName = domain
	transportOf(c).DisableKeepAlives = true
	return c
}

func TestCertificates_FailedOrderIsAProblemUntilAnyGatewaySucceeds(t *testing.T) {
	t.Parallel()
	port80 := redistest.FreeAddr(t)
	authority := startPebble(t, port80, 90*24*time.Hour)
	shared := harness.Settings{
		"GATEWAY_JWT_SECRET":    harness.NewSecret(),
		"GATEWAY_STORE":         pgtest.Start(t).URL(),
		"GATEWAY_REDIRECT_ADDR": "127.0.0.1:0",
	}

	// No challenge reaches the first gateway.
	first := harness.New(t, shared)
	authority.use(first)
	first.Run()
	testkit.Eventually(t, "the gateway reports the cause and the next attempt", func() bool {
		_, notices := first.AdminGet("/notices")
		return strings.Contains(notices, "certificate_not_obtained") && strings.Contains(notices, "connection refused. The next attempt is at")
	})
	first.WantAdmin("/readyz", http.StatusOK, "can't be obtained")
	first.WantAdmin("/readyz/forwarding", http.StatusOK, "")

	second := harness.New(t, shared)
	second.Settings["GATEWAY_REDIRECT_ADDR"] = port80
	second.Settings["GATEWAY_HTTP2"] = "true"
	authority.use(second)
	second.Run()
	untilAllServe(t, "", second)

	overHTTP2 := forDomain(second.Client(t, uuid.New()))
	transportOf(overHTTP2).Protocols = new(http.Protocols)
	transportOf(overHTTP2).Protocols.SetHTTP2(true) // and no other protocol
	overHTTP2.Acquire("key", uuid.New(), 60).Granted(http.StatusCreated)

	untilAllServe(t, "", first, second)
	forDomain(first.Client(t, uuid.New())).Acquire("key", uuid.New(), 60).Granted(http.StatusCreated)
	first.WantAdmin("/metrics", http.StatusOK, "gateway_certificate_not_after_timestamp_seconds ")
	testkit.Eventually(t, "the problem clears", func() bool {
		_, notices := first.AdminGet("/notices")
		return !strings.Contains(notices, "certificate")
	})
	authority.wantIssued("for two gateways", 1)
}

func TestCertificates_SurviveReplacingAPassphrase(t *testing.T) {
	t.Parallel()
	const setting = "GATEWAY_JWT_SECRET_FILE"
	const passphrase = "correct horse battery staple, and enough further words to need two lines of base64"
	port80 := redistest.FreeAddr(t)
	authority := startPebble(t, port80, 90*24*time.Hour)

	_, command, _ := strings.Cut(harness.ReadFile(t, fixture.PageSection(t, harness.RepoPath("docs/keys.md"), "Replace a passphrase")), "```sh\n")
	command, _, _ = strings.Cut(command, "```")
	dir := t.TempDir()
	harness.RunShell(t, `cd "$DIR"`+"\n"+strings.Replace(command, "your passphrase", passphrase, 1), "DIR="+dir)

	store := harness.StartRedis(t).URL()
	start := func(secret, keySet, redirects string) *harness.Gateway {
		g := harness.New(t, harness.Settings{
			"GATEWAY_JWT_SECRET": "", setting: harness.WriteFile(t, "secret", secret), "GATEWAY_JWKS_FILE": keySet,
			"GATEWAY_STORE": store, "GATEWAY_REDIRECT_ADDR": redirects,
		})
		authority.use(g)
		g.Run()
		return g
	}
	keySet := filepath.Join(dir, "old-secret.json")
	first := start(passphrase, keySet, port80)
	second := start(passphrase, keySet, "127.0.0.1:0")
	untilAllServe(t, "", first, second)

	oldKey := createKey(t, harness.Settings{"GATEWAY_JWT_SECRET": passphrase}, "--project", uuid.NewString())
	owner := uuid.New()
	forDomain(first.ClientWith(t, oldKey)).Acquire("key", owner, 600).Granted(http.StatusCreated)

	secret := harness.NewSecret()
	for _, g := range []*harness.Gateway{first, second} {
		reloadWith(t, g, setting, secret)
		testkit.Eventually(t, "the old key still works, and counts as old", func() bool {
			forDomain(g.ClientWith(t, oldKey)).Renew("key", owner, 600).Granted(http.StatusOK)
			_, metrics := g.AdminGet("/metrics")
			return !strings.Contains(metrics, "\ngateway_old_secret_requests_total 0\n")
		})
	}

	// This gateway has never seen the passphrase, and can get the certificate only from the store.
	third := start(secret, "", "127.0.0.1:0")
	untilAllServe(t, "", first, second, third)
	forDomain(third.ClientWith(t, oldKey)).Read("key").Want(http.StatusUnauthorized, "unauthorized")
	authority.wantIssued("after the passphrase was replaced", 1)
}

func TestCertificates_RenewBehindBalancerWithoutFailedRequests(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	e := newTCPEdge(t)
	authority := startPebble(t, e.port80, 80*time.Second)
	e.front.Roots = authority.roots
	e.startBalancer(harness.WriteFile(t, "haproxy.cfg", e.config))
	for _, g := range e.gateways {
		authority.use(g)
		g.Settings["GATEWAY_SHUTDOWN_DELAY"] = "0s"
		g.Run()
	}

	testkit.Eventually(t, "the balancer redirects", func() bool { return redirectOf(t, e.port80) == "308 https://"+domain+"/locks/key" })

	// The first order may fail because the balancer hasn't detected the gateways yet. A reload skips the backoff after
	// that failure.
	for _, g := range e.gateways {
		testkit.Eventually(t, "each gateway has a certificate", func() bool {
			g.Signal(syscall.SIGHUP)
			return servedSerial(t, g) != ""
		})
	}
	first := untilAllServe(t, "", e.gateways...)
	authority.wantIssued("after starting two gateways", 1)

	stopWorker := holdAndCall(t, forDomain(e.front.Client(t, e.project)))
	time.Sleep(20 * time.Second) // so that the next wait is long enough for the renewal
	renewed := untilAllServe(t, first, e.gateways...)
	time.Sleep(time.Second) // let the worker send a few more requests
	stopWorker()
	authority.wantIssued("after one renewal", 2)

	authority.kill()
	e.store.Kill()
	survivor := e.gateways[1]
	survivor.Kill()
	survivor.Run()
	if got := servedSerial(t, survivor); got != renewed {
		t.Errorf("after a restart without the store and the authority, the gateway serves the certificate %q, want %s", got, renewed)
	}
}

// redirectOf sends a plain HTTP request and returns the response's status and Location, or the error text.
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
	g := harness.New(t, harness.Settings{"GATEWAY_REDIRECT_ADDR": port80})
	authority.use(g)
	g.Run()
	first := untilAllServe(t, "", g)

	authority.kill()
	authority.run()
	untilAllServe(t, first, g)
}

func TestCertificates_RenewBehindACDNThatSendsEverythingToHTTPS(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	port80 := redistest.FreeAddr(t)
	g := harness.New(t, harness.Settings{
		"GATEWAY_REDIRECT_ADDR": port80, "GATEWAY_HTTP2": "true", "GATEWAY_UPSTREAM": fixture.StartSilentAPI(t),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "blocked_ips: [127.0.0.1]\nroutes: {/: {auth: required}}"),
	})

	// Pebble doesn't follow redirects to other ports, so the CDN proxies its requests instead.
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
	g.Run()
	first := untilAllServe(t, "", g)

	origin.Store(&url.URL{Scheme: "https", Host: strings.TrimPrefix(g.URL, "https://")})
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

// TestCertificates_SwitchFromFilesWithoutFailedHandshakes follows the recipe in docs/https.md.
func TestCertificates_SwitchFromFilesWithoutFailedHandshakes(t *testing.T) {
	testkit.Long(t)
	t.Parallel()
	e := newTCPEdge(t)
	for _, g := range e.gateways {
		g.Run()
	}

	// The balancer sends port 80 to the additional gateway.
	additional := harness.New(t, e.gateways[0].Settings)
	redirects := redistest.FreeAddr(t)
	maps.Copy(additional.Settings, harness.Settings{
		"GATEWAY_ADDR": "127.0.0.1:0", "GATEWAY_ADMIN_ADDR": "127.0.0.1:0", "GATEWAY_REDIRECT_ADDR": redirects, "GATEWAY_SHUTDOWN_DELAY": "0s",
	})
	server := fixture.CodeBlocks(t, fixture.PageSection(t, "../docs/https.md", "Switch from certificate files"), "haproxy")[0]
	withoutServers, _, _ := strings.Cut(e.config, "server one "+e.gateways[0].Settings["GATEWAY_REDIRECT_ADDR"])
	e.startBalancer(harness.WriteFile(t, "haproxy.cfg", withoutServers+strings.Replace(server, "10.0.1.3:8080", redirects, 1)+"\n"))

	worker := reconnectFrom(e.front.Client(t, e.project), "127.0.3.1")
	transportOf(worker).TLSClientConfig.InsecureSkipVerify = true // the certificate files and the new certificate have different names
	stopWorker := holdAndCall(t, worker)

	authority := startPebble(t, e.port80, 90*24*time.Hour)
	authority.use(additional)
	additional.Run()
	testkit.Eventually(t, "the additional gateway has its certificate", func() bool { return hasLogged(additional, "INFO", "certificate loaded") })

	for _, g := range e.gateways {
		authority.use(g) // takes effect at the next start
	}
	e.restartWith(nil)
	stopWorker()

	additional.Stop()
	untilAllServe(t, "", e.gateways...)
	authority.wantIssued("after the switch", 1)
}
