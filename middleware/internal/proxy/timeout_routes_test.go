package proxy_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/middleware/internal/proxy/slots"
)

// hang is a handler that never responds.
func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func TestRouteTimeout_OverridesTheGlobalSetting(t *testing.T) {
	t.Parallel()
	proceed := make(chan struct{})
	g := startGateway(t, startUpstream(t, func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		select {
		case <-proceed:
		case <-r.Context().Done():
		}
	}), withTimeout(100*time.Millisecond))
	g.setPolicy("routes: {/: {}, /export: {timeout: 1m}, GET /export/status: {auth: optional, timeout: 1s}}")

	get, upload := g.connect(), g.connect()
	get.write(requestText("GET /export/all"))
	upload.write(requestText("POST /export", "Content-Length: 9000") + strings.Repeat("x", 9000))

	g.get("/").want(t, "a route without a timeout", "504")
	g.get("/export/status").want(t, "a pattern with a shorter timeout", "504")

	close(proceed)
	get.read(http.MethodGet).want(t, "a request that has outlasted both", "")
	upload.read(http.MethodPost).want(t, "an upload that has outlasted both", "")
}

func TestRouteTimeout_MarksAHangingInstanceAsFailing(t *testing.T) {
	t.Parallel()
	hangs := make(chan bool, 1)
	hanging := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		hangs <- true
		hang(w, r)
	})
	healthy := startUpstream(t, func(http.ResponseWriter, *http.Request) { hangs <- false })

	g := startGateway(t, "")
	g.setPolicy("routes: {/: {upstream: [%q, %q]}}", hanging, healthy)
	g.proxy.DialWithoutTimeout()

	testkit.Eventually(t, "the hanging instance is failing", func() bool {
		client := g.connect()
		defer client.Close() //nolint:errcheck // the response has been read
		client.write(requestText("GET /"))

		if receive(t, hangs, "the request at an instance") {
			g.proxy.ExpireResponseTimeouts()
		}
		client.read(http.MethodGet)
		return g.proxy.Instances()[0].State == "failing"
	})
}

func TestRouteTimeout_CountsAsLostRequestUnlessShort(t *testing.T) {
	t.Parallel()
	for routes, want := range map[string]slots.Outcome{
		"/a: {timeout: 1s}":                   slots.Unused,
		"/: {timeout: 1s}, /b: {timeout: 2m}": slots.Lost,
	} {
		t.Run(routes, func(t *testing.T) {
			t.Parallel()
			g := startBusyGateway(t, hang, withCapacityOfOne)
			g.setPolicy("routes: {%s}", routes)
			waiter := g.queue(requestText("GET /a"))
			outcome := g.proxy.NewestOutcome()

			g.setPolicy("routes: {/: {timeout: 1h}}") // the request keeps the timeout it had on arrival
			g.free()
			testkit.Eventually(t, "the request is sent", func() bool { return g.forwarded.Load() == 1 })
			testkit.Eventually(t, "the request times out", func() bool {
				g.proxy.CheckClients()
				return g.proxy.Slots()["capacity"]().Used == 0
			})

			waiter.read(http.MethodGet).want(t, "the request that waited", "504")
			if got := outcome(); got != want {
				t.Errorf("timed-out request: got outcome %d, want %d", got, want)
			}
		})
	}
}
