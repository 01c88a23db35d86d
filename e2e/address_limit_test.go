package e2e

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

// loginsPerMinute is a loginSite's per-IP limit on each gateway.
const loginsPerMinute = 2

// loginSite is an API with a login route, served through haproxy and two gateways that share a Redis server.
type loginSite struct {
	t        *testing.T
	redis    *redistest.Server
	project  uuid.UUID
	balancer *harness.Gateway // only used to create clients
	arrived  atomic.Int64
}

func startLoginSite(t *testing.T) *loginSite {
	testkit.Program(t, "haproxy")
	s := &loginSite{t: t, redis: harness.StartRedis(t), project: uuid.New()}
	api := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { s.arrived.Add(1) }))
	t.Cleanup(api.Close)

	routes := fmt.Sprintf("routes: {/: {auth: optional}, POST /login: {auth: off, ip_requests_per_minute: %d}}", loginsPerMinute)
	shared := harness.Settings{
		"GATEWAY_STORE": s.redis.URL(), "GATEWAY_UPSTREAM": api.URL, "GATEWAY_JWT_SECRET": harness.NewSecret(), "GATEWAY_TRUSTED_PROXIES": "127.0.0.1",
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", fixture.LockQuota(s.project, 1_000_000)+routes),
	}
	lines := []string{"option forwardfor", "balance roundrobin"}
	for _, name := range []string{"one", "two"} {
		lines = append(lines, "server "+name+" "+strings.TrimPrefix(harness.Start(t, shared).URL, "http://"))
	}

	s.balancer = harness.New(t, shared)
	s.balancer.URL = "http://" + startHAProxyWith(t, lines...)
	return s
}

// flood exceeds the login limit from each of the first addresses in 127.0.NETWORK.0/24. It uses 8 workers, each of
// which calls between after every address.
func (s *loginSite) flood(network, addresses byte, between func()) {
	const workers = 8
	var admitted atomic.Int64
	var running sync.WaitGroup
	for first := range byte(workers) {
		running.Go(func() {
			for host := first + 1; host <= addresses; host += workers {
				admitted.Add(s.guessPasswords(net.IPv4(127, 0, network, host)))
				between()
			}
		})
	}
	running.Wait()

	if arrived := s.arrived.Swap(0); arrived != admitted.Load() {
		s.t.Errorf("the API got %d logins, want the %d that weren't refused", arrived, admitted.Load())
	}
}

// guessPasswords sends more logins than two gateways allow in two minutes, each with a different forged
// X-Forwarded-For.
func (s *loginSite) guessPasswords(address net.IP) (admitted int64) {
	c := s.balancer.ClientWith(s.t, "").From(address)
	defer c.HTTP.CloseIdleConnections()

	firstMinute := time.Now().Unix() / 60
	for i := range 4*loginsPerMinute + 1 {
		r, err := c.Send(harness.Request{Method: http.MethodPost, Path: "/login"}.With("X-Forwarded-For", fmt.Sprint("192.0.2.", i)))
		switch {
		case err == nil && r.Status == http.StatusOK:
			admitted++
		case err != nil || i < loginsPerMinute || r.Check(http.StatusTooManyRequests, "rate_limited") != nil:
			s.t.Errorf("login %d from %v: got %v, %v, want 200, or 429 after the first %d", i+1, address, r, err, loginsPerMinute)
		}
	}

	minutes := time.Now().Unix()/60 - firstMinute + 1
	if most := 2 * loginsPerMinute * minutes; admitted > most {
		s.t.Errorf("two gateways admitted %d logins from %v in %d minutes, want at most %d", admitted, address, minutes, most)
	}
	return admitted
}

// routineKeys matches the keys written by the audit history, which records the refusals, and by the gateways' health
// checks.
var routineKeys = regexp.MustCompile(`^\{audit\}|^\{[0-]+\}:(lease:ping-.*|leases|names|fence|quota|primary|lineage)$`)

// storedKeys returns the keys in Redis, except routineKeys.
func (s *loginSite) storedKeys() []string {
	keys, err := s.redis.Client(s.t).Keys(s.t.Context(), "*").Result()
	if err != nil {
		s.t.Fatal(err)
	}
	return slices.DeleteFunc(keys, routineKeys.MatchString)
}

func TestAddressLimit_StopsFloodWithoutUsingStoreOrAffectingLocks(t *testing.T) {
	t.Parallel()
	s := startLoginSite(t)

	// The lock holder uses one of the flooding addresses.
	holder, owner := s.balancer.Client(t, s.project).From(net.IPv4(127, 0, 1, 1)), uuid.New()
	held := holder.Acquire("report", owner, 600).Granted(http.StatusCreated)
	known := append(s.storedKeys(), "{"+s.project.String()+"}:quota") // the holder's own counter may have just expired

	s.flood(1, 120, func() {
		r, err := holder.Send(harness.Renew("report", owner, 600))
		if renewed, _ := r.ParseLease(); err != nil || renewed.Token != held.Token {
			t.Errorf("a renewal during the flood got %v, %v, want the lease with fencing token %d", r, err, held.Token)
		}
	})
	holder.Acquire("report", uuid.New(), 600).Want(http.StatusConflict, "lock_held")
	if added := slices.DeleteFunc(s.storedKeys(), func(key string) bool { return slices.Contains(known, key) }); len(added) > 0 {
		t.Errorf("the flood added these keys to Redis, want none: %q", added)
	}

	s.redis.Kill()
	holder.Read("report").Want(http.StatusServiceUnavailable, "lock_service_unavailable")
	s.flood(2, 16, func() {})
	s.redis.Restart(t) // otherwise the gateways would wait for it at shutdown
}
