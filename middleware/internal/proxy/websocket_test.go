package proxy_test

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/protocol"
)

const webSocketRequest = "GET /chat HTTP/1.1\r\nHost: x\r\nConnection: keep-alive, Upgrade\r\nUpgrade: WebSocket\r\nSec-WebSocket-Key: k\r\nSec-WebSocket-Version: 13\r\n\r\n"

const webSocketResponse = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: WebSocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: x\r\nX-Volcano-Request-Id: y\r\n\r\n" + hello

const hello = "\x81\x05hello" // a WebSocket text frame

// startWebSocketUpstream starts an upstream that sends the hello frame and then echoes every byte. The ended channel
// receives a value each time a WebSocket closes.
func startWebSocketUpstream(t *testing.T) (upstream string, ended chan struct{}) {
	ended = make(chan struct{}, 100)
	return startRawUpstream(t, func(conn net.Conn) {
		r := bufio.NewReader(conn)
		_, headers := parseHead(readHead(r))
		get := func(name string) string { return strings.ToLower(strings.Join(headers[name], ",")) }
		if get("upgrade") != "websocket" || get("connection") != "upgrade" || get("sec-websocket-key") != "k" {
			_, _ = io.WriteString(conn, "HTTP/1.1 426 Upgrade Required\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nContent-Length: 0\r\n\r\n")
			return
		}
		_, _ = io.WriteString(conn, webSocketResponse)
		_, _ = io.Copy(conn, r)
		ended <- struct{}{}
	}), ended
}

// openWebSocket opens a WebSocket and reads the upstream's hello frame.
func (g *gateway) openWebSocket(headers ...string) *client {
	g.t.Helper()
	client := g.connect()
	client.write(strings.TrimSuffix(webSocketRequest, "\r\n") + strings.Join(append(headers, ""), "\r\n") + "\r\n")
	client.wantWebSocket()
	return client
}

func (c *client) wantWebSocket() {
	c.t.Helper()
	line, headers := parseHead(readHead(c.r))
	if id := headers["x-volcano-request-id"]; !strings.HasPrefix(line, "HTTP/1.1 101 ") || len(headers["sec-websocket-accept"]) != 1 || len(id) != 1 || id[0] == "y" {
		c.t.Fatalf("WebSocket handshake: got %q with headers %v, want 101 with Sec-WebSocket-Accept and the gateway's request ID", line, headers)
	}
	c.want(hello)
}

// want checks that the next bytes on the connection match text.
func (c *client) want(text string) {
	c.t.Helper()
	got := make([]byte, len(text))
	if _, err := io.ReadFull(c.r, got); err != nil || string(got) != text {
		c.t.Errorf("reading from the connection: got %.100q and error %v, want %.100q", got, err, text)
	}
}

func (c *client) wantEcho(text string) {
	c.t.Helper()
	go io.WriteString(c, text) //nolint:errcheck // a failure would show up as a missing echo
	c.want(text)
}

func TestWebSocket_RelaysDataBothWays(t *testing.T) {
	t.Parallel()
	const connections = 20
	upstream, ended := startWebSocketUpstream(t)
	g := startGateway(t, upstream, withMaxConns(connections))
	for range 2 { // the second round needs the connections that the first one released
		var all sync.WaitGroup
		for range connections {
			client := g.openWebSocket()
			all.Go(func() {
				defer client.Close() //nolint:errcheck // a failure would show up at the upstream
				for n := range 5 {
					client.wantEcho(strings.Repeat(string(rune('a'+n)), 1+n*5000))
				}
			})
		}
		all.Wait()
		for range connections {
			receive(t, ended, "the end of a WebSocket at the upstream")
		}
	}
}

func TestWebSocket_OtherUpgradesAreNotForwarded(t *testing.T) {
	t.Parallel()
	upstream, heads := startRecorder(t)
	g := startGateway(t, upstream)
	for _, lines := range [][]string{
		{"Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c", "HTTP2-Settings: AAMAAABkAAQCAAAAAAIAAAAA"},
		{"Connection: Upgrade", "Upgrade: websocket, h2c"},
		{"Connection: Upgrade", "Upgrade: h2c", "Upgrade: websocket"},
		{"Upgrade: websocket"},
	} {
		g.get("/", lines...)
		if _, headers := parseHead(receive(t, heads, lines[0])); len(headers["upgrade"])+len(headers["connection"])+len(headers["http2-settings"]) > 0 {
			t.Errorf("%q was forwarded as %v", lines, headers)
		}
	}
}

