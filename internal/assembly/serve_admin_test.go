package assembly

import (
	"io"
	"log/slog"
	"net"
	"net/netip"
	"testing"

	"github.com/project-locks/gateway/configs"
)

// The audit log records the client's address for a force release. A load balancer may send a PROXY header with its
// health checks, but it doesn't relay operators' requests, so the admin listener can't trust the header.
func TestAdminListener_IgnoresAddressInPROXYHeader(t *testing.T) {
	g := &Gateway{log: slog.New(slog.DiscardHandler)}
	g.settings.ProxyProtocolFrom = configs.Networks{netip.MustParsePrefix("127.0.0.1/32")}
	plain, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	admin := g.limitAdmin(plain)
	defer admin.Close() //nolint:errcheck // nothing is written

	client, err := new(net.Dialer).DialContext(t.Context(), "tcp", plain.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	_, _ = io.WriteString(client, "PROXY TCP4 203.0.113.7 127.0.0.1 50000 9090\r\nPOST")
	_ = client.Close()

	conn, err := admin.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close() //nolint:errcheck // read to its end
	received, err := io.ReadAll(conn)

	if got, want := conn.RemoteAddr().String(), client.LocalAddr().String(); string(received) != "POST" || got != want {
		t.Errorf("after a PROXY header that names 203.0.113.7, read %q, %v from %s; want POST from %s", received, err, got, want)
	}
}
