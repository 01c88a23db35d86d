package e2e

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/harness"
)

// shop is an API with two instances behind two gateways. Each request tells the API what to do with it.
type shop struct {
	t         *testing.T
	gateways  []*harness.Gateway
	customers []uuid.UUID // the first half is on plan a, the rest on plan b

	hanging sync.Map // request ID to a channel that the API closes when a hanging request arrives

	mu    sync.Mutex
	atAPI map[string]int64 // number of requests by instance
}

// shopPolicy has placeholders for the limits of two plans and of a route, and for the projects.
const shopPolicy = `
plans: {a: {%s}, b: {%s}}
routes:
  /: {auth: {roles: [service_role, authenticated, anon]}}
  /admin: {auth: service_role}
  /public: {auth: optional, %s}
unlisted_projects: allow
projects: {%s}
`

func openShop(t *testing.T, customers []uuid.UUID, limits [3]string) *shop {
	s := &shop{t: t, customers: customers, atAPI: map[string]int64{}}

	var instances, projects []string
	for range 2 {
		server := httptest.NewServer(s)
		t.Cleanup(server.Close)
		instances = append(instances, server.URL)
	}
	for i, id := range customers {
		projects = append(projects, fmt.Sprintf("%s: {plan: %c}", id, 'a'+2*i/len(customers)))
	}

	shared := harness.Settings{
		"GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_AUDIT_FORWARDED": "all",
		"GATEWAY_UPSTREAM": strings.Join(instances, ","), "GATEWAY_TRUSTED_PROXIES": "127.0.0.1",
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fmt.Sprintf(shopPolicy, limits[0], limits[1], limits[2], strings.Join(projects, ", "))),
	}
	for range 2 {
		shared["GATEWAY_AUDIT_LOG"] = filepath.Join(t.TempDir(), "audit.log")
		s.gateways = append(s.gateways, harness.Start(t, shared))
	}
	return s
}

// Actions that a request can ask the API for, other than responding with a status.
const (
	doSlow     = "slow"
	doBreakOff = "break off"
	doHang     = "hang"

	slowDelay = 40 * time.Millisecond
)

func (s *shop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	s.atAPI[fmt.Sprint(r.Context().Value(http.LocalAddrContextKey))]++
	s.mu.Unlock()

	switch do := r.Header.Get("X-Do"); do {
	case doSlow:
		time.Sleep(slowDelay)
	case doBreakOff:
		w.Header().Set("Content-Length", "100000")
		_ = http.NewResponseController(w).Flush()
	case doHang:
		arrived, _ := s.hanging.Load(r.Header.Get(harness.RequestIDHeader))
		close(arrived.(chan struct{})) //nolint:errcheck // the map holds only channels
		<-r.Context().Done()
	default:
		status, _ := strconv.Atoi(do)
		w.WriteHeader(cmp.Or(status, http.StatusOK))
	}
}

// visit is a request that a scenario sends.
type visit struct {
	gateway  int
	grant    auth.Grant // zero for no credential
	wrongKey bool
	address  string
	endpoint string // like GET /orders/{id}
	path     string
	do       string
	patience time.Duration // how long the client waits for an API that hangs
}

// draw returns a request from a random customer to a random endpoint.
func (s *shop) draw(random *rand.Rand) visit {
	v := visit{
		gateway: random.IntN(2), address: fmt.Sprint("192.0.2.", 1+random.IntN(5)),
		grant: auth.Grant{Kind: auth.ServiceRole, Project: s.customers[random.IntN(1+random.IntN(len(s.customers)))]},
	}
	switch random.IntN(3) {
	case 0:
		v.grant.Kind, v.grant.UserID, v.grant.ExpiresAt = auth.AuthUser, fmt.Sprint("user-", random.IntN(3)), time.Now().Add(time.Hour)
	case 1:
		v.grant.Kind = auth.Anon
	}

	endpoints := []string{"GET /v2/orders", "GET /v2/orders/{id}", "POST /v2/orders/{id}/pay", "DELETE /v2/orders/{id}", "GET /v1/items/{id}.json"}
	return v.to(endpoints[random.IntN(len(endpoints))], random)
}

func (v visit) to(endpoint string, random *rand.Rand) visit {
	_, path, _ := strings.Cut(endpoint, " ")
	v.endpoint = endpoint
	v.path = strings.ReplaceAll(path, "{id}", strconv.Itoa(random.IntN(100_000)))
	return v
}

// visitResult is the outcome of a visit.
type visitResult struct {
	visit
	status int // 499 if the client disconnected
}

// play sends the requests, several at a time.
func (s *shop) play(visits []visit) []visitResult {
	all := make([]visitResult, len(visits))
	running := make(chan struct{}, 16)
	var clients sync.WaitGroup
	for i, v := range visits {
		running <- struct{}{}
		clients.Go(func() {
			defer func() { <-running }()
			status, err := s.send(v)
			if err != nil {
				s.t.Errorf("sending %s: %v", v.endpoint, err)
			}
			all[i] = visitResult{visit: v, status: status}
		})
	}
	clients.Wait()
	return all
}

func (s *shop) send(v visit) (status int, err error) {
	g := s.gateways[v.gateway]
	conn, err := harness.Dial(s.t, g)
	if err != nil {
		return 0, err
	}
	defer conn.Close() //nolint:errcheck // everything has been read

	method, _, _ := strings.Cut(v.endpoint, " ")
	id, arrived := uuid.NewString(), make(chan struct{})
	s.hanging.Store(id, arrived)
	head := fmt.Sprintf("%s %s HTTP/1.1\r\nHost: shop\r\n%s: %s\r\nX-Forwarded-For: %s\r\nX-Do: %s\r\n",
		method, v.path, harness.RequestIDHeader, id, v.address, v.do)
	switch {
	case v.wrongKey:
		head += "Authorization: Bearer sk-wrong\r\n"
	case v.grant.Kind != "":
		head += "Authorization: Bearer " + g.Mint(s.t, v.grant) + "\r\n"
	}
	if _, err := io.WriteString(conn, head+"\r\n"); err != nil {
		return 0, err
	}

	if v.do == doHang {
		select {
		case <-arrived:
		case <-time.After(harness.MaxWait):
			return 0, io.ErrNoProgress
		}
		time.Sleep(v.patience)
		return 499, conn.(*net.TCPConn).SetLinger(0) //nolint:errcheck // a reset makes the disconnect visible immediately
	}

	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close() //nolint:errcheck // read to its end
	if _, err := io.Copy(io.Discard, response.Body); (err != nil) != (v.do == doBreakOff) {
		return 0, fmt.Errorf("after %q, reading the body gave the error %w", v.do, err)
	}
	return response.StatusCode, nil
}
