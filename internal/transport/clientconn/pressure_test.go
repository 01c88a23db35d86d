package clientconn

import (
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/internal/testkit/h2test"
)

func TestPressure_RisesWithBusyConnections(t *testing.T) {
	everyone := configs.Networks{netip.MustParsePrefix("0.0.0.0/0")}
	for name, c := range map[string]struct {
		trusted     configs.Networks
		connections int
		last        int // last request before only the capacity reserved for locks remains
	}{
		"of the listener":        {everyone, 64, 64 * 15 / 16},
		"of one address's share": {nil, 64 * 3 / 4, 64 * 3 / 4 * 15 / 16},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := Limit(&fakeListener{}, 64)
			l.Trusted = c.trusted

			last := 0
			for i, conn := range acceptAll(t, l, c.connections) {
				BeginRequest(conn)
				if !PressureOn(conn).IsReserved() {
					last = i + 1
				}
			}
			if last != c.last {
				t.Errorf("%s: the capacity reserved for locks begins after request %d, want %d", name, last, c.last)
			}
		})
	}
}

func TestPressure_BusyAddressDoesNotAffectOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all := acceptAll(t, Limit(&fakeListener{peers: []string{"192.0.2.2", "192.0.2.1"}}, 64), 47)
		for _, c := range all {
			BeginRequest(c)
		}

		if other, own := PressureOn(all[0]), PressureOn(all[1]); other.IsReserved() || !own.IsReserved() {
			t.Errorf("an address with 46 of 64 connections got %+v, and another got %+v; want IsReserved only for the first", own, other)
		}
	})
}

func TestPressure_EndsWithTheRequest(t *testing.T) {
	for name, end := range map[string]func(net.Conn){
		"a complete response": EndRequest,
		"a streamed response": func(c net.Conn) { StateChanged(c, fasthttp.StateIdle) },
		"a wait for the body": AwaitBody,
		"a closed connection": func(c net.Conn) { _ = c.Close() },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := acceptAll(t, Limit(&fakeListener{}, 1), 1)[0]
			BeginRequest(c)
			BeginRequest(c) // as after 100 Continue
			during := PressureOn(c)

			end(c)
			if after := PressureOn(c); during.Listener.Used != 1 || after.Listener.Used != 0 {
				t.Errorf("the only connection has the pressure %+v during a request and %+v after %s, want it used and then free", during, after, name)
			}
		})
	}
}

func (s *http2Server) wantBusy(want int64) {
	s.t.Helper()
	if got := testkit.Await(want, s.busy.Load); got != want {
		s.t.Errorf("%d connections count as busy, want %d", got, want)
	}
}

func TestPressure_CountsStreamsInsteadOfTheirConnection(t *testing.T) {
	s := startHTTP2(t, 100)
	s.hold(s.connect(), 3)
	s.wantBusy(3)

	s.finish()
	s.wantBusy(0)
}

func TestPressure_CountsBothASurplusConnectionAndItsStreams(t *testing.T) {
	s := startHTTP2(t, 7, withTLS(t), trusted)
	s.handshake("h2")
	surplus, _ := s.handshake("h2")
	s.hold(h2test.New(t, surplus), 2)
	s.wantBusy(3)

	s.finish()
	s.wantBusy(0)
}

func TestPressure_ReflectsThePerAddressStreamLimit(t *testing.T) {
	s := startHTTP2(t, 16<<10)
	s.hold(s.connect(), 1)

	s.mu.Lock()
	defer s.mu.Unlock()
	for stream := range s.open {
		stream.counts.busy.Add(maxClientHTTP2Conns*clientStreams - 2)
		if got := PressureOn(stream); got.IsReserved() {
			t.Errorf("alongside many HTTP/1.1 requests, an address's only stream got %+v, want free capacity", got)
		}

		stream.counts.busyStreams.Add(maxClientHTTP2Conns*clientStreams - 2)
		if got := PressureOn(stream); !got.IsReserved() {
			t.Errorf("an address one stream below its limit got %+v, want only the capacity reserved for locks left", got)
		}
	}
}

func TestLimit_EvictsADiscardedUploadBeforeANewConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Limit(&fakeListener{peers: []string{"192.0.2.1", "192.0.2.2", "192.0.2.3"}}, 2)
		all := acceptAll(t, l, 2)
		holder, upload := all[0], all[1]

		BeginRequest(upload)
		SetUnread(upload, true)
		EndRequest(upload)
		go upload.Read(make([]byte, 1)) //nolint:errcheck // discards the body until the connection is closed
		time.Sleep(time.Millisecond)

		acceptAll(t, l, 1)
		if !isOpen(holder) || isOpen(upload) {
			t.Errorf("the new connection is open: %t, and the refused upload: %t; want only the first", isOpen(holder), isOpen(upload))
		}
	})
}

func TestHTTP2_DiscardedUploadsCannotStarveALockHolder(t *testing.T) {
	s := startHTTP2(t, 16)
	customer := s.connect()
	for range s.share() {
		id := customer.Post("/", 1<<20)
		customer.Send(id, strings.Repeat("x", 8<<10), false)
		customer.AwaitPart(id, func(r h2test.Response) bool { return r.Status != 0 })
	}
	s.wantBusy(0)

	holder := s.connect()
	if got := holder.Await(holder.Get("/")); got.Status != http.StatusOK {
		t.Errorf("while its address's share was full of refused uploads, a holder got %+v, want 200", got)
	}
}
