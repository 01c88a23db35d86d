package h2

import (
	"context"
	"io"
	"net"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/http2"

	"github.com/project-locks/gateway/internal/testkit/h2test"
)

// The HTTP/2 server bundled in net/http lacks security fixes before Go 1.26.9. From Go 1.27 on, x/net just wraps it.
func TestConn_ServerImplementationMatchesItsOptions(t *testing.T) {
	want := "golang.org/x/net/http2"
	if optionsFor(new(http.Server)).BaseConfig == nil {
		want = "net/http"
	}

	s, c := connect(t)
	c.Get("/")

	writer := reflect.Indirect(reflect.ValueOf((<-s.streams).response.w)).Type()
	if got := writer.PkgPath(); got != want {
		t.Errorf("the stream is served by %s, want %s", got, want)
	}
}

func TestConn_OffersNoExtendedConnect(t *testing.T) {
	_, c := connect(t)
	c.Sync()
	c.Until("the settings have arrived", func(s h2test.State) bool {
		if s.Settings[http2.SettingEnableConnectProtocol] != 0 {
			t.Error("the server offers extended CONNECT, so browsers would send WebSockets over HTTP/2")
		}
		return len(s.Settings) > 0
	})
}

func TestConn_CanceledRequestsDoNotBlockOthers(t *testing.T) {
	s, c := connect(t)
	for range 2 * s.conn.config.MaxStreams {
		id := c.Get("/costly")
		<-s.streams // the server never finishes it
		c.Reset(id)
	}

	id := c.Get("/locks/key")
	go func() { _, _ = io.WriteString(<-s.streams, smallResponse) }()
	if got := c.Await(id); got.Body != "ok" {
		t.Errorf("the next request got %+v, want its response", got)
	}
}

func TestConn_WaitingUploadsDoNotBlockOtherBodies(t *testing.T) {
	s, c := connect(t)
	for range 8 {
		c.Send(c.Post("/upload", 2*Window), strings.Repeat("a", Window), false)
		<-s.streams
	}

	c.Send(c.Post("/locks/key/lease", 2), "{}", true)
	if got, err := io.ReadAll(<-s.streams); !strings.HasSuffix(string(got), "{}") {
		t.Errorf("the server read %q (error: %v), want a request with its body", got, err)
	}
}

func TestConn_GoAwayLetsOpenStreamsFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := connect(t, h2test.NoWindow)
		id := c.Get("/")
		stream := <-s.streams
		s.conn.GoAway()
		c.Until("GOAWAY arrives", func(s h2test.State) bool { return s.HasGoAway })

		// x/net ignores these. They must not make the gateway stop reading.
		for range 3 {
			c.Get("/late")
		}

		go io.WriteString(stream, smallResponse) //nolint:errcheck // a failure shows up at the client
		c.AddWindow(id, 2)
		if got := c.Await(id); got.Body != "ok" || !got.IsComplete {
			t.Errorf("the open stream got %+v, want its response", got)
		}
	})
}

func TestConn_SendsGoAwayRequestedBeforeThePreface(t *testing.T) {
	s, conn := serve(t)
	s.conn.GoAway()
	h2test.New(t, conn).Until("GOAWAY arrives", func(s h2test.State) bool { return s.HasGoAway })
}

func TestConn_GivesACPUStarvedGatewayTimeToCancelAResponse(t *testing.T) {
	for delay, wantClosed := range map[time.Duration]bool{9 * time.Second: false, 12 * time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			s, c := connect(t)
			c.Sync()

			detached := make(chan struct{})
			time.AfterFunc(delay, func() { close(detached) })
			s.conn.closeUnless(detached)
			if synctest.Wait(); s.hasEnded() != wantClosed {
				t.Errorf("after a write of %v that didn't wait for the client, the connection is closed: %t, want %t", delay, s.hasEnded(), wantClosed)
			}
		})
	}
}

func TestPacing_LimitsUnreadErrorResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := connect(t, h2test.NoWindow)
		go func() {
			for range 100 {
				c.Get("/", "connection", "close") // x/net responds 400 itself
			}
		}()
		synctest.Wait()

		kept := 0
		c.Until("nothing", func(s h2test.State) bool {
			for _, r := range s.Responses {
				kept += r.Status / 400
			}
			return true
		})
		if kept != 1 {
			t.Errorf("x/net keeps %d responses, want 1", kept)
		}

		time.Sleep((refusedChecks + 1) * checkPause)
		if !s.hasEnded() {
			t.Error("the connection is still open after the timeout")
		}
	})
}

func TestPacing_DoesNotDisconnectAClientThatReads(t *testing.T) {
	s, c := connect(t)
	for range 50 {
		c.Get("/", "connection", "close")
		c.Get("/100%")
		c.Get("/open")
	}

	if c.Sync(); s.hasEnded() {
		t.Fatal("the server closed the connection of a client that reads, want it open")
	}
	for range 50 {
		<-s.streams
	}
}

func TestPacing_DoesNotDisconnectWhileAStreamWaitsToBeAccepted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, conn := serve(t)
		synctest.Wait()
		s.conn.config.Accept = func(context.Context, *Stream) bool {
			time.Sleep(2 * stuckChecks * checkPause)
			return false
		}

		c := h2test.New(t, conn)
		if got := c.Await(c.Get("/")); !got.IsReset || s.hasEnded() {
			t.Errorf("the client got %+v, and its connection has ended: %t; want a reset on an open connection", got, s.hasEnded())
		}
	})
}

func TestPacing_GivesACPUStarvedGatewayTenSeconds(t *testing.T) {
	for name, setUp := range map[string]func(*pacedConn){
		"hasn't started": func(*pacedConn) {},
		"has returned": func(c *pacedConn) {
			c.count(1, 1)
			c.noteResponse(1)
			c.count(-1, -1)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			conn, _ := net.Pipe()
			w := newWire(conn, nil, nil)
			c := newPacedConn(w, w.interrupt)
			c.tryOpening(1)
			setUp(c)

			began := time.Now()
			<-w.closed
			if got := time.Since(began); got != 10*time.Second {
				t.Errorf("with a stream whose handler %s, the connection was closed after %v, want 10s", name, got)
			}
		})
	}
}

func TestPacing_LimitsUnreadPingAcknowledgements(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, conn := serve(t)
		framer := http2.NewFramer(conn, nil)
		_ = conn.SetWriteDeadline(time.Now().Add(time.Second))
		_, _ = io.WriteString(conn, http2.ClientPreface)
		_ = framer.WriteSettings()
		synctest.Wait() // until the server's first write blocks

		sent := 0
		for sent < 1000 && framer.WritePing(false, [8]byte{}) == nil {
			sent++
		}
		if sent > 2*framesPerWrite {
			t.Errorf("the server read %d PINGs without acknowledging any, want about %d", sent, framesPerWrite)
		}
	})
}
