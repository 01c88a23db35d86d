package proxy_test

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestTLS_UpstreamNeedsTrustedCertificate(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, r.Proto+" "+r.Header.Get("X-Forwarded-Proto")) //nolint:gosec // no browser reads this
	}))
	t.Cleanup(server.Close)
	if response := startGateway(t, server.URL).get("/"); response.StatusCode != http.StatusBadGateway || !strings.Contains(response.body, "was not sent") {
		t.Errorf("unknown certificate: got status %d and body %s, want a 502 saying that the request was not sent", response.StatusCode, response.body)
	}
	g := startGateway(t, server.URL)
	g.proxy.TrustUpstream(server.Certificate())
	for range 3 {
		if response := g.get("/"); response.StatusCode != http.StatusOK || response.body != "HTTP/1.1 http" {
			t.Errorf("trusted certificate: got status %d and body %s, want 200 and \"HTTP/1.1 http\"", response.StatusCode, response.body)
		}
	}
}

// A server that predates TLS 1.2 sends no alert. It replies with its own version, which the gateway then rejects.
func TestTLS_OldUpstreamFailsTheHandshake(t *testing.T) {
	t.Parallel()
	serverHello := "\x16\x03\x01\x00\x2a\x02\x00\x00\x26\x03\x01" + strings.Repeat("r", 32) + "\x00\xc0\x13\x00"
	upstream := startRawUpstream(t, func(conn net.Conn) {
		_, _ = io.WriteString(conn, serverHello)
		_, _ = io.Copy(io.Discard, conn)
	})

	response := startGateway(t, strings.Replace(upstream, "http", "https", 1)).get("/")
	if want := "(TLS handshake failed)"; !strings.Contains(response.body, want) {
		t.Errorf("got body %s, want %q", response.body, want)
	}
}

// startTLSGateway starts a gateway that serves TLS. The returned function connects a new client.
func startTLSGateway(t *testing.T, upstream string) (connect func() *client) {
	t.Helper()
	server := httptest.NewUnstartedServer(nil) // for its certificate
	server.StartTLS()
	t.Cleanup(server.Close)
	listener := listen(t)
	listener.TLS = &tls.Config{Certificates: server.TLS.Certificates, MinVersion: tls.VersionTLS12}
	g := startGatewayOn(t, listener, upstream)
	return func() *client {
		conn := tls.Client(g.connect().Conn, &tls.Config{InsecureSkipVerify: true}) //nolint:gosec // a test certificate
		if err := conn.HandshakeContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		return newClient(t, conn)
	}
}

// Some features need access to the TCP connection underneath TLS.
func TestTLS_ForwardingWorksForTLSClients(t *testing.T) {
	t.Parallel()
	ended := make(chan struct{}, 1)
	connect := startTLSGateway(t, startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Proto", r.Header.Get("X-Forwarded-Proto"))
		switch r.URL.Path {
		case "/events":
			w.Header().Set("Content-Length", "100000")
			_, _ = io.WriteString(w, "event")
			flush(w)
			<-r.Context().Done()
			ended <- struct{}{}
		case "/truncated":
			_, _ = io.WriteString(w, "half of the ")
			flush(w)
			panic(http.ErrAbortHandler)
		case "/refused":
			w.WriteHeader(http.StatusRequestEntityTooLarge)
		default:
			_, _ = io.WriteString(w, checksum(r.Body))
		}
	}))
	t.Run("upload", func(t *testing.T) {
		const size = 1 << 20
		client := connect()
		client.write(fmt.Sprintf("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n", size))
		_, _ = io.Copy(client, testData(size))
		if response := client.read(http.MethodPost); response.body != checksum(testData(size)) || response.Header.Get("X-Proto") != "https" {
			t.Errorf("upload: got body %s and headers %v, want the upload's checksum and X-Proto: https", response.body, response.Header)
		}
	})
	t.Run("disconnect during a stream", func(t *testing.T) {
		testkit.LinuxOnly(t, "on other systems, the unread TLS alert hides that the connection is closed")
		client := connect()
		client.write("GET /events HTTP/1.1\r\nHost: x\r\n\r\n")
		readHead(client.r)
		client.want("event")
		_ = client.Close()
		receive(t, ended, "the end of the request at the upstream")
	})
	t.Run("truncated body without a length", func(t *testing.T) {
		if response := connect().do("GET /truncated HTTP/1.0\r\n\r\n"); response.err == nil {
			t.Errorf("%q looks complete", response.body)
		}
	})
	t.Run("bare line feed", func(t *testing.T) {
		if response := connect().do("GET / HTTP/1.1\nHost: x\n\n"); response.StatusCode != http.StatusBadRequest {
			t.Errorf("request with bare line feeds: got status %d, want 400", response.StatusCode)
		}
	})
	t.Run("early response", func(t *testing.T) {
		const size = 8 << 20
		client := connect()
		client.write(fmt.Sprintf("POST /refused HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n", size))
		go io.Copy(client, testData(size)) //nolint:errcheck // fails once the gateway stops reading
		if response := client.read(http.MethodPost); response.StatusCode != http.StatusRequestEntityTooLarge {
			t.Errorf("refused upload: got status %d, want 413", response.StatusCode)
		}
	})
	t.Run("WebSocket", func(t *testing.T) {
		upstream, ended := startWebSocketUpstream(t)
		connect := startTLSGateway(t, upstream)
		client := connect()
		client.write(webSocketRequest)
		client.wantWebSocket()
		client.wantEcho("ping")
		_ = client.Close()
		receive(t, ended, "the end of the WebSocket at the upstream")
	})
}
