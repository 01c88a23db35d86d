package e2e

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/testkit"
)

// startSilentUpstream starts an upstream that accepts WebSockets, reads every body, and responds to
// everything but /silent.
func startSilentUpstream(t *testing.T) (address string) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/silent":
			<-r.Context().Done()
		case r.Header.Get("Upgrade") == "":
			_, _ = io.Copy(io.Discard, r.Body)
		default:
			testkit.ServeWebSocket(t, w)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}

const (
	webSocketRequest = "GET /chat HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
	uploadRequest    = "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n"
)

// TestForwarding_SilentClients opens more slow uploads and idle WebSockets than there are slots.
func TestForwarding_SilentClients(t *testing.T) {
	t.Parallel()
	const slots, connections, addresses = 50, 60, 4
	g := start(t, settings{
		"GATEWAY_UPSTREAM": startSilentUpstream(t), "GATEWAY_UPSTREAM_MAX_CONNS": strconv.Itoa(slots),
		"GATEWAY_UPSTREAM_MAX_UPLOADS": strconv.Itoa(slots), "GATEWAY_UPSTREAM_MAX_WEBSOCKETS": strconv.Itoa(slots),
	})
	var slow net.Conn // the first upload
	for i := range connections {
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, byte(2+i%addresses))}}
		for _, request := range []string{webSocketRequest + "\r\n", uploadRequest + "x"} {
			conn, err := dialer.DialContext(t.Context(), "tcp", strings.TrimPrefix(g.public, "http://"))
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close() //nolint:errcheck // stays open until the end of the test
			if _, err := io.WriteString(conn, request); err != nil {
				t.Fatal(err)
			}
			if i == 0 {
				slow = conn
			}
		}
	}
	testkit.Eventually(t, "the silent clients have most slots", func() bool {
		return g.slotsUsed("upload") > slots*3/4 && g.slotsUsed("websocket") > slots*3/4
	})
	g.wantAdmin("/readyz/forwarding", http.StatusOK, "")
	for _, request := range []string{"GET / HTTP/1.1\r\nHost: x\r\n\r\n", uploadRequest + strings.Repeat("x", 100_000), webSocketRequest + "\r\n"} {
		conn := connect(t, g)
		if _, err := io.WriteString(conn, request); err != nil {
			t.Fatal(err)
		}
		if r, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || r.StatusCode > http.StatusOK {
			t.Errorf("%.20q: got %v, %v", request, r, err)
		}
	}

	if err := slow.SetDeadline(time.Now().Add(maxWait)); err != nil {
		t.Fatal(err)
	}
	go func() { // a byte now and then doesn't help
		for range time.Tick(5 * time.Second) {
			if _, err := slow.Write([]byte("x")); err != nil {
				return
			}
		}
	}()
	if r, err := http.ReadResponse(bufio.NewReader(slow), nil); err != nil || r.StatusCode != http.StatusRequestTimeout {
		t.Errorf("a slow upload got %v, %v", r, err)
	}

	g.untilAdmin(t, "/gateways", "no free slot for WebSockets") // those beyond the slots have timed out
}

// slotsUsed returns how many slots of a kind are in use.
func (g *gateway) slotsUsed(kind string) (n int) {
	_, metrics := g.adminGet("/metrics")
	_, value, _ := strings.Cut(metrics, fmt.Sprintf("\ngateway_forward_slots_used{kind=%q} ", kind))
	_, _ = fmt.Sscan(value, &n) // 0 if there is no such metric
	return n
}

func TestForwarding_WebSocketsEndWithKeyAndProcess(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	path := writeFile(t, "policy.yaml", lockQuota(project, 100))
	g := start(t, settings{"GATEWAY_POLICY_FILE": path, "GATEWAY_UPSTREAM": startSilentUpstream(t)})
	open := func(key string) *bufio.Reader {
		return openWebSocket(t, g, g.mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: key}))
	}
	revoked, other := open("key_a"), open("key_b")
	rewrite(t, path, lockQuota(project, 100)+"    revoked_keys: [key_a]\n")
	if got, err := io.ReadAll(revoked); err != nil || string(got) != "\x88\x0d\x03\xf0key revoked" {
		t.Errorf("after the key was revoked: %q, %v", got, err)
	}
	g.signal(syscall.SIGTERM)
	if got, err := io.ReadAll(other); err != nil || string(got) != "\x88\x1e\x03\xe9the gateway is shutting down" {
		t.Errorf("at shutdown: %q, %v", got, err)
	}
	g.wait()
}
