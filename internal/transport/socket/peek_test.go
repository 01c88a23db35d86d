package socket

import (
	"io"
	"net"
	"slices"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

// connectTCP returns both ends of a TCP connection.
func connectTCP(t *testing.T) (c net.Conn, peer *net.TCPConn) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()                                   //nolint:errcheck // only the connection is needed
	dialed, err := net.Dial("tcp", l.Addr().String()) //nolint:noctx // connects immediately
	if err != nil {
		t.Fatal(err)
	}
	accepted, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	c, peer = New(accepted), dialed.(*net.TCPConn) //nolint:errcheck // always a *net.TCPConn
	t.Cleanup(func() { _, _ = c.Close(), peer.Close() })
	return c, peer
}

func TestPeek_DistinguishesConnectionStates(t *testing.T) {
	for name, test := range map[string]struct {
		act  func(c, peer net.Conn)
		want state
	}{
		"nothing":              {func(_, _ net.Conn) {}, silent},
		"data":                 {func(_, peer net.Conn) { _, _ = io.WriteString(peer, "x") }, hasData},
		"closed":               {func(_, peer net.Conn) { _ = peer.Close() }, peerClosed},
		"half closed":          {func(_, peer net.Conn) { _ = peer.(*net.TCPConn).CloseWrite() }, peerClosed}, //nolint:errcheck // always a *net.TCPConn
		"closed, then written": {func(c, peer net.Conn) { _ = peer.Close(); _, _ = io.WriteString(c, "x") }, broken},
		"reset":                {func(_, peer net.Conn) { _ = ResetOnClose(peer).Close() }, broken},
		"closed here":          {func(c, _ net.Conn) { _ = c.Close() }, broken},
	} {
		c, peer := connectTCP(t)
		test.act(c, peer)
		testkit.Eventually(t, name, func() bool { return peek(c) == test.want })
		s := peek(c) // peeking must not change the state
		if s != test.want || Readable(c) != (s >= hasData) || PeerClosed(c) != (s >= peerClosed) || Broken(c) != (s == broken) {
			t.Errorf("%s: got state %d (readable: %t, closed: %t, broken: %t), want state %d and matching flags",
				name, s, Readable(c), PeerClosed(c), Broken(c), test.want)
		}

		open, _ := connectTCP(t)
		withoutSocket, _ := net.Pipe()
		got := PeersMayHaveClosed([]net.Conn{open, c, withoutSocket, open})
		if want := []bool{false, s >= peerClosed, false, false}; !slices.Equal(got, want) {
			t.Errorf("%s: checked as the second of four connections, the results are %v, want %v", name, got, want)
		}
	}
}
