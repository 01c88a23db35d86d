package e2e

import (
	"compress/gzip"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/cdproto/security"
	"github.com/chromedp/chromedp"
	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/certtest"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/h2test"
)

// TestOverHTTP2 runs the tests of the protocol again, with an HTTP/2 connection between their clients and the gateway.
func TestOverHTTP2(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T){
		"locks":           TestLocks,
		"order of checks": TestRequest_IsCheckedInOrder,
		"request id":      TestRequestID,
		"quota":           TestQuota_WhichRequestsCount,
		"waiting":         TestWaiting_Ends,
		"audit":           TestAudit_OneLinePerRequest,
		"fence":           TestProxy_FencedRequestNeedsItsLease,
	} {
		t.Run(name, test)
	}
}

// sendFrames sends a request without Content-Length, as Node does, and returns its stream.
func (c *client) sendFrames(conn *h2test.Client, r request) uint32 {
	fields := h2test.Head(r.method, r.path, "authorization", "Bearer "+c.credential)
	for name, values := range r.header {
		fields = append(fields, strings.ToLower(name), values[0])
	}

	id := conn.Open(fields, false)
	conn.Send(id, r.body, true)
	return id
}

func TestHTTP2_GatewayRefusesAndAuditsMalformedRequests(t *testing.T) {
	t.Parallel()
	g := start(t, settings{"GATEWAY_HTTP2": "true"})
	conn := h2test.New(t, connect(t, g))

	for name, c := range map[string]struct {
		fields []string
		status int
	}{
		"a space in the path": {h2test.Head("GET", "/locks/a HTTP/1.1"), http.StatusBadRequest},
		"a wrong length":      {h2test.Head("POST", "/locks/a/lease", "content-length", "5"), http.StatusBadRequest},
		"large headers":       {h2test.Head("GET", "/locks/a", "cookie", strings.Repeat("a", 20<<10)), http.StatusRequestHeaderFieldsTooLarge},
	} {
		got := conn.Await(conn.Open(c.fields, true))
		id := got.Header.Get(requestIDHeader)
		if got.Status != c.status || id == "" {
			t.Fatalf("%s: got %+v, want the gateway's own %d", name, got, c.status)
		}
		g.auditLines(t, id, 1)[0].wantMembers(t, record{"status": float64(c.status)})
	}

	if conn.Sync() {
		t.Error("a refusal has retired the connection")
	}
}

func TestHTTP2_UploadsThatFillTheMemoryCostNoLock(t *testing.T) {
	t.Parallel()
	g := start(t, settings{
		"GATEWAY_HTTP2": "true", "GATEWAY_TRUSTED_PROXIES": "127.0.0.1/32",
		"GATEWAY_UPSTREAM": startSilentUpstream(t), "GATEWAY_UPSTREAM_MAX_UPLOADS": "1", "GATEWAY_UPSTREAM_TIMEOUT": "10m",
	})
	holder, token := g.client(t, uuid.New()), uuid.New()
	holder.acquire("key", token, 600).granted(http.StatusCreated)

	balancer := h2test.New(t, connect(t, g))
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

	if got := balancer.Await(holder.sendFrames(balancer, renew("key", token, 600))); got.Status != http.StatusOK {
		t.Errorf("a renewal on the same connection got %+v, want 200", got)
	}
	hangUp(balancer.Conn)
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

	g := start(t, settings{"GATEWAY_HTTP2": "true", "GATEWAY_UPSTREAM": api.URL, "GATEWAY_POLICY_FILE": writeFile(t, "policy.yaml",
		"compress: true\ndefault: {concurrent_requests: 1}\nroutes: {/: {auth: required, cost: 5, cost_field: total_tokens}}")})
	project := uuid.New()
	c, conn := g.client(t, project), h2test.New(t, connect(t, g))
	chat := request{method: http.MethodPost, path: "/chat", body: "{}"}.with("Accept-Encoding", "gzip")

	abandoned := c.sendFrames(conn, chat)
	conn.AwaitPart(abandoned, func(r h2test.Response) bool { return r.Body != "" })
	conn.Reset(abandoned)
	if got := conn.Await(c.sendFrames(conn, chat)); got.Status != http.StatusTooManyRequests {
		t.Errorf("while the API works on the cancelled request, the next one got %+v, want 429", got)
	}

	close(mayEnd)
	g.wantCredits(t, project, 42)

	got := conn.Await(c.sendFrames(conn, chat))
	unpacked, err := gzip.NewReader(strings.NewReader(got.Body))
	if err != nil {
		t.Fatalf("the last request got %+v, want a body in gzip: %v", got, err)
	}
	if body, err := io.ReadAll(unpacked); string(body) != `{"text":"hello","total_tokens":42}` || err != nil {
		t.Errorf("the last request got %q (error: %v), want the API's body", body, err)
	}
	g.wantCredits(t, project, 84)
}

