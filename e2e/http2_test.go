package e2e

import (
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/cdproto/security"
	"github.com/chromedp/chromedp"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/e2e/lockapi"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/h2test"
)

// TestOverHTTP2 reruns the protocol tests with an HTTP/2 connection between the clients and the gateway.
func TestOverHTTP2(t *testing.T) {
	t.Parallel()
	for name, check := range map[string]func(*testing.T, harness.Starter){
		"locks":           lockapi.CheckLocks,
		"order of checks": lockapi.CheckValidationOrder,
		"request id":      lockapi.CheckRequestID,
		"quota":           lockapi.CheckQuota,
		"waiting":         checkWaitingEnds,
		"audit":           lockapi.CheckAuditLines,
		"fence":           checkFencedRequest,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			check(t, startOverHTTP2)
		})
	}
}

// startOverHTTP2 starts a gateway whose clients reach it over HTTP/2.
func startOverHTTP2(t testing.TB, given harness.Settings) *harness.Gateway {
	t.Helper()
	g := harness.New(t, given)
	g.Settings["GATEWAY_HTTP2"] = "true"
	g.Run()

	g.URL = "http://" + h2test.Bridge(t, strings.TrimPrefix(g.URL, "http://"))
	return g
}

// sendFrames sends a request without Content-Length, as Node does, and returns its stream ID.
func sendFrames(c *harness.Client, conn *h2test.Client, r harness.Request) uint32 {
	fields := h2test.Head(r.Method, r.Path, "authorization", "Bearer "+c.Credential)
	for name, values := range r.Header {
		fields = append(fields, strings.ToLower(name), values[0])
	}

	id := conn.Open(fields, false)
	conn.Send(id, r.Body, true)
	return id
}

func TestHTTP2_GatewayRefusesAndAuditsMalformedRequests(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{"GATEWAY_HTTP2": "true"})
	conn := h2test.New(t, harness.Connect(t, g))

	for name, c := range map[string]struct {
		fields []string
		status int
	}{
		"a space in the path": {h2test.Head("GET", "/locks/a HTTP/1.1"), http.StatusBadRequest},
		"a wrong length":      {h2test.Head("POST", "/locks/a/lease", "content-length", "5"), http.StatusBadRequest},
		"large headers":       {h2test.Head("GET", "/locks/a", "cookie", strings.Repeat("a", 20<<10)), http.StatusRequestHeaderFieldsTooLarge},
	} {
		got := conn.Await(conn.Open(c.fields, true))
		id := got.Header.Get(harness.RequestIDHeader)
		if got.Status != c.status || id == "" {
			t.Fatalf("%s: got %+v, want the gateway's own %d", name, got, c.status)
		}
		g.AuditLines(t, id, 1)[0].WantFields(t, harness.Record{"status": float64(c.status)})
	}

	if conn.Sync() {
		t.Error("got GOAWAY after a refusal, want the connection to stay open")
	}
}

func TestHTTP2_RenewalSucceedsWhileUploadsFillMemory(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_HTTP2": "true", "GATEWAY_TRUSTED_PROXIES": "127.0.0.1/32",
		"GATEWAY_UPSTREAM": fixture.StartSilentAPI(t), "GATEWAY_UPSTREAM_MAX_UPLOADS": "1", "GATEWAY_UPSTREAM_TIMEOUT": "10m",
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "routes: {/: {auth: optional, buffer_body: false}}"),
	})
	holder, token := g.Client(t, uuid.New()), uuid.New()
	holder.Acquire("key", token, 600).Granted(http.StatusCreated)

	balancer := h2test.New(t, harness.Connect(t, g))
	for i := range 550 { // 512 fit
		balancer.Post("/upload", -1, "x-forwarded-for", fmt.Sprint("198.51.100.", i%250))
	}
	balancer.Until("an upload is refused", func(s h2test.State) bool {
		for _, r := range s.Responses {
			if r.Status == http.StatusServiceUnavailable && strings.Contains(r.Body, `"code":"too_many_uploads","outcome":"not_applied"`) {
				return true
			}
		}
		return false
	})

	if got := balancer.Await(sendFrames(holder, balancer, harness.Renew("key", token, 600))); got.Status != http.StatusOK {
		t.Errorf("a renewal on the same connection got %+v, want 200", got)
	}
	harness.HangUp(balancer.Conn)
}

