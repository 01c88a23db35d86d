package e2e

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// flood opens many connections from one address and writes the same text to each. They stay open until
// the test ends.
func flood(t *testing.T, from net.IP, address, text string) {
	t.Helper()
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: from}, Timeout: harness.MaxWait}
	for range 200 {
		conn, err := dialer.DialContext(t.Context(), "tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		_, _ = io.WriteString(conn, text) // fails if the gateway has refused the connection
	}
}

// One client opens more connections than the gateway has capacity for, on both listeners. Other clients and health
// checks must still get through.
func TestConnections_OneClientCannotExhaustCapacity(t *testing.T) {
	t.Parallel()
	attacker := net.IPv4(127, 0, 0, 2)
	for name, text := range map[string]string{
		"silent":                "",
		"part of a request":     "GET /locks/key HTTP/1.1\r\n",
		"kept after a response": "GET /locks/key HTTP/1.1\r\nHost: x\r\n\r\n",
		"missing body":          "POST /locks/key/lease HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\n",
		"waiting for upstream":  "GET /silent HTTP/1.1\r\nHost: x\r\n\r\n",
		"not reading":           strings.Repeat("GET /openapi.yaml HTTP/1.1\r\nHost: localhost\r\n\r\n", 300),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := harness.New(t, harness.Settings{"GATEWAY_UPSTREAM": fixture.StartSilentAPI(t), "GATEWAY_PROXY_AUTH": "optional", "GATEWAY_SHUTDOWN_TIMEOUT": "1s"})
			g.Run(harness.WithOpenFiles(128))
			flood(t, attacker, strings.TrimPrefix(g.URL, "http://"), text)
			flood(t, attacker, strings.TrimPrefix(g.AdminURL, "http://"), text)
			for range 3 {
				r := g.Client(t, uuid.New()).Read("key")
				r.Free()
				r.AuditLine(t) // on a busy machine, the short shutdown could end before the audit line is written

				http.DefaultClient.CloseIdleConnections()
				g.WantAdmin("/readyz", http.StatusOK, "")
			}
		})
	}
}

// This test stops a gateway while clients hold connections open. The last request on each connection had a body and got
// an error response.
func TestShutdown_ClosesManyConnectionsPromptly(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{"GATEWAY_SHUTDOWN_TIMEOUT": "10m"})
	for range 20 {
		conn := harness.Connect(t, g)
		fmt.Fprint(conn, "POST /locks/key/lease HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n{}")
		if r, _, err := harness.ReadResponse(bufio.NewReader(conn), false); err != nil || r.StatusCode != http.StatusUnauthorized {
			t.Fatalf("acquire without a credential: got %v, %v, want 401", r, err)
		}
	}
	g.Signal(syscall.SIGTERM)
	g.Wait()
}

func TestShutdown_ServesDuringTheDelay(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{"GATEWAY_SHUTDOWN_DELAY": "10m"})
	kept := g.Client(t, uuid.New())
	if r := kept.Read("key"); r.Header.Get("Connection") != "" {
		t.Errorf("before the shutdown: got headers %v, want no Connection header", r.Header)
	}
	g.Signal(syscall.SIGTERM)
	testkit.Eventually(t, "the gateway isn't ready", func() bool {
		status, _ := g.AdminGet("/readyz/forwarding")
		return status == http.StatusServiceUnavailable
	})
	for _, c := range []*harness.Client{kept, g.Client(t, uuid.New())} {
		request, err := c.HTTPRequest(harness.Read("key"))
		if err != nil {
			t.Fatal(err)
		}
		r, err := c.HTTP.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = r.Body.Close()
		if r.StatusCode != http.StatusOK || !r.Close {
			t.Errorf("read during the shutdown delay: got status %d, Connection: close = %v; want 200 and true", r.StatusCode, r.Close)
		}
	}
	g.Kill()
}

// TestReadinessProbe_IgnoresTheStore checks the probe path in the Kubernetes manifest. If the probe failed whenever the
// store did, no gateway would be left in service.
func TestReadinessProbe_IgnoresTheStore(t *testing.T) {
	t.Parallel()
	probe := regexp.MustCompile(`readinessProbe:\s+httpGet: \{path: ([^,]+),`).FindStringSubmatch(harness.ReadFile(t, "../deploy/kubernetes/gateway.yaml"))
	if probe == nil {
		t.Fatal("the Deployment has no readiness probe")
	}
	redis := harness.StartRedis(t)
	g := harness.Start(t, harness.Settings{"GATEWAY_STORE": redis.URL(), "GATEWAY_STORE_TIMEOUT": "1s", "GATEWAY_SHUTDOWN_DELAY": "10m"})
	redis.Kill()
	g.WantAdmin("/readyz", http.StatusServiceUnavailable, "")
	g.WantAdmin(probe[1], http.StatusOK, "")
	g.Signal(syscall.SIGTERM)
	testkit.Eventually(t, "the probe fails during the shutdown", func() bool {
		status, _ := g.AdminGet(probe[1])
		return status == http.StatusServiceUnavailable
	})
	g.Kill()
}
