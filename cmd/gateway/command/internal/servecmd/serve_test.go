package servecmd_test

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/internal/testkit"
)

func TestRoutes(t *testing.T) {
	forwarded := make(chan string, 1)
	upstream := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { forwarded <- r.Method + " " + r.RequestURI }))
	t.Cleanup(upstream.Close)
	with := clitest.StartGateway(t, map[string]string{"GATEWAY_UPSTREAM": upstream.URL})
	without := clitest.StartGateway(t, nil)
	const forward = 0
	for request, want := range map[string]int{
		"GET /":                   forward,
		"GET /metrics":            forward,
		"PROPFIND /a?b":           forward,
		"TRACE /a":                forward,
		"DELETE /lockset/a":       forward,
		"GET /locks/a":            http.StatusOK,
		"PROPFIND /locks/a":       http.StatusMethodNotAllowed,
		"GET /locks/%2e%2e":       http.StatusBadRequest,
		"GET /locks":              http.StatusOK,
		"PUT /locks?limit=1":      http.StatusMethodNotAllowed,
		"GET /locks/":             http.StatusNotFound,
		"GET /LOCKS/a":            http.StatusNotFound,
		"GET /locks/a/lease/":     http.StatusNotFound,
		"GET http://example.com/": http.StatusBadRequest,
	} {
		for _, g := range []*clitest.Gateway{with, without} {
			response, body := g.Send("%s HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\n\r\n", request, g.Key)
			switch {
			case want == forward && g == with:
				if response.StatusCode != http.StatusOK || len(forwarded) == 0 || <-forwarded != request {
					t.Errorf("%s: got status %d, want 200 from the upstream for the unchanged request: %s", request, response.StatusCode, body)
				}
			case want == forward:
				if response.StatusCode != http.StatusNotFound || !strings.Contains(body, `"not_found"`) {
					t.Errorf("%s without an upstream: got %d %s, want 404 not_found", request, response.StatusCode, body)
				}
			case response.StatusCode != want || len(forwarded) > 0:
				t.Errorf("%s: got status %d and %d forwarded requests, want %d and none", request, response.StatusCode, len(forwarded), want)
			}
		}
	}
}

func TestAudit_ClientBehindTrustedProxy(t *testing.T) {
	for trusted, want := range map[string]string{"": "127.0.0.1", "127.0.0.0/8": "198.51.100.1"} {
		g := clitest.StartGateway(t, map[string]string{"GATEWAY_TRUSTED_PROXIES": trusted})
		g.Send("GET /locks/a HTTP/1.1\r\nHost: x\r\nX-Forwarded-For: 203.0.113.1, 198.51.100.1\r\nAuthorization: Bearer %s\r\n\r\n", g.Key)
		g.ShutDown()
		var line struct{ Client string }
		if err := json.Unmarshal(g.Audit.Bytes(), &line); err != nil || line.Client != want {
			t.Errorf("with trusted proxies %q: got audit line %s, want client %s", trusted, g.Audit, want)
		}
	}
}

func TestShutdown_ClosesWebSocketsAndFinishesRequests(t *testing.T) {
	started, finish := make(chan struct{}), make(chan struct{})
	upstream := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Upgrade") == "" {
			close(started)
			<-finish
			_, _ = io.WriteString(w, "finished")
			return
		}
		testkit.ServeWebSocket(t, w)
	}))
	t.Cleanup(upstream.Close)
	g := clitest.StartGateway(t, map[string]string{"GATEWAY_UPSTREAM": upstream.URL, "GATEWAY_PROXY_AUTH": "optional"})
	conn := g.Connect()
	defer conn.Close() //nolint:errcheck // already read to EOF
	_, _ = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
	webSocket := bufio.NewReader(conn)
	if line, err := webSocket.ReadString('\n'); err != nil || !strings.Contains(line, "101") {
		t.Fatalf("WebSocket upgrade: got %q, %v; want status 101", line, err)
	}
	request := g.Connect()
	defer request.Close() //nolint:errcheck // the response has been read
	_, _ = io.WriteString(request, "GET / HTTP/1.1\r\nHost: x\r\n\r\n")
	<-started

	g.Stop()
	if _, err := io.Copy(io.Discard, webSocket); err != nil {
		t.Errorf("reading the WebSocket during shutdown: got %v, want a clean close", err)
	}
	close(finish)
	response, err := http.ReadResponse(bufio.NewReader(request), nil)
	if err != nil {
		t.Fatal(err)
	}
	if body, err := io.ReadAll(response.Body); err != nil || string(body) != "finished" {
		t.Errorf("in-flight request during shutdown: got %q, %v; want the full response", body, err)
	}
}

// The public listener must not reset the connection of a client that is still sending.
func TestListener_DeliversResponseToClientStillSendingBody(t *testing.T) {
	g := clitest.StartGateway(t, nil)
	body := strings.Repeat("x", 8<<20)
	for range 5 {
		if response, _ := g.Send("PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s", len(body), body); response.StatusCode != http.StatusNotFound {
			t.Errorf("PUT with a large body: got status %d, want 404", response.StatusCode)
		}
	}
}

func TestServe_WritesAuditLinesAfterListenerFails(t *testing.T) {
	g := clitest.StartGateway(t, nil)
	g.Send("GET /locks/a HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\n\r\n", g.Key)
	if err := g.PublicListener.Close(); err != nil { // close the socket behind the gateway's back
		t.Fatal(err)
	}
	if err := <-g.Ended; err == nil || !strings.Contains(err.Error(), "a listener failed") {
		t.Errorf("after closing the listener: the gateway exited with %v, want a listener failure", err)
	}
	close(g.Ended)
	if !strings.HasSuffix(g.Audit.String(), "}\n") {
		t.Errorf("audit log: got %q, want a complete line", g.Audit)
	}
}
