package proxy

import (
	"errors"
	"net"
	"testing"
	"time"
)

// closedConn returns a closed TCP connection, which the supervisor treats as a disconnected client.
func closedConn(t *testing.T) net.Conn {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close() //nolint:errcheck // only needed for the connection

	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	_ = conn.Close()
	return conn
}

func TestSupervisor_ChecksPermitHoldersOnEveryTick(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		age                  time.Duration
		hasPermits, isHTTP11 bool
		want                 bool
	}{
		"old, with a permit":                 {time.Hour, true, true, true},
		"old, without one":                   {time.Hour, false, true, false},
		"young, with a permit":               {time.Millisecond, true, true, true},
		"young, with a permit, and HTTP/1.0": {time.Millisecond, true, false, false},
	} {
		x := &exchange{clientConn: closedConn(t), started: now.Add(-c.age), hasPermits: c.hasPermits, isHTTP11: c.isHTTP11}
		x.nextPoll = now.Add(maxPoll - minPoll) // it was checked at the last tick

		checkExchanges([]*exchange{x}, now)
		if got := errors.Is(x.lifetime.Err(), errClientLeft); got != c.want {
			t.Errorf("%s: got disconnect noticed = %t, want %t", name, got, c.want)
		}
	}
}
