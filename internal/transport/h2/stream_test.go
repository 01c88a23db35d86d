package h2

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/testkit/h2test"
	"github.com/project-locks/gateway/internal/transport/socket"
)

const (
	streamHead    = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
	smallResponse = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
)

func TestStream_DeadlineAppliesOnlyWhileBlocked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := connect(t)
		id := c.Get("/events")
		stream := <-s.streams

		for _, part := range []string{streamHead, "1\r\na\r\n", "0\r\n\r\n"} {
			_ = stream.SetDeadline(time.Now().Add(time.Second))
			_, _ = io.WriteString(stream, part) // a failure shows up at the client
			time.Sleep(time.Minute)
		}
		if got := c.Await(id); !got.IsComplete || got.Body != "a" {
			t.Errorf("after pauses beyond the deadline, the client got %+v, want the whole response", got)
		}

		_ = stream.SetDeadline(longAgo) // setting x/net's own deadline would panic at this point
		if stream.IsBroken() {
			t.Error("a stream with a complete response counts as broken")
		}
	})
}

func TestStream_StalledClientCausesTimeouts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := connect(t, h2test.NoWindow)
		id := c.Post("/", 10)
		stream := <-s.streams

		_ = stream.SetReadDeadline(time.Now().Add(time.Second))
		if _, err := io.ReadAll(stream); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("reading a body that doesn't come: %v, want a timeout", err)
		}

		_ = stream.SetWriteDeadline(time.Now().Add(time.Second))
		if _, err := io.WriteString(stream, smallResponse); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("writing a body that the client doesn't read: %v, want a timeout", err)
		}
		if got := c.Await(id); got.Status != 200 || !got.IsReset {
			t.Errorf("the client got %+v, want the headers and a reset", got)
		}
	})
}

func TestStream_ResetLooksLikeABrokenSocket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := connect(t)
		id := c.Get("/")
		reset := <-s.streams
		c.Send(c.Post("/", 1), "a", true)
		open := <-s.streams

		c.Reset(id)
		synctest.Wait()
		for name, check := range map[string]func(net.Conn) bool{"Broken": socket.Broken, "PeerClosed": socket.PeerClosed, "Readable": socket.Readable} {
			if !check(reset) || check(open) {
				t.Errorf("%s is %t for the reset stream, and %t for the other; want true and false", name, check(reset), check(open))
			}
		}

		_, err := io.WriteString(reset, smallResponse)
		if failed, ok := errors.AsType[*net.OpError](err); !ok || failed.Op != "write" || failed.Timeout() {
			t.Errorf("writing to the reset stream: %v, want the error of a socket whose peer disconnected", err)
		}
	})
}