func TestHTTP2_OnlyGatewayServesLocksOnNewConnectionsWhileItStops(t *testing.T) {
	t.Parallel()
	g := start(t, settings{
		"GATEWAY_HTTP2": "true", "GATEWAY_STORE": startRedis(t).URL(), "GATEWAY_SHUTDOWN_TIMEOUT": "10m",
		"GATEWAY_UPSTREAM": startSilentUpstream(t), "GATEWAY_UPSTREAM_TIMEOUT": "10m",
	})
	holder, token := g.client(t, uuid.New()), uuid.New()
	holder.acquire("key", token, 600).granted(http.StatusCreated)

	busy := h2test.New(t, connect(t, g))
	slow := busy.Get("/silent")
	testkit.Eventually(t, "the slow request is forwarded", func() bool { return g.slotsUsed("request") == 1 })
	g.signal(syscall.SIGTERM)
	testkit.Eventually(t, "new requests to the API are refused", func() bool {
		r, _ := holder.send(get("/"))
		return r.status == http.StatusServiceUnavailable
	})

	for range 3 {
		conn := h2test.New(t, connect(t, g))
		isEarly := conn.Sync()
		got := conn.Await(holder.sendFrames(conn, renew("key", token, 600)))
		if hasGoAway := conn.Sync(); got.Status != http.StatusOK || isEarly || !hasGoAway {
			t.Errorf("a renewal got %+v, with GOAWAY before it: %t, and after it: %t; want 200, and GOAWAY with it", got, isEarly, hasGoAway)
		}
	}

	busy.Reset(slow)
	g.wait()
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
	g := startHTTP2WithTLS(t, settings{"GATEWAY_UPSTREAM": api.URL})

	trustAnyCertificate := chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, security.SetIgnoreCertificateErrors, security.SetIgnoreCertificateErrorsParams{Ignore: true})
		return err
	})

	first := openTab(t)
	for range 7 {
		ctx, closeTab := chromedp.NewContext(first.ctx) // in the same browser context, so the tabs share their connections
		t.Cleanup(closeTab)
		tab := browser{t, ctx, closeTab}
		tab.do(trustAnyCertificate, chromedp.Navigate(g.public))
		tab.untilDone()
		tab.wantText("h2 pong")
	}

	if open := g.slotsUsed("event_stream"); open != 7 {
		t.Errorf("%d event streams are open, want 7", open)
	}
}

// browsersPair returns a certificate with an ECDSA key, because browsers don't accept the Ed25519 keys of certtest.
func browsersPair(t *testing.T) certtest.Pair {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}

	template := &x509.Certificate{NotBefore: time.Now(), NotAfter: time.Now().AddDate(0, 3, 0), DNSNames: []string{"gateway.example"}}
	certificate, certErr := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	key, keyErr := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(certErr, keyErr); err != nil {
		t.Fatal(err)
	}

	return certtest.Pair{
		Cert: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})),
		Key:  string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})),
	}
}

// startHTTP2WithTLS starts a gateway that offers HTTP/2 over TLS.
func startHTTP2WithTLS(t *testing.T, given settings) *gateway {
	t.Helper()
	pair := browsersPair(t)
	given["GATEWAY_HTTP2"] = "true"
	given["GATEWAY_TLS_CERT"] = writeFile(t, "tls.crt", pair.Cert)
	given["GATEWAY_TLS_KEY"] = writeFile(t, "tls.key", pair.Key)

	g := command(t, given, "serve")
	g.roots = x509.NewCertPool()
	g.roots.AppendCertsFromPEM([]byte(pair.Cert))
	g.run()
	return g
}
