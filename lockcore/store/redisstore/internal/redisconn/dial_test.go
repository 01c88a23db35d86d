package redisconn

import (
	"errors"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
)

const timeout = 10 * time.Second // long enough for a busy machine

// Once a command has timed out, the operating system must not deliver it late.
func TestDialer_ClosingDropsUndeliveredData(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer listener.Close() //nolint:errcheck // nothing to lose
	c, err := dialer(nil, timeout)(t.Context(), "tcp", listener.Addr().String())
	must(t, err)
	server, err := listener.Accept()
	must(t, err)
	defer server.Close() //nolint:errcheck // nothing to lose
	must(t, c.Close())
	if _, err := server.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("server read after the client closed: got %v, want a connection reset", err)
	}
}

func TestPlainConn_ExposesSocketOnlyWhenReadableOrClosed(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer listener.Close() //nolint:errcheck // nothing to lose

	for name, change := range map[string]func(client, server net.Conn){
		"the server has sent something": func(_, server net.Conn) { _, _ = server.Write([]byte("+")) },
		"the server has closed it":      func(_, server net.Conn) { _ = server.Close() },
		"the client has closed it":      func(client, _ net.Conn) { _ = client.Close() },
	} {
		client, err := dialer(nil, timeout)(t.Context(), "tcp", listener.Addr().String())
		must(t, err)
		server, err := listener.Accept()
		must(t, err)
		t.Cleanup(func() { _, _ = client.Close(), server.Close() })

		isHidden := func() bool {
			raw, err := client.(syscall.Conn).SyscallConn() //nolint:errcheck,forcetypeassert // go-redis checks no other connections
			must(t, err)
			return raw == opaqueConn{}
		}
		if !isHidden() {
			t.Error("an idle connection exposes its socket, want it hidden")
		}
		change(client, server)
		testkit.Eventually(t, "the socket is shown after "+name, func() bool { return !isHidden() })
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