func TestWebSocket_UpstreamRefusalReachesClient(t *testing.T) {
	t.Parallel()
	upstream := startUpstream(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	if response := startGateway(t, upstream).do(webSocketRequest); response.StatusCode != http.StatusForbidden {
		t.Errorf("refused handshake: got status %d, want 403", response.StatusCode)
	}
}

func TestWebSocket_UpstreamCloseReachesClient(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		readHead(bufio.NewReader(conn))
		_, _ = io.WriteString(conn, webSocketResponse+"bye")
	}))
	if rest, err := io.ReadAll(g.openWebSocket().r); err != nil || string(rest) != "bye" {
		t.Errorf("reading until the upstream closes: got %q and error %v, want \"bye\"", rest, err)
	}
}

func TestWebSocket_ClosesWhenUpstreamStopsReading(t *testing.T) {
	t.Parallel()
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		readHead(bufio.NewReader(conn))
		_, _ = io.WriteString(conn, webSocketResponse)
		<-t.Context().Done()
	}), withMaxConns(1))
	g.proxy.SetBodyIdleTimeout(100 * time.Millisecond)
	client := g.openWebSocket()
	for message := make([]byte, 1<<20); ; {
		if _, err := client.Write(message); err != nil { // blocks once the buffers fill, until the gateway closes the connection
			break
		}
	}
	g.openWebSocket() // the first connection to the upstream is free again
}

func TestDrain_ClosesWebSocketsAndLetsResponsesFinish(t *testing.T) {
	t.Parallel()
	finish := make(chan struct{})
	upstream := startUpstream(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Upgrade") != "" {
			conn, _, err := http.NewResponseController(w).Hijack()
			if err != nil {
				t.Error(err)
				return
			}
			defer conn.Close() //nolint:errcheck // a failure would show up at the client
			_, _ = io.WriteString(conn, webSocketResponse)
			_, _ = io.Copy(io.Discard, conn)
			return
		}
		_, _ = io.WriteString(w, "begin, ")
		flush(w)
		<-finish
		_, _ = io.WriteString(w, "end")
	})
	g := startGateway(t, upstream)
	socket, late := g.openWebSocket(), g.connect()
	streams := map[string]*http.Response{}
	for _, version := range []string{"1.0", "1.1"} {
		client := g.connect()
		client.write("GET / HTTP/" + version + "\r\nHost: x\r\n\r\n")
		response, err := http.ReadResponse(client.r, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close() //nolint:errcheck // the body is read in full
		streams[version] = response
	}

	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	drained := make(chan struct{})
	go func() { g.proxy.Drain(ctx); close(drained) }()
	socket.want("\x88\x1e\x03\xe9the gateway is shutting down")
	if rest, err := io.ReadAll(socket.r); err != nil || len(rest) > 0 { // the client never replies to the close frame
		t.Errorf("after the close frame: got %q and error %v, want a clean end", rest, err)
	}
	late.write(webSocketRequest)
	if _, err := io.Copy(io.Discard, late.r); err != nil && !strings.Contains(err.Error(), "reset") {
		t.Errorf("WebSocket opened during the drain: got error %v, want it closed or reset", err)
	}
	close(finish)
	for version, response := range streams {
		if body, err := io.ReadAll(response.Body); err != nil || string(body) != "begin, end" {
			t.Errorf("HTTP/%s response during the drain: got %q and error %v, want the whole body", version, body, err)
		}
	}
	receive(t, drained, "the end of Drain")
}

func TestWebSocket_ClosesWhenCredentialIsNoLongerValid(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	for name, c := range map[string]struct {
		lifetime time.Duration
		policy   string // loaded while the WebSocket is open
		want     string
	}{
		"revoked":   {0, "revoked_keys: [key_a]", "\x88\x0d\x03\xf0key revoked"},
		"suspended": {0, "suspended: partly", "\x88\x13\x03\xf0project suspended"},
		"expired":   {5 * time.Second, "revoked_keys: [key_b]", "\x88\x14\x03\xf0credential expired"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			upstream, ended := startWebSocketUpstream(t)
			g := startGateway(t, upstream)
			anonymous := g.openWebSocket()
			grant := auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: "key_a"}
			if c.lifetime > 0 {
				grant.ExpiresAt = time.Now().Add(c.lifetime)
			}
			socket := g.openWebSocket("Authorization: Bearer " + newCredential(t, grant))
			current, err := policy.Parse("policy.yaml", []byte("projects:\n  "+project.String()+": {"+c.policy+"}\n"))
			if err != nil {
				t.Fatal(err)
			}
			g.policy.Store(current)
			socket.want(c.want)
			receive(t, ended, "the end of the WebSocket at the upstream")
			if rest, err := io.ReadAll(socket.r); err != nil || len(rest) > 0 {
				t.Errorf("after the close frame: got %q and error %v, want a clean end", rest, err)
			}
			anonymous.wantEcho("still open")
		})
	}
}

