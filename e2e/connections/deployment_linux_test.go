package connections

import (
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// balancerConfig selects the load balancer in front of the gateways.
type balancerConfig int

const (
	noBalancer        balancerConfig = iota // a single gateway
	documentedHAProxy                       // haproxy, configured as in docs/production.md
	oneBackend                              // the same, but without preferring gateways that can reach the store
)

// deployment is a set of gateways that share one store and forward to an API.
type deployment struct {
	t        *testing.T
	url, key string
	secret   string
	store    string // the store's address
	storeURL func(link *redistest.Proxy) string
	gateways []*deployedGateway
	patches  atomic.Int64 // number of PATCH requests that have reached the API

	client *http.Client // oneShot, or its TLS equivalent
	trust  *tls.Config  // nil without TLS
}

// deployedGateway is a gateway that keeps its addresses across restarts.
type deployedGateway struct {
	binary         string
	settings       harness.Settings
	openFiles      int // ulimit -n; 0 inherits the test's limit
	address, admin string
	link           *redistest.Proxy // this gateway's own proxy to the store
	process        *harness.Process
	log            *testkit.Log
}

// newDeployment starts Redis and returns a deployment with no gateways.
func newDeployment(t *testing.T) *deployment {
	return newDeploymentOn(t, redistest.Start(t).Addr, (*redistest.Proxy).URL)
}

// newDeploymentOn returns a deployment with no gateways for the store at the given address.
func newDeploymentOn(t *testing.T, store string, storeURL func(link *redistest.Proxy) string) *deployment {
	secret := harness.NewSecret()
	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(t, err)
	return &deployment{t: t, key: key, secret: secret, store: store, storeURL: storeURL, client: oneShot}
}

// addGateway adds a gateway that isn't started yet.
func (d *deployment) addGateway(binary, upstream string) *deployedGateway {
	g := &deployedGateway{binary: binary, address: freeAddress(d.t), admin: freeAddress(d.t), link: redistest.StartProxy(d.t, d.store)}
	g.settings = harness.Settings{
		"GATEWAY_ADDR": g.address, "GATEWAY_ADMIN_ADDR": g.admin, "GATEWAY_STORE": d.storeURL(g.link),
		"GATEWAY_JWT_SECRET": d.secret, "GATEWAY_PROXY_AUTH": "optional", "GATEWAY_UPSTREAM": upstream,
		"GATEWAY_SHUTDOWN_TIMEOUT": "18s", // lasts from the fault until after `gateway run` would stop its command
	}
	d.gateways = append(d.gateways, g)
	return g
}

func deploy(t *testing.T, binary string, balancer balancerConfig) *deployment {
	d := newDeployment(t)
	api := httptest.NewServer(http.HandlerFunc(d.serveAPI))
	t.Cleanup(api.Close)

	d.addGateway(binary, api.URL).start(t)
	d.url = "http://" + d.gateways[0].address
	if balancer != noBalancer {
		d.addGateway(binary, api.URL).start(t)
		d.url = "http://" + d.startHAProxy(balancer)
	}
	return d
}

// freeAddress returns an address with an unused port on the IP that the workers' name server returns.
func freeAddress(t *testing.T) string {
	_, port, _ := net.SplitHostPort(redistest.FreeAddr(t)) // that address is valid
	return net.JoinHostPort(addressA, port)
}

// serveAPI responds to a PATCH with 503, and to any other request with an endless download.
func (d *deployment) serveAPI(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodPatch {
		d.patches.Add(1)
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}

	for ; r.Context().Err() == nil; time.Sleep(100 * time.Millisecond) {
		fmt.Fprintln(w, "more")
		_ = http.NewResponseController(w).Flush() // if it fails, the context ends
	}
}

func (g *deployedGateway) start(t *testing.T) {
	cmd := harness.CommandOf(t, g.binary, g.settings, "serve")
	if g.openFiles > 0 {
		harness.WithOpenFiles(g.openFiles)(cmd)
	}
	g.process, g.log = startServer(t, cmd, "http://"+g.admin+"/readyz", http.StatusOK)
}

// startHAProxy starts haproxy with the configuration from the checkout's manual and returns its address.
func (d *deployment) startHAProxy(balancer balancerConfig) string {
	page, err := os.ReadFile(*source + "/docs/production.md")
	must(d.t, err)
	_, config, _ := strings.Cut(string(page), "haproxy.cfg <<'END'\n")
	config, _, _ = strings.Cut(config, "END\n")
	if balancer == oneBackend {
		config = regexp.MustCompile(`  use_backend .*\n`).ReplaceAllString(config, "")
	}

	address := freeAddress(d.t)
	server := func(g *deployedGateway) string {
		return g.address + " port " + g.admin[strings.LastIndex(g.admin, ":")+1:]
	}
	config = strings.NewReplacer(
		"127.0.0.1:8443 ssl crt site.pem", address,
		"127.0.0.1:8080 port 9090", server(d.gateways[0]), "127.0.0.1:8081 port 9091", server(d.gateways[1]),
	).Replace(config)

	cmd := exec.CommandContext(d.t.Context(), testkit.Program(d.t, "haproxy"), "-db", "-f", harness.WriteFile(d.t, "haproxy.cfg", config)) //nolint:gosec // our own arguments
	startServer(d.t, cmd, "http://"+address+"/locks", http.StatusUnauthorized)
	return address
}

// startServer starts a process that runs until the test ends, and waits until url returns the given status. It also
// returns the process's log, which is printed if the test fails.
func startServer(t *testing.T, cmd *exec.Cmd, url string, status int) (*harness.Process, *testkit.Log) {
	log := &testkit.Log{}
	cmd.Stderr = log
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log of %s:\n%s", cmd.Path, log)
		}
	})

	process := harness.StartProcess(t, cmd)
	testkit.Eventually(t, fmt.Sprint(url, " gives ", status), func() bool {
		response, err := oneShot.Get(url) //nolint:noctx // the client has a timeout
		return err == nil && response.Body.Close() == nil && response.StatusCode == status
	})
	return process, log
}

const oneShotTimeout = 15 * time.Second

// oneShot never retries a request, because it keeps no idle connections. It uses the timeout that
// docs/reference/lock-api.md recommends, but only for the response headers.
var oneShot = &http.Client{Transport: &http.Transport{DisableKeepAlives: true, ResponseHeaderTimeout: oneShotTimeout}}

// send sends an authenticated request. Unless the method is GET, the body requests a lease.
func (d *deployment) send(method, path string, header http.Header) (*http.Response, error) {
	body := ""
	if method != http.MethodGet {
		body = fmt.Sprintf(`{"ttl_seconds":%d}`, deployedTTL)
	}
	request, err := http.NewRequestWithContext(d.t.Context(), method, d.url+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}

	maps.Copy(request.Header, header)
	request.Header.Set("Authorization", "Bearer "+d.key)
	return d.client.Do(request)
}

// listenLocally returns a listener that is closed when the test ends.
func listenLocally(t *testing.T) net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	return listener
}
