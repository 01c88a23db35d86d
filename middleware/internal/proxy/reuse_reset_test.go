package proxy_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/transport/socket"
)

const burstSize = 6

// burstGateway is a gateway with burstSize idle upstream connections left over from a burst.
type burstGateway struct {
	*gateway
	accepted atomic.Int64 // connections that the upstream has accepted
	burst    sync.WaitGroup
}

// startBurstGateway starts an upstream that closes a connection without responding if drops returns true. Connections
// are numbered from 1.
func startBurstGateway(t *testing.T, drops func(conn net.Conn, number int64, r *http.Request) bool) *burstGateway {
	g := &burstGateway{}
	g.gateway = startGateway(t, startRawUpstream(t, func(conn net.Conn) {
		number := g.accepted.Add(1)
		for reader := bufio.NewReader(conn); ; {
			r, err := http.ReadRequest(reader)
			if err != nil || drops(conn, number, r) {
				return
			}

			if r.URL.Path == "/burst" {
				g.burst.Done()
				g.burst.Wait()
			}
			_, _ = io.Copy(io.Discard, r.Body)
			_, _ = io.WriteString(conn, emptyResponse)
		}
	}), func(s *configs.Settings) { s.UpstreamIdleTimeout = testTimeout })

	g.sendBurst(burstSize)
	g.get("/") // shows that the upstream supports reuse
	return g
}

// sendBurst sends concurrent requests that each need their own connection.
func (g *burstGateway) sendBurst(requests int) {
	g.burst.Add(requests)
	var clients sync.WaitGroup
	for range requests {
		clients.Go(func() { g.get("/burst") })
	}
	clients.Wait()
}

func (g *burstGateway) post(path string, size int) response {
	return g.do(requestText("POST "+path, lengthOf(size)) + strings.Repeat("x", size))
}

var bodySizes = map[string]int{"no body": 0, "a small body": 6000, "an upload": 200_000}

// movingAPI resets the connections that were opened before its address moved.
type movingAPI struct {
	lastOld atomic.Int64 // number of the last connection to the old machine
	resets  atomic.Int64
}

func (a *movingAPI) drops(conn net.Conn, number int64, _ *http.Request) bool {
	isOld := number <= a.lastOld.Load()
	if isOld {
		a.resets.Add(1)
		socket.ResetOnClose(conn)
	}
	return isOld
}

// A GET is retried if it hits an old connection, but a later burst of writes would fail.
func TestReuse_RetriedRequestClosesOldConnectionsWhenTheAddressMoves(t *testing.T) {
	t.Parallel()
	var api movingAPI
	g := startBurstGateway(t, api.drops)

	api.lastOld.Store(g.accepted.Load())
	if got := g.get("/").StatusCode; got != http.StatusOK {
		t.Fatalf("the first GET after the move: got status %d, want 200", got)
	}

	g.sendBurst(burstSize)
	if got := api.resets.Load(); got != 1 {
		t.Errorf("a GET and then a burst after the move: %d old connections were used, want 1", got)
	}
}

// After the upstream's address moves to another machine, each old connection looks healthy until it's used.
func TestReuse_LosesAtMostTwoRequestsWhenTheAddressMoves(t *testing.T) {
	t.Parallel()
	for name, size := range bodySizes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var api movingAPI
			g := startBurstGateway(t, api.drops)
			g.proxy.SetLastPartTimeout(testTimeout)

			move := func(which string) {
				api.lastOld.Store(g.accepted.Load())
				failed := 0
				for range burstSize {
					if g.post("/", size).StatusCode != http.StatusOK {
						failed++
					}
				}
				if failed > 2 {
					t.Errorf("after the %s move, %d of %d requests failed, want at most 2", which, failed, burstSize)
				}
			}

			move("first")
			g.sendBurst(burstSize)
			if got := api.resets.Load(); got > 2 {
				t.Errorf("a burst after the move: %d old connections were used in total, want at most 2", got)
			}
			move("second") // too soon for the pool to close its idle connections again
		})
	}
}

// One client that keeps calling a broken endpoint must not make all the others reconnect. If the endpoint leaves
// part of the body unread, its close arrives as a reset.
func TestReuse_KeepsOtherConnectionsWhenAHandlerCrashes(t *testing.T) {
	t.Parallel()
	for name, size := range bodySizes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var together sync.WaitGroup
			g := startBurstGateway(t, func(_ net.Conn, _ int64, r *http.Request) bool {
				if r.URL.Path != "/crash" {
					return false
				}
				together.Done()
				together.Wait()
				return true
			})

			const crashes = 3
			for _, concurrent := range []int{1, crashes - 1} {
				together.Add(concurrent)
				var clients sync.WaitGroup
				for range concurrent {
					clients.Go(func() { g.post("/crash", size).want(t, "the broken endpoint", "502") })
				}
				clients.Wait()
				g.sendBurst(concurrent + 1) // other clients keep using the pool
			}

			g.sendBurst(burstSize - crashes)
			if opened := g.accepted.Load() - burstSize; opened > 0 {
				t.Errorf("after %d crashes, other clients needed %d new connections, want none", crashes, opened)
			}
		})
	}
}

// Some servers refuse a request by resetting its connection, as nginx does with "return 444" and reset_timedout_connection.
func TestReuse_KeepsOtherConnectionsWhenAnEndpointResets(t *testing.T) {
	t.Parallel()
	for method, c := range map[string]struct{ resets, retries int }{
		http.MethodGet:    {resets: 3, retries: 3},
		http.MethodDelete: {resets: 1},
	} {
		t.Run(method, func(t *testing.T) {
			t.Parallel()
			g := startBurstGateway(t, func(conn net.Conn, _ int64, r *http.Request) bool {
				isBlocked := r.URL.Path == "/blocked"
				if isBlocked {
					socket.ResetOnClose(conn)
				}
				return isBlocked
			})

			for range c.resets {
				g.do(requestText(method+" /blocked")).want(t, "the blocked endpoint", "502")
			}

			g.sendBurst(burstSize - c.resets)
			if opened := int(g.accepted.Load()) - burstSize - c.retries; opened > 0 {
				t.Errorf("after %d resets, other clients needed %d new connections, want none", c.resets, opened)
			}
		})
	}
}

// Two crashes with no other request in between look like a moved address.
func TestReuse_RepeatedCrashesCloseIdleConnectionsOnlyOnce(t *testing.T) {
	t.Parallel()
	g := startBurstGateway(t, func(_ net.Conn, _ int64, r *http.Request) bool { return r.URL.Path == "/crash" })

	const crashes = 2
	crash := func() {
		for range crashes {
			g.post("/crash", bodySizes["a small body"]).want(t, "the broken endpoint", "502")
		}
	}

	crash()
	g.sendBurst(burstSize)
	g.get("/") // shows that the upstream supports reuse
	before := g.accepted.Load()

	crash()
	g.sendBurst(burstSize)
	if opened := g.accepted.Load() - before; opened > crashes {
		t.Errorf("after a second series of crashes, other clients needed %d new connections, want only the %d that were lost", opened, crashes)
	}
}