func TestHTTP2_ResetStreamIsBilledInFullAndKeepsItsPermit(t *testing.T) {
	t.Parallel()
	mayEnd := make(chan struct{})
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"text":"hello",`)
		_ = http.NewResponseController(w).Flush() // the client sees whether it worked
		select {
		case <-mayEnd:
		case <-t.Context().Done():
		}
		_, _ = io.WriteString(w, `"total_tokens":42}`)
	}))
	t.Cleanup(api.Close)

	g := harness.Start(t, harness.Settings{"GATEWAY_HTTP2": "true", "GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml",
		"compress: true\ndefault: {concurrent_requests: 1}\nroutes: {/: {auth: required, cost: 5, cost_field: total_tokens}}")})
	project := uuid.New()
	c, conn := g.Client(t, project), h2test.New(t, harness.Connect(t, g))
	chat := harness.Request{Method: http.MethodPost, Path: "/chat", Body: "{}"}.With("Accept-Encoding", "gzip")

	abandoned := sendFrames(c, conn, chat)
	conn.AwaitPart(abandoned, func(r h2test.Response) bool { return r.Body != "" })
	conn.Reset(abandoned)
	if got := conn.Await(sendFrames(c, conn, chat)); got.Status != http.StatusTooManyRequests {
		t.Errorf("while the API works on the cancelled request, the next one got %+v, want 429", got)
	}

	close(mayEnd)
	fixture.WantCredits(t, g, project, 42)

	got := conn.Await(sendFrames(c, conn, chat))
	unpacked, err := gzip.NewReader(strings.NewReader(got.Body))
	if err != nil {
		t.Fatalf("the last request got %+v, want a gzipped body: %v", got, err)
	}
	if body, err := io.ReadAll(unpacked); string(body) != `{"text":"hello","total_tokens":42}` || err != nil {
		t.Errorf("the last request got %q (error: %v), want the API's body", body, err)
	}
	fixture.WantCredits(t, g, project, 84)
}

func TestHTTP2_SoleGatewayServesLocksOnNewConnectionsDuringShutdown(t *testing.T) {
	t.Parallel()
	g := harness.Start(t, harness.Settings{
		"GATEWAY_HTTP2": "true", "GATEWAY_STORE": harness.StartRedis(t).URL(), "GATEWAY_SHUTDOWN_TIMEOUT": "10m",
		"GATEWAY_PROXY_AUTH": "optional", "GATEWAY_UPSTREAM": fixture.StartSilentAPI(t), "GATEWAY_UPSTREAM_TIMEOUT": "10m",
	})
	holder, token := g.Client(t, uuid.New()), uuid.New()
	holder.Acquire("key", token, 600).Granted(http.StatusCreated)

	busy := h2test.New(t, harness.Connect(t, g))
	slow := busy.Get("/silent")
	testkit.Eventually(t, "the slow request is forwarded", func() bool { return fixture.SlotsUsed(g, "request") == 1 })
	g.Signal(syscall.SIGTERM)
	testkit.Eventually(t, "new requests to the API are refused", func() bool {
		r, _ := holder.Send(harness.Get("/"))
		return r.Status == http.StatusServiceUnavailable
	})

	for range 3 {
		conn := h2test.New(t, harness.Connect(t, g))
		isEarly := conn.Sync()
		got := conn.Await(sendFrames(holder, conn, harness.Renew("key", token, 600)))
		if hasGoAway := conn.Sync(); got.Status != http.StatusOK || isEarly || !hasGoAway {
			t.Errorf("renewal: got %+v, GOAWAY before = %t, GOAWAY after = %t; want 200, false and true", got, isEarly, hasGoAway)
		}
	}

	busy.Reset(slow)
	g.Wait()
}

func TestHTTP2_SevenTabsWithEventStreams(t *testing.T) {
	testkit.Long(t)
	const page = `<!doctype html><body><main></main><script>
		new EventSource('/events').onmessage = async () => {
			const answer = await (await fetch('/ping')).text()
			document.querySelector('main').innerText = performance.getEntriesByType('navigation')[0].nextHopProtocol + ' ' + answer + ' done'
		}</script>`

	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/events":
			w.Header().Set("Content-Type", "text/event-stream")
			_, _ = io.WriteString(w, "data: hello\n\n")
			_ = http.NewResponseController(w).Flush() // the page shows whether it worked
			<-r.Context().Done()
		case "/ping":
			_, _ = io.WriteString(w, "pong")
		default:
			_, _ = io.WriteString(w, page)
		}
	}))
	t.Cleanup(api.Close)
	g := fixture.StartHTTP2WithTLS(t, harness.Settings{"GATEWAY_PROXY_AUTH": "optional", "GATEWAY_UPSTREAM": api.URL})

	trustAnyCertificate := chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, security.SetIgnoreCertificateErrors, security.SetIgnoreCertificateErrorsParams{Ignore: true})
		return err
	})

	first := openTab(t)
	for range 7 {
		ctx, closeTab := chromedp.NewContext(first.ctx) // in the same browser context, so the tabs share their connections
		t.Cleanup(closeTab)
		tab := browser{t, ctx, closeTab}
		tab.do(trustAnyCertificate, chromedp.Navigate(g.URL))
		tab.untilDone()
		tab.wantText("h2 pong")
	}

	if open := fixture.SlotsUsed(g, "event_stream"); open != 7 {
		t.Errorf("%d event streams are open, want 7", open)
	}
}
