package clientconn

import (
	"crypto/tls"
	"io"
	"net"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

func TestHasTimedOut_AfterAFailedHTTP2Write(t *testing.T) {
	const setting = 10 * time.Minute
	client := netip.MustParseAddr("192.0.2.1")

	for name, c := range map[string]struct {
		client netip.Addr
		waits  time.Duration
		want   bool
	}{
		"a client's timeout":        {client, setting, true},
		"an interruption":           {client, DefaultSendTimeout, false},
		"a trusted proxy's timeout": {netip.Addr{}, DefaultSendTimeout, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			_, server := net.Pipe()
			conn := &Conn{Conn: server, client: c.client, listener: &Listener{SendTimeout: setting}}
			conn.http2Conn = &http2Conn{conn: conn}
			failWrite(t, conn, c.waits)

			if got := HasTimedOut(&Conn{parent: conn.http2Conn}); got != c.want {
				t.Errorf("after %s, HasTimedOut = %t, want %t", name, got, c.want)
			}
		})
	}
}

func TestTLS_CloseDoesNotWaitAgainForAStalledClient(t *testing.T) {
	listener := &Listener{}
	withTLS(t)(listener)
	listener.TLS.SessionTicketsDisabled = true // a pipe has no buffer for a ticket

	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		go tls.Client(client, &tls.Config{InsecureSkipVerify: true}).HandshakeContext(t.Context()) //nolint:errcheck,gosec // our own server, checked below
		conn := &tlsConn{Conn: tls.Server(&Conn{Conn: server, listener: listener}, listener.TLS)}
		if err := conn.HandshakeContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		failWrite(t, conn, time.Second)

		began := time.Now()
		_ = conn.Close()
		if waited := time.Since(began); waited > 0 {
			t.Errorf("after a failed write, Close waited for %v, want no wait", waited)
		}
	})
}

// failWrite writes to a client that never reads, so the write times out after the given delay.
func failWrite(t *testing.T, conn net.Conn, after time.Duration) {
	t.Helper()
	_ = conn.SetWriteDeadline(time.Now().Add(after)) // can't fail for an open pipe
	if _, err := io.WriteString(conn, "response"); err == nil {
		t.Fatal("a write without a reader succeeded, want a timeout")
	}
}
