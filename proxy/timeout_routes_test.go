package proxy_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/proxy/internal/slots"
)

// hang is a handler that never responds.
func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func TestRouteTimeout_ReplacesTheSetting(t *testing.T) {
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

func TestRouteTimeout_CountsAgainstAnInstanceUnlessItIsShort(t *testing.T) {
	t.Parallel()
	begin := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		flush(w)
		hang(w, r)
	})
	encrypted := httptest.NewTLSServer(begin)
	t.Cleanup(encrypted.Close)
	silent := startRawUpstream(t, func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) })

	// The first instance hangs. With TLS, it does so before the connection is complete.
	upstreams := map[string]string{
		"no response":  fmt.Sprintf("[%q, %q]", silent, startUpstream(t, begin)),
		"no handshake": fmt.Sprintf("[%q, %q]", strings.Replace(silent, "http:", "https:", 1), encrypted.URL),
	}

	// No timeout passes by itself. On a busy machine, a real one would also hit the second instance, and a failure of both
	// counts against neither.
	policies := map[string]struct{ routes, want string }{
		"shorter than the setting":    {"/a: {upstream: BOTH, timeout: 20s}, /b: {upstream: BOTH}", "up"},
		"shorter than that of /":      {"/: {upstream: BOTH, timeout: 25s}, /a: {upstream: BOTH, timeout: 20s}", "up"},
		"as long as that of /":        {"/: {upstream: BOTH, timeout: 20s}, /b: {upstream: BOTH, timeout: 2m}", "failing"},
		"the longest at its upstream": {"/a: {upstream: BOTH, timeout: 20s}, /b: {upstream: BOTH, auth: deny}", "failing"},
	}

	// try lets three requests time out at the first instance of a new gateway, and returns the state of that instance.
	try := func(routes string) string {
		g := startGateway(t, "")
		g.setPolicy("routes: {%s}", routes)
		g.proxy.TrustUpstream(encrypted.Certificate())

		var responses atomic.Int64
		for range 6 { // no request ends, so each instance gets three
			client := g.connect()
			client.write(requestText("GET /a"))
			go func() {
				readHead(client.r)
				responses.Add(1)
			}()
		}
		testkit.Eventually(t, "three requests have a response, and three hang", func() bool {
			first := g.proxy.Instances()[0]
			couldNotConnect := first.State == "unreachable" && first.Address != "" // without an address, it's still being looked up
			return couldNotConnect || (responses.Load() == 3 && first.Active == 3)
		})

		g.proxy.PassResponseTimeouts()
		testkit.Eventually(t, "all requests have a response", func() bool { return responses.Load() == 6 })
		return g.proxy.Instances()[0].State
	}

	for fault, both := range upstreams {
		for name, c := range policies {
			// On a busy machine, the time limit for connecting can pass first. Such an attempt shows nothing, so it's repeated.
			routes := strings.ReplaceAll(c.routes, "BOTH", both)
			got := try(routes)
			for attempts := 1; got == "unreachable" && attempts < 10; attempts++ {
				got = try(routes)
			}

			if got != c.want {
				t.Errorf("%s, and a timeout that is %s: the instance is %s, want %s", fault, name, got, c.want)
			}
		}
	}
}

func TestRouteTimeout_CountsAgainstTheQueueUnlessItIsShort(t *testing.T) {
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

			g.setPolicy("routes: {/: {timeout: 1h}}") // the request keeps the timeout that it has arrived with
			g.free()
			testkit.Eventually(t, "the request is sent", func() bool { return g.forwarded.Load() == 1 })
			testkit.Eventually(t, "the request times out", func() bool {
				g.proxy.CheckClients()
				return g.proxy.Slots()["capacity"]().Used == 0
			})

			waiter.read(http.MethodGet).want(t, "the request that waited", "504")
			if got := outcome(); got != want {
				t.Errorf("the outcome is %d, want %d", got, want)
			}
		})
	}
}
