package clientconn

import (
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
)

// fakeListener returns each error in errs, then accepts in-memory connections.
type fakeListener struct {
	net.Listener
	errs   []error
	peers  []string // client address of each connection; the last one is reused for the rest
	closed atomic.Bool
}

// fakeConn is a connection from a made-up address.
type fakeConn struct {
	net.Conn
	peer net.Addr
}

func (c fakeConn) RemoteAddr() net.Addr { return c.peer }

func (l *fakeListener) Accept() (net.Conn, error) {
	if len(l.errs) > 0 {
		err := l.errs[0]
		l.errs = l.errs[1:]
		return nil, &net.OpError{Op: "accept", Err: err}
	}
	if l.closed.Load() {
		return nil, net.ErrClosed
	}
	conn, _ := net.Pipe()
	peer := "192.0.2.1"
	if len(l.peers) > 0 {
		peer = l.peers[0]
	}
	if len(l.peers) > 1 {
		l.peers = l.peers[1:]
	}
	return fakeConn{conn, &net.TCPAddr{IP: net.ParseIP(peer)}}, nil
}

func (l *fakeListener) Close() error {
	l.closed.Store(true)
	return nil
}

type accepted struct {
	conn net.Conn
	err  error
}

func accept(l net.Listener) <-chan accepted {
	result := make(chan accepted, 1)
	go func() {
		conn, err := l.Accept()
		result <- accepted{conn, err}
	}()
	synctest.Wait()
	return result
}

// acceptAll accepts count connections, one second apart.
func acceptAll(t *testing.T, l net.Listener, count int) (all []net.Conn) {
	t.Helper()
	for range count {
		got := accept(l)
		if len(got) == 0 {
			t.Fatalf("Accept blocked on connection %d, want it accepted immediately", len(all)+1)
		}
		result := <-got
		if result.err != nil {
			t.Fatal(result.err)
		}
		all = append(all, result.conn)
		time.Sleep(time.Second)
	}
	return all
}

// isOpen reports whether the listener has left c open.
func isOpen(c net.Conn) bool {
	synctest.Wait()
	return c.SetDeadline(time.Time{}) == nil
}

func TestLimit_ClosesTheLongestIdleConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Limit(&fakeListener{peers: []string{"192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.4"}}, 3)
		all := acceptAll(t, l, 3)
		BeginRequest(all[0])
		time.Sleep(requestGrace)
		StateChanged(all[1], fasthttp.StateIdle)
		all = append(all, acceptAll(t, l, 1)...)
		for i, want := range []bool{true, true, false, true} {
			if isOpen(all[i]) != want {
				t.Errorf("connection %d: open %v, want %v", i, !want, want)
			}
		}
		if BeginRequest(all[2]) {
			t.Error("a request on the closed connection would be handled")
		}
	})
}

// The listener closes idle connections in batches, but skips new ones, whose first request is about to arrive.
func TestLimit_SparesNewConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Limit(&fakeListener{}, 128)
		l.Trusted = configs.Networks{netip.MustParsePrefix("192.0.2.0/24")}
		all := acceptAll(t, l, 128)
		for _, c := range all[1:126] {
			BeginRequest(c)
		}
		acceptAll(t, l, 1)
		if isOpen(all[0]) || !isOpen(all[126]) || !isOpen(all[127]) {
			t.Errorf("idle connection open: %v, new connections open: %v and %v; want false, true and true",
				isOpen(all[0]), isOpen(all[126]), isOpen(all[127]))
		}
	})
}

func TestLimit_ConnectionsInUseAreNotClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Limit(&fakeListener{peers: []string{"192.0.2.1", "192.0.2.2", "192.0.2.3", "192.0.2.4"}}, 2)
		all := acceptAll(t, l, 2)
		BeginRequest(all[0])
		BeginRequest(all[1])
		third := accept(l)
		if len(third) > 0 {
			t.Fatal("accepted a third connection")
		}
		for range 2 { // closing twice must free capacity for only one connection
			_ = all[0].Close()
		}
		BeginRequest((<-third).conn)
		fourth := accept(l)
		if len(fourth) > 0 {
			t.Fatal("accepted a third connection after one was closed twice")
		}
		for range 2 {
			if err := l.Close(); err != nil {
				t.Error(err)
			}
		}
		if got := <-fourth; !errors.Is(got.err, net.ErrClosed) {
			t.Errorf("closing the listener during Accept: got %v, want net.ErrClosed", got.err)
		}
	})
}

