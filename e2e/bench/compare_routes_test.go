package bench

import (
	"fmt"
	"net/netip"
	"sync"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// TestCompareRoutes prints the cost of route patterns and of the route fields for browser apps. Each row's
// last column is its baseline.
func TestCompareRoutes(t *testing.T) {
	if !*compare {
		t.Skip("a benchmark; run it with make compare")
	}
	needTools(t, "nginx", "wrk")
	t.Run("unused", compareRoutesUnused)
	t.Run("patterns", compareRoutesPatterns)
	t.Run("browser", compareRoutesBrowser)
}

// plainRoutes is a policy without patterns, per-IP limits or CORS.
const plainRoutes = "routes:\n  /: {auth: optional}\n  /api: {auth: required}\n"

// Scripts for wrk.
const (
	getOrder  = `wrk.path = "/api/service-17/orders/4711";` + setCredential
	setOrigin = `wrk.headers["Origin"] = "https://app.example.com"`
	asPost    = `wrk.method = "POST"; wrk.body = string.rep("x", 1024);`
)

func compareRoutesUnused(t *testing.T) {
	if *against == "" {
		t.Skip("compares two versions; give the other with AGAINST")
	}

	b := newCountingBench(t)
	servers := []server{b.startWithPolicy(harness.Binary(), plainRoutes), b.startWithPolicy(*against, plainRoutes)}
	printRow("CPU time per request", "gateway", "other gateway")
	printRow("plain routes, GET with a credential", cpuPerRequest(t, servers, getOrder)...)
	printRow("plain routes, POST from a page", cpuPerRequest(t, servers, asPost+setOrigin)...)
}

func compareRoutesPatterns(t *testing.T) {
	// The routes have different auth settings, because the gateway can skip comparing routes that are alike.
	patterns := []byte(plainRoutes)
	for i := range 50 {
		patterns = fmt.Appendf(patterns, "  GET /api/service-%d/orders/*: {auth: optional}\n", i)
		patterns = fmt.Appendf(patterns, "  POST /api/service-%d/orders/{id}/*: {auth: service_role}\n", i)
	}

	b := newCountingBench(t)
	servers := []server{b.startWithPolicy(harness.Binary(), string(patterns)), b.startWithPolicy(harness.Binary(), plainRoutes)}
	printRow("CPU time per request", "100 patterns", "none")
	printRow("GET with a credential", cpuPerRequest(t, servers, getOrder)...)
	printRow("POST with a credential", cpuPerRequest(t, servers, asPost+getOrder)...)
}

func compareRoutesBrowser(t *testing.T) {
	const fields = "ip_requests_per_minute: 1000000000, max_body: 1MiB, cors: {origins: [https://app.example.com], credentials: true}"

	b := newCountingBench(t)
	servers := []server{
		b.startWithPolicy(harness.Binary(), "routes: {/: {auth: optional, "+fields+"}}"),
		b.startWithPolicy(harness.Binary(), "routes: {/: {auth: optional}}"),
	}
	printRow("CPU time per request", "all three", "none")
	printRow("IP limit, max_body and cors, GET from a page", cpuPerRequest(t, servers, setOrigin)...)
	printRow("IP limit, max_body and cors, POST from a page", cpuPerRequest(t, servers, asPost+setOrigin)...)
}

// TestScale_MillionAddresses prints how much a busy gateway's memory grows when every request comes from a
// different address.
func TestScale_MillionAddresses(t *testing.T) {
	if !*compare {
		t.Skip("only measures; run it with make sizing")
	}
	needTools(t, "nginx")
	s := newCountingBench(t).start(harness.Binary(), 0, harness.Settings{
		"GATEWAY_TRUSTED_PROXIES": "127.0.0.1",
		"GATEWAY_POLICY_FILE":     harness.WriteFile(t, "policy.yaml", "routes: {/: {auth: off, ip_requests_per_minute: 1000000}}"),
	})
	c := newLoadClient(t, s)

	c.sendFromAddresses(t, 100_000, 1)
	before := s.memory(t, "VmHWM")
	c.sendFromAddresses(t, 1_000_000, 1_000_000)
	fmt.Printf("a million addresses with ip_requests_per_minute: %.0f MiB more than the %.0f MiB with one\n", s.memory(t, "VmHWM")-before, before)
}

// sendFromAddresses sends requests as a load balancer would for a number of clients.
func (c loadClient) sendFromAddresses(t *testing.T, requests, addresses int) {
	const workers = 32
	var running sync.WaitGroup
	for first := range workers {
		running.Go(func() {
			for i := first; i < requests; i += workers {
				n := i % addresses
				address := netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)}) //nolint:gosec // its three low bytes
				if err := c.send(harness.Get("/").With("X-Forwarded-For", address.String()), harness.MaxWait); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	running.Wait()
}
