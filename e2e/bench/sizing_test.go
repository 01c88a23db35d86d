package bench

import (
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/certtest"
)

// sized picks a size for a scale test: full under make sizing, and otherwise the smallest that exceeds the
// bounds under test.
func sized[T any](smallest, full T) T {
	if *compare {
		return full
	}
	return smallest
}

// TestSizing prints the memory figures for docs/reference/performance.md. Each is measured as the growth
// of a fresh process.
func TestSizing(t *testing.T) {
	if !*compare {
		t.Skip("only measures; run it with make sizing")
	}
	project := uuid.New()
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": fixture.Unlimited(t, project)})
	idle := peakMemory(t, g)
	fmt.Printf("an idle gateway: %.0f MiB\n", idle)
	lockAndUnlock(t, g.Client(t, project))
	fmt.Printf("a gateway under load: %.0f MiB\n", peakMemory(t, g))
	fmt.Printf("each open connection: %.0f KiB\n", memoryPerConnection(t, harness.Start(t, nil)))
	fmt.Printf("each open connection with TLS: %.0f KiB\n", memoryPerConnection(t, fixture.StartTLS(t, project, certtest.Valid(t))))
	fmt.Printf("each connection whose request waits for the upstream: %.0f KiB\n", memoryPerForwardedRequest(t))

	policy := []byte("projects:\n")
	for len(policy) < 4<<20 {
		policy = fmt.Appendf(policy, "  %s:\n    locks_per_minute: 1200\n", uuid.New())
	}
	g = harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", string(policy))})
	fmt.Printf("loading a policy file: %.0f MiB per MiB\n", (peakMemory(t, g)-idle)/4)

	lease := redisMemoryPerLease(t, func() uuid.UUID { return project })
	fmt.Printf("each lease, in Redis: %d bytes\n", lease)
	fmt.Printf("each active project, in Redis: %d bytes\n", redisMemoryPerLease(t, uuid.New)-lease)
}

const sizingSamples = 2000

// peakMemory returns a gateway's peak resident memory in MiB.
func peakMemory(t *testing.T, g *harness.Gateway) float64 {
	return server{pid: g.Process.PID}.memory(t, "VmHWM")
}

func lockAndUnlock(t *testing.T, c *harness.Client) {
	var all sync.WaitGroup
	for worker := range 64 {
		all.Go(func() {
			key, owner := strconv.Itoa(worker), uuid.New()
			for i := range 500 {
				if r, err := c.Send([]harness.Request{harness.Acquire(key, owner, 60), harness.Release(key, owner)}[i%2]); err != nil || r.Status >= http.StatusBadRequest {
					t.Errorf("acquire or release: got %v (error: %v), want a success", r, err)
					return
				}
			}
		})
	}
	all.Wait()
}

func memoryPerConnection(t *testing.T, g *harness.Gateway) float64 {
	before := peakMemory(t, g)
	for range sizingSamples {
		g.ClientWith(t, "").Do(harness.Get("/")).Want(http.StatusNotFound, "not_found")
	}
	return (peakMemory(t, g) - before) * 1024 / sizingSamples
}

func memoryPerForwardedRequest(t *testing.T) float64 {
	g := harness.Start(t, harness.Settings{
		"GATEWAY_UPSTREAM":           fixture.StartSilentAPI(t),
		"GATEWAY_PROXY_AUTH":         "optional",
		"GATEWAY_UPSTREAM_MAX_CONNS": strconv.Itoa(2 * sizingSamples),
	})
	before := peakMemory(t, g)
	for range sizingSamples {
		fmt.Fprint(harness.Connect(t, g), "GET /silent HTTP/1.1\r\nHost: api\r\n\r\n")
	}
	testkit.Eventually(t, "all requests are forwarded", func() bool { return fixture.SlotsUsed(g, "request") == sizingSamples })
	return (peakMemory(t, g) - before) * 1024 / sizingSamples
}

// redisMemoryPerLease returns the bytes of Redis memory per lease. Each lock has a 36-character key and belongs to the
// project that next returns.
func redisMemoryPerLease(t *testing.T, next func() uuid.UUID) int {
	redis := harness.StartVolatileRedis(t)
	g := harness.Start(t, harness.Settings{
		"GATEWAY_STORE":         redis.URL(),
		"GATEWAY_AUDIT_HISTORY": "memory",
		"GATEWAY_POLICY_FILE":   fixture.Unlimited(t, next()),
	})
	c, admin := g.ClientWith(t, ""), redis.Client(t)
	usedAfter := func(leases int) int {
		for range leases {
			c.Credential = g.Client(t, next()).Credential
			c.Acquire(uuid.NewString(), uuid.New(), 600).Granted(http.StatusCreated)
		}
		used, err := strconv.Atoi(admin.InfoMap(t.Context(), "memory").Item("Memory", "used_memory"))
		if err != nil {
			t.Fatal(err)
		}
		return used
	}
	before := usedAfter(100) // Redis allocates statistics for each command at its first use
	return (usedAfter(sizingSamples) - before) / sizingSamples
}