// A client that doesn't read must not delay the gateway's work for other clients.
func TestWebSocket_StalledClientsDoNotBlockOthers(t *testing.T) {
	t.Parallel()
	const clients = 20
	ended := make(chan struct{}, clients)
	g := startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		if head := readHead(bufio.NewReader(conn)); strings.HasPrefix(head, "GET /silent") {
			<-t.Context().Done()
			return
		}
		_, _ = io.WriteString(conn, webSocketResponse)
		for frame := append([]byte("\x82\x7e\xff\xff"), make([]byte, 1<<16-1)...); ; {
			if _, err := conn.Write(frame); err != nil {
				ended <- struct{}{}
				return
			}
		}
	}), withTimeout(5*shortTimeout)) // a busy machine needs more than one shortTimeout for all the WebSockets
	project := uuid.New()
	credential := newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project})
	for range clients {
		g.openWebSocket("Authorization: Bearer " + credential)
	}
	current, err := policy.Parse("policy.yaml", []byte("projects:\n  "+project.String()+": {suspended: partly}\n"))
	if err != nil {
		t.Fatal(err)
	}
	g.policy.Store(current)
	if response := g.get("/silent"); response.StatusCode != http.StatusGatewayTimeout {
		t.Errorf("request to a silent upstream: got status %d, want 504", response.StatusCode)
	}
	for range clients {
		receive(t, ended, "the end of a WebSocket at the upstream")
	}
}

func TestWebSocket_IsRefusedForSuspendedProject(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	suspended, err := policy.Parse("policy.yaml", []byte("projects:\n  "+project.String()+": {suspended: partly}\n"))
	if err != nil {
		t.Fatal(err)
	}
	upstream, _ := startRecorder(t)
	g := startGateway(t, upstream, func(s *configs.Settings) { s.Policy = suspended })
	bearer := "Authorization: Bearer " + newCredential(t, auth.Grant{Kind: auth.ServiceRole, Project: project})
	if response := g.get("/", bearer); response.StatusCode != http.StatusOK {
		t.Errorf("ordinary request: got status %d, want 200", response.StatusCode)
	}
	if response := g.get("/", bearer, "Connection: Upgrade", "Upgrade: websocket"); response.StatusCode != http.StatusForbidden || response.errorResponse().Code != protocol.CodeForbidden {
		t.Errorf("WebSocket: got status %d and body %s, want 403", response.StatusCode, response.body)
	}
}

// The server recycles a hijacked connection's state once it closes, so the gateway must not touch that state afterward.
func TestDrain_HandlesWebSocketsClosingConcurrently(t *testing.T) {
	t.Parallel()
	upstream, ended := startWebSocketUpstream(t)
	g := startGateway(t, upstream)
	sockets := make([]*client, 100)
	for i := range sockets {
		sockets[i] = g.openWebSocket()
	}
	var closing sync.WaitGroup
	for _, socket := range sockets {
		closing.Go(func() { _ = socket.Close() })
	}
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	g.proxy.Drain(ctx)
	closing.Wait()
	if ctx.Err() != nil {
		t.Fatal("Drain still waits for WebSockets that have closed")
	}
	for range sockets {
		receive(t, ended, "the end of a WebSocket at the upstream")
	}
	g.openWebSocket().wantEcho("\x82\x01x") // reuses memory from the closed WebSockets
}

func TestDrain_SendsCloseFrameToIdleWebSocket(t *testing.T) {
	t.Parallel()
	upstream, _ := startWebSocketUpstream(t)
	g := startGateway(t, upstream)
	socket := g.openWebSocket()
	socket.wantEcho("\x82\x01x")
	g.proxy.ExpireWriteDeadlines()
	go g.proxy.Drain(t.Context())
	socket.want("\x88\x1e\x03\xe9the gateway is shutting down")
}
