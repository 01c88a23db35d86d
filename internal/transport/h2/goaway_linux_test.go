package h2

import (
	"net"
	"slices"
	"testing"

	"golang.org/x/sys/unix"
)

// corkRecorder is a TCP connection that records whether the kernel was holding back partial packets during each write.
type corkRecorder struct {
	*net.TCPConn

	t         *testing.T
	wasCorked []bool
}

func (c *corkRecorder) Write(p []byte) (int, error) {
	c.wasCorked = append(c.wasCorked, c.isCorked())
	return c.TCPConn.Write(p)
}

func (c *corkRecorder) isCorked() bool {
	var value int
	var optionErr error
	raw, _ := c.SyscallConn() // can't fail
	err := raw.Control(func(fd uintptr) { value, optionErr = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_CORK) })
	if err != nil || optionErr != nil {
		c.t.Fatalf("reading TCP_CORK: %v, %v", err, optionErr)
	}
	return value != 0
}

func TestAdvisoryGoAway_SharesAPacketWithTheEndOfTheResponse(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	tcp, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = tcp.Close() })

	const endOfStream = "\x00\x00\x00\x00\x01\x00\x00\x00\x01" // an empty DATA frame
	conn := &corkRecorder{TCPConn: tcp.(*net.TCPConn), t: t}   //nolint:errcheck,forcetypeassert // the type is known
	var isRetired bool
	w := newWire(conn, nil, func() bool { return isRetired })
	for _, isRetired = range []bool{false, true, true} {
		if _, err := w.Write([]byte(endOfStream)); err != nil {
			t.Fatal(err)
		}
	}

	if want := []bool{false, true, true, false}; !slices.Equal(conn.wasCorked, want) {
		t.Errorf("writing a response, the first response during shutdown, GOAWAY and another response: got corked %v, want %v", conn.wasCorked, want)
	}
}