func TestLimit_EvictionWaitsBrieflyForAnUnwrittenResponse(t *testing.T) {
	for isWritten, want := range map[bool]time.Duration{false: responseGrace, true: 0} {
		synctest.Test(t, func(t *testing.T) {
			l := Limit(&fakeListener{peers: []string{"192.0.2.1", "192.0.2.2"}}, 1)
			c := acceptAll(t, l, 1)[0]
			BeginRequest(c)
			EndRequest(c)
			if isWritten {
				go c.Read(make([]byte, 1)) //nolint:errcheck // waits for a body until the connection is closed
				synctest.Wait()
			}

			start := time.Now()
			<-accept(l)
			if waited := time.Since(start); waited != want {
				t.Errorf("response written: %t; the next client waited %v, want %v", isWritten, waited, want)
			}
		})
	}
}

func TestLimit_OneClientCantTakeAllConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := testkit.CaptureLog(t)
		const greedy, other = "2001:db8::1", "192.0.2.2"
		l := Limit(&fakeListener{peers: []string{greedy, "2001:db8::2", greedy, greedy, greedy, other}}, 4)
		all := acceptAll(t, l, 3)
		for _, c := range all {
			BeginRequest(c)
		}
		last := acceptAll(t, l, 1)[0]                                          // the two before it are refused
		if got := last.RemoteAddr().(*net.TCPAddr).IP.String(); got != other { //nolint:errcheck // set by the test
			t.Errorf("accepted a connection from %s, want %s", got, other)
		}
		if log.Count("GATEWAY_TRUSTED_PROXIES", "2001:db8::") != 1 {
			t.Errorf("the log has %s, want one warning that names the client and GATEWAY_TRUSTED_PROXIES", log)
		}
	})
}

func TestLimit_ClientWithManyConnectionsLosesThemFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const greedy = "192.0.2.1"
		l := Limit(&fakeListener{peers: []string{"192.0.2.2", greedy, greedy, greedy, greedy, greedy, greedy, "192.0.2.3"}}, 8)
		first := acceptAll(t, l, 1)[0]
		acceptAll(t, l, 13) // with a few more, the first connection would be evicted too
		if !isOpen(first) {
			t.Error("the listener closed a client's only connection, want the greedy client's connections evicted first")
		}
	})
}

func TestLimit_TrustedProxiesMayUseAllConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Limit(&fakeListener{}, 4)
		l.Trusted = configs.Networks{netip.MustParsePrefix("192.0.2.0/24")}
		for _, c := range acceptAll(t, l, 4) {
			BeginRequest(c)
		}
	})
}

func TestShutdown_ClosesIdleConnectionsAndWaitsForOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Limit(&fakeListener{}, 10)
		all := acceptAll(t, l, 3)
		idle, inUse, fresh := all[0], all[1], all[2]
		SetUnread(idle, true) // until the whole request has been read
		StateChanged(idle, fasthttp.StateIdle)
		BeginRequest(inUse)
		done := make(chan error, 1)
		go func() { done <- l.Shutdown(t.Context()) }()
		time.Sleep(drainPause)
		if isOpen(idle) || !isOpen(inUse) || !isOpen(fresh) || !IsRetired(inUse) {
			t.Errorf("during shutdown, open: idle %v, in use %v, fresh %v; want only the idle one closed, and the one in use retired",
				isOpen(idle), isOpen(inUse), isOpen(fresh))
		}
		time.Sleep(requestGrace)
		if isOpen(fresh) || len(done) > 0 {
			t.Errorf("after %v: fresh connection open %v, Shutdown returned %v; want neither", requestGrace, isOpen(fresh), len(done) > 0)
		}
		_ = inUse.Close()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

func TestLimit_RetriesTemporaryErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Limit(&fakeListener{errs: []error{syscall.EMFILE, syscall.ENFILE, syscall.ECONNABORTED}}, 1)
		if got := <-accept(l); got.err != nil {
			t.Error(got.err)
		}
	})
}

func TestLimit_ReturnsOtherErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Limit(&fakeListener{errs: []error{syscall.EINVAL, syscall.EINVAL}}, 1)
		for range 2 { // the first error must not use up the limit
			if got := <-accept(l); !errors.Is(got.err, syscall.EINVAL) {
				t.Errorf("Accept returned %v, want EINVAL", got.err)
			}
		}
	})
}
