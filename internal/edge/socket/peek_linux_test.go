package socket

import (
	"io"
	"net"
	"slices"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestPeek_AgreesWithLinux(t *testing.T) {
	for name, test := range map[string]struct {
		act  func(c, peer net.Conn)
		want state
	}{
		"nothing":              {func(_, _ net.Conn) {}, silent},
		"data":                 {func(_, peer net.Conn) { _, _ = io.WriteString(peer, "x") }, hasData},
		"closed":               {func(_, peer net.Conn) { _ = peer.Close() }, peerClosed},
		"closed, then written": {func(c, peer net.Conn) { _ = peer.Close(); _, _ = io.WriteString(c, "x") }, broken},
		"reset":                {func(_, peer net.Conn) { _ = ResetOnClose(peer).Close() }, broken},
		"closed here":          {func(c, _ net.Conn) { _ = c.Close() }, broken},
	} {
		c, peer := connect(t)
		test.act(c, peer)
		testkit.Eventually(t, name, func() bool { return peek(c) == test.want })
		s := peek(c) // looking changes nothing
		if s != test.want || Readable(c) != (s >= hasData) || PeerClosed(c) != (s >= peerClosed) || Broken(c) != (s == broken) {
			t.Errorf("%s: state %d, but readable: %t, closed: %t, broken: %t", name, s, Readable(c), PeerClosed(c), Broken(c))
		}

		open, _ := connect(t)
		withoutSocket, _ := net.Pipe()
		got := PeersMayHaveClosed([]net.Conn{open, c, withoutSocket, open})
		if want := []bool{false, s >= peerClosed, false, false}; !slices.Equal(got, want) {
			t.Errorf("%s: checked as the second of four connections, the results are %v, want %v", name, got, want)
		}
	}
}
