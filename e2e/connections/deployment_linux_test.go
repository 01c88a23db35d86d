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
	"github.com/project-locks/gateway/lockcore/store/redisstore/redistest"
)

// recipe says what is in front of the gateways.
type recipe int

const (
	noBalancer  recipe = iota // there is only one gateway
	ofTheManual               // the haproxy of docs/locks-only.md
	oneBackend                // the same, without its preference for gateways that reach the store
)

// deployment is gateways on one Redis, in front of an API.
type deployment struct {
	t        *testing.T
	url, key string
	secret   string
	redis    string // its address
	gateways []*deployedGateway
	patches  atomic.Int64 // number of PATCH requests that have reached the API

	client *http.Client // oneShot, or its like with TLS
	trust  *tls.Config  // nil without TLS
}

// deployedGateway is a gateway that keeps its addresses across restarts.
type deployedGateway struct {
	binary         string
	settings       harness.Settings
	openFiles      int // its ulimit -n; 0 for that of the test
	address, admin string
	link           *redistest.Proxy // its own way to Redis
	process        *harness.Process
	log            *testkit.Log
}

// newDeployment starts a Redis, without gateways.
func newDeployment(t *testing.T) *deployment {
	secret := harness.NewSecret()
	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now()})
	must(t, err)
	return &deployment{t: t, key: key, secret: secret, redis: redistest.Start(t).Addr, client: oneShot}
}

// addGateway adds a gateway that isn't started yet.
func (d *deployment) addGateway(binary, upstream string) *deployedGateway {
	g := &deployedGateway{binary: binary, address: freeAddress(d.t), admin: freeAddress(d.t), link: redistest.StartProxy(d.t, d.redis)}
	g.settings = harness.Settings{
		"GATEWAY_ADDR": g.address, "GATEWAY_ADMIN_ADDR": g.admin, "GATEWAY_STORE": g.link.URL(),
		"GATEWAY_JWT_SECRET": d.secret, "GATEWAY_UPSTREAM": upstream,
		"GATEWAY_SHUTDOWN_TIMEOUT": "18s", // from the fault until after gateway run would stop its command
	}
	d.gateways = append(d.gateways, g)
	return g
}

func deploy(t *testing.T, binary string, balancer recipe) *deployment {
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

// freeAddress returns an unused port at the IP address that the workers' name server gives.
func freeAddress(t *testing.T) string {
	_, port, _ := net.SplitHostPort(redistest.FreeAddr(t)) // that address is valid
	return net.JoinHostPort(addressA, port)
}

// serveAPI gives 503 to a PATCH, and a download that never ends to any other request.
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

// startHAProxy runs the recipe of the checkout's manual, and returns its address.
func (d *deployment) startHAProxy(balancer recipe) string {
	page, err := os.ReadFile(*source + "/docs/locks-only.md")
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
		"127.0.0.1:8000", address, "127.0.0.1:8080 port 9090", server(d.gateways[0]), "127.0.0.1:8081 port 9091", server(d.gateways[1]),
	).Replace(config)

	cmd := exec.CommandContext(d.t.Context(), testkit.Program(d.t, "haproxy"), "-db", "-f", harness.WriteFile(d.t, "haproxy.cfg", config)) //nolint:gosec // our own arguments
	startServer(d.t, cmd, "http://"+address+"/locks", http.StatusUnauthorized)
	return address
}

// startServer starts a process that ends with the test, and waits until a URL gives a status. It also returns the
// process's log, and shows it if the test fails.
func startServer(t *testing.T, cmd *exec.Cmd, url string, status int) (*harness.Process, *testkit.Log) {
	log := &testkit.Log{}
	cmd.Stderr = log
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the log of %s:\n%s", cmd.Path, log)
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

// oneShot never repeats a request, since it has no idle connections. Its timeout is the one that docs/reference/lock-api.md asks for, but
// only until the response begins.
var oneShot = &http.Client{Transport: &http.Transport{DisableKeepAlives: true, ResponseHeaderTimeout: oneShotTimeout}}

// send sends a request as a client does. Unless it's a GET, its body asks for a lease.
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
