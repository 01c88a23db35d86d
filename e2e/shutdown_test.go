package e2e

import (
	"errors"
	"io"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestShutdown_FinishesRequestsInFlight(t *testing.T) {
	t.Parallel()
	const requests = 20
	redis := harness.StartRedis(t)
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": redis.URL(), "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_SHUTDOWN_TIMEOUT": "1m"})
	c := g.Client(t, uuid.New())
	c.Read("key").Free()
	before := fixture.ResourcesOf(t, g).Goroutines
	redis.Signal(t, syscall.SIGSTOP) // requests now stay in flight
	responses, errs := make([]harness.Response, requests), make([]error, requests)
	var all sync.WaitGroup
	for i := range responses {
		all.Go(func() { responses[i], errs[i] = c.Send(harness.Acquire(uuid.NewString(), uuid.New(), 60)) })
	}
	testkit.Eventually(t, "all connections are open", func() bool { return fixture.ResourcesOf(t, g).Goroutines >= before+requests-1 })
	time.Sleep(time.Second) // give the requests time to arrive, too
	g.Signal(syscall.SIGTERM)
	testkit.Eventually(t, "new connections are refused", func() bool {
		conn, err := harness.Dial(t, g)
		if err == nil {
			_ = conn.Close()
		}
		return errors.Is(err, syscall.ECONNREFUSED)
	})
	g.WantAdmin("/readyz", http.StatusServiceUnavailable, "shutting down")
	redis.Signal(t, syscall.SIGCONT)
	all.Wait()
	for i, r := range responses {
		if errs[i] != nil {
			t.Errorf("a request was cut off: %v", errs[i])
			continue
		}
		r.Granted(http.StatusCreated)
	}
	g.Wait()
}

// TestShutdown_TimesOut stops a gateway that would wait 30 seconds for its store.
func TestShutdown_TimesOut(t *testing.T) {
	t.Parallel()
	redis := harness.StartRedis(t)
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": redis.URL(), "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_SHUTDOWN_TIMEOUT": "1s"})
	c := g.Client(t, uuid.New())
	c.Read("key").Free()
	redis.Signal(t, syscall.SIGSTOP)
	var sending sync.WaitGroup
	sending.Go(func() { _, _ = c.Send(harness.Acquire("key", uuid.New(), 60)) }) // its response doesn't matter
	time.Sleep(time.Second / 2)                                                  // for the request to arrive
	began := time.Now()
	g.Stop()
	if took := time.Since(began); took > 25*time.Second {
		t.Errorf("the shutdown took %v with a 1 s timeout, want at most 25 s", took)
	}
	sending.Wait()
}

// TestShutdown_IgnoresIdleConnections would take ten minutes if the gateway waited for idle connections.
func TestShutdown_IgnoresIdleConnections(t *testing.T) {
	t.Parallel()
	for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGINT} {
		g := harness.Start(t, harness.Settings{"GATEWAY_SHUTDOWN_TIMEOUT": "10m"})
		g.Client(t, uuid.New()).Read("key").Free() // keeps its connection open
		for _, text := range []string{"", "POST /locks/key/lease HTTP/1.1\r\nHost: gateway\r\n"} {
			if _, err := io.WriteString(harness.Connect(t, g), text); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(100 * time.Millisecond) // for the data to arrive
		g.Signal(signal)
		g.Wait()
	}
}

// TestShutdown_RespondsToEveryDecision stops a gateway under load. The gateway may refuse new requests, but every decision
// in the audit log must have reached its client as a response.
func TestShutdown_RespondsToEveryDecision(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project)})
	c := g.Client(t, project)
	var mu sync.Mutex
	responded := map[string]bool{}
	var all sync.WaitGroup
	for range 16 {
		all.Go(func() {
			for {
				r, err := c.Send(harness.Acquire(uuid.NewString(), uuid.New(), 60))
				if err != nil {
					return // stopped
				}
				if err := r.Check(http.StatusCreated, ""); err != nil {
					t.Error(err)
				}
				mu.Lock()
				responded[r.Header.Get(harness.RequestIDHeader)] = true
				mu.Unlock()
			}
		})
	}
	testkit.Eventually(t, "100 responses", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return len(responded) >= 100
	})
	g.Signal(syscall.SIGTERM)
	all.Wait()
	g.Wait()
	for _, line := range g.Stdout.Lines() {
		if !responded[harness.AuditedID(t, line)] {
			t.Errorf("the audit log has a decision that no client got a response for: %s", line)
		}
	}
}
