package e2e

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

// crashScenario kills one of two gateways while it's forwarding a request.
type crashScenario struct {
	t      *testing.T
	victim *harness.Gateway
	client *http.Transport
	held   chan struct{} // signals that the victim's request has reached the API

	mu       sync.Mutex
	arrivals map[string]int // how often each path has reached the API
}

// startCrashScenario starts both gateways. The API never responds to the victim.
func startCrashScenario(t *testing.T, victim, survivor *harness.Gateway) *crashScenario {
	s := &crashScenario{t: t, victim: victim, held: make(chan struct{}, 1), arrivals: map[string]int{}}
	s.client = &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: victim.Roots}}

	for _, g := range []*harness.Gateway{victim, survivor} {
		api := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			s.mu.Lock()
			s.arrivals[r.URL.Path]++
			s.mu.Unlock()

			if g == victim {
				s.held <- struct{}{}
				<-r.Context().Done()
			}
		}))
		t.Cleanup(api.Close)

		g.Settings["GATEWAY_UPSTREAM"] = api.URL
		g.Settings["GATEWAY_PROXY_AUTH"] = "optional"
		g.Settings["GATEWAY_SHUTDOWN_DELAY"] = "0s"
		g.Run()
	}
	return s
}

// get returns the response's status or the error.
func (s *crashScenario) get(url string) string {
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, url, nil)
	if err != nil {
		return err.Error()
	}

	response, err := s.client.RoundTrip(request)
	if err != nil {
		return err.Error()
	}
	_ = response.Body.Close()
	return response.Status
}

// crash sends requests until the victim gets one, then kills it and checks that the balancer doesn't resend that request.
func (s *crashScenario) crash(balancer string) {
	s.t.Helper()
	for i := range 100 {
		path := fmt.Sprint("/before/", i)
		result := make(chan string, 1)
		go func() { result <- s.get(balancer + path) }()

		select {
		case <-result:
			continue
		case <-s.held:
		}

		s.victim.Kill()
		got := <-result

		s.mu.Lock()
		arrivals := s.arrivals[path]
		s.mu.Unlock()

		if arrivals != 1 {
			s.t.Errorf("the in-flight request got %q and reached the API %d times, want once", got, arrivals)
		}
		return
	}
	s.t.Fatal("the first gateway got none of 100 requests, want about half")
}

// wantServed sends enough requests for the balancer to pick the dead gateway.
func (s *crashScenario) wantServed(url, status string) {
	s.t.Helper()
	for range 4 {
		if got := s.get(url); !strings.HasPrefix(got, status) {
			s.t.Errorf("GET %s after the crash: got %q, want status %s", url, got, status)
		}
	}
}

// haproxy's health checks take two seconds to notice a crash. Until then, it must send refused requests to the other gateway.
func TestCrash_ProductionHAProxyLosesOnlyInFlightRequests(t *testing.T) {
	t.Parallel()
	store, secret := harness.StartRedis(t).URL(), harness.NewSecret()
	one := harness.New(t, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_JWT_SECRET": secret})
	two := harness.New(t, harness.Settings{"GATEWAY_STORE": store, "GATEWAY_JWT_SECRET": secret})
	s := startCrashScenario(t, one, two)
	balancer := "http://" + startHAProxyWith(t, haproxyForStrict(t, one, two))

	s.crash(balancer)
	s.wantServed(balancer+"/after", "200")
}

func TestCrash_TCPBalancerLosesOnlyInFlightRequests(t *testing.T) {
	t.Parallel()
	e := newTCPEdge(t)
	s := startCrashScenario(t, e.gateways[0], e.gateways[1])

	// On a busy machine, haproxy would otherwise mark a slow gateway as down.
	config := strings.Replace(e.config, "  option httpchk ", "  timeout check 20s\n  option httpchk ", 1)
	e.startBalancer(harness.WriteFile(t, "haproxy.cfg", config))

	s.crash(e.front.URL)
	s.wantServed(e.front.URL+"/after", "200")
	s.wantServed("http://"+e.port80+"/after", "30")
}
