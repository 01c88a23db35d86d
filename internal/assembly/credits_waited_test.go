package assembly_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"sync"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestCredits_QueuedRequestPaysCostFromBeforeReload(t *testing.T) {
	t.Parallel()
	isHeld, free := make(chan struct{}), make(chan struct{})
	api := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Credits-Used", "30")
		if r.URL.Path == "/hold" {
			close(isHeld)
			select {
			case <-free:
			case <-t.Context().Done():
			}
		}
	}

	// /balance has its own upstream so that it doesn't wait for the slot.
	other := httptest.NewServer(http.HandlerFunc(serveContent))
	t.Cleanup(other.Close)
	const policy = `
default: {credits_per_day: 100}
routes:
  /balance: {auth: required, cost: 0, upstream: %q}
  /scrape: {auth: required, %s}
`
	file := writePolicy(t, fmt.Sprintf(policy, other.URL, "cost: 5"))
	s := newProxyFixture(t, api, "{}", map[string]string{"GATEWAY_POLICY_FILE": file, "GATEWAY_UPSTREAM_MAX_CONNS": "1"})

	var requests sync.WaitGroup
	requests.Go(func() { s.get("/hold") })
	<-isHeld
	requests.Go(func() { s.get("/scrape") })
	testkit.Eventually(t, "the waiting request has reserved its cost", func() bool { return s.creditsLeft() == 95 })

	must(t, os.WriteFile(file, fmt.Appendf(nil, policy, other.URL, "cost: 20, cost_header: X-Credits-Used"), 0o600))
	s.Reload()
	close(free)
	requests.Wait()
	if paid := 100 - s.creditsLeft(); paid != 5 {
		t.Fatalf("the request that waited during the reload paid %d credits, want the old cost of 5", paid)
	}

	s.get("/scrape")
	if paid := 95 - s.creditsLeft(); paid != 30 {
		t.Errorf("a request after the reload paid %d credits, want the new cost of 30", paid)
	}
}
