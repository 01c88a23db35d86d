package e2e

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/e2e/internal/fixture"
	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/testkit"
)

// This test opens more slow uploads and idle WebSockets than there are slots.
func TestForwarding_SilentClientsDoNotBlockOthers(t *testing.T) {
	t.Parallel()
	const slots, connections, addresses = 50, 60, 4
	g := harness.Start(t, harness.Settings{
		"GATEWAY_UPSTREAM": fixture.StartSilentAPI(t), "GATEWAY_UPSTREAM_MAX_CONNS": strconv.Itoa(slots),
		"GATEWAY_UPSTREAM_MAX_UPLOADS": strconv.Itoa(slots), "GATEWAY_UPSTREAM_MAX_WEBSOCKETS": strconv.Itoa(slots),
		"GATEWAY_POLICY_FILE": harness.WriteFile(t, "policy.yaml", "routes: {/: {auth: optional, buffer_body: false}}"),
	})
	var slow net.Conn // the first upload
	for i := range connections {
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, byte(2+i%addresses))}}
		for _, request := range []string{fixture.WebSocketRequest + "\r\n", fixture.UploadRequest + "x"} {
			conn, err := dialer.DialContext(t.Context(), "tcp", strings.TrimPrefix(g.URL, "http://"))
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
	testkit.Eventually(t, "the silent clients hold most of the slots", func() bool {
		return fixture.SlotsUsed(g, "upload") > slots*3/4 && fixture.SlotsUsed(g, "websocket") > slots*3/4
	})
	g.WantAdmin("/readyz/forwarding", http.StatusOK, "")
	for _, request := range []string{"GET / HTTP/1.1\r\nHost: x\r\n\r\n", fixture.UploadRequest + strings.Repeat("x", 100_000), fixture.WebSocketRequest + "\r\n"} {
		conn := harness.Connect(t, g)
		if _, err := io.WriteString(conn, request); err != nil {
			t.Fatal(err)
		}
		if r, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || r.StatusCode > http.StatusOK {
			t.Errorf("request %.20q: got %v, %v, want 200 or 101", request, r, err)
		}
	}

	if err := slow.SetDeadline(time.Now().Add(harness.MaxWait)); err != nil {
		t.Fatal(err)
	}
	go func() { // an occasional byte must not prevent the timeout
		for range time.Tick(5 * time.Second) {
			if _, err := slow.Write([]byte("x")); err != nil {
				return
			}
		}
	}()
	if r, err := http.ReadResponse(bufio.NewReader(slow), nil); err != nil || r.StatusCode != http.StatusRequestTimeout {
		t.Errorf("slow upload: got %v, %v, want 408", r, err)
	}

	g.UntilAdmin(t, "/gateways", "no free slot for WebSockets") // the WebSockets that got no slot have timed out
}

func TestForwarding_WebSocketsCloseOnKeyRevocationAndShutdown(t *testing.T) {
	t.Parallel()
	project := uuid.New()
	path := harness.WriteFile(t, "policy.yaml", fixture.LockQuota(project, 100))
	g := harness.Start(t, harness.Settings{"GATEWAY_POLICY_FILE": path, "GATEWAY_UPSTREAM": fixture.StartSilentAPI(t)})
	open := func(key string) *bufio.Reader {
		return openWebSocket(t, g, g.Mint(t, auth.Grant{Kind: auth.ServiceRole, Project: project, KeyID: key}))
	}
	revoked, other := open("key_a"), open("key_b")
	harness.Rewrite(t, path, fixture.LockQuota(project, 100)+"    revoked_keys: [key_a]\n")
	if got, err := io.ReadAll(revoked); err != nil || string(got) != "\x88\x0d\x03\xf0key revoked" {
		t.Errorf("after the key was revoked: got %q, %v, want a close frame that says so", got, err)
	}
	g.Signal(syscall.SIGTERM)
	if got, err := io.ReadAll(other); err != nil || string(got) != "\x88\x1e\x03\xe9the gateway is shutting down" {
		t.Errorf("at shutdown: got %q, %v, want a close frame that says so", got, err)
	}
	g.Wait()
}
