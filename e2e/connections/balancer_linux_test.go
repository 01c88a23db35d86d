package connections

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/project-locks/gateway/internal/wait"
)

// behavior is a set of faults in a balancer or in the gateway behind it.
type behavior int

const (
	// These affect connections.
	refusesNew    behavior = 1 << iota
	dropsNew               // packets for new connections are dropped
	slowHandshake          // the TLS handshake takes five seconds
	closesIdle

	// These affect requests.
	returns502
	returns503
	returns504
	lacksStore // the gateway waits for its store if the client allows it, then returns 503
	freezes
	isWrongServer // an unrelated server has taken over the address and returns 200 for everything

	// onlyOldConnections limits the faults to connections opened before the scenario began. A TCP balancer behaves this
	// way after it takes a gateway out of rotation.
	onlyOldConnections

	refuses  = refusesNew | closesIdle
	isSilent = dropsNew | freezes
)

func (b behavior) has(fault behavior) bool { return b&fault != 0 }

// balancer forwards requests to the gateway, unless its behavior says otherwise.
type balancer struct {
	*network
	address  string
	server   *http.Server
	listener net.Listener // nil while it refuses connections

	mu       sync.Mutex
	behavior behavior
	isOld    map[string]bool // one entry per connection seen so far, keyed by client address
}

func startBalancer(n *network, ip string) *balancer {
	b := &balancer{network: n, address: net.JoinHostPort(ip, n.port), isOld: map[string]bool{}}
	b.server = &http.Server{Handler: b, ErrorLog: n.logger(), ReadHeaderTimeout: maxWait}
	n.t.Cleanup(func() { _ = b.server.Close() })
	b.setBehavior(0)
	return b
}

func (b *balancer) setBehavior(next behavior) {
	b.mu.Lock()
	previous := b.behavior
	b.behavior = next
	b.mu.Unlock()

	var err error
	switch {
	case next.has(refusesNew) && b.listener != nil:
		err = b.listener.Close()
		b.listener = nil
	case !next.has(refusesNew) && b.listener == nil:
		err = b.open()
	}
	if err == nil && b.listener != nil && next.has(dropsNew) != previous.has(dropsNew) {
		err = dropPackets(b.listener, next.has(dropsNew))
	}
	if err != nil {
		b.t.Errorf("changing the balancer at %s: %v", b.address, err)
	}

	b.server.SetKeepAlivesEnabled(!next.has(closesIdle))
}

func (b *balancer) open() error {
	var config net.ListenConfig
	config.SetMultipathTCP(false) // MPTCP sockets don't support filters
	listener, err := config.Listen(b.t.Context(), "tcp", b.address)
	if err != nil {
		return err
	}

	b.listener = listener
	if b.tls != nil {
		listener = tls.NewListener(listener, &tls.Config{GetConfigForClient: b.handshakeConfig})
	}
	go b.server.Serve(listener) //nolint:errcheck // it ends when the listener is closed
	return nil
}

// dropPackets starts or stops dropping all packets sent to a TCP listener or connection. A listener's open
// connections aren't affected.
func dropPackets(socket io.Closer, drop bool) error {
	raw, err := socket.(syscall.Conn).SyscallConn() //nolint:errcheck // it's a TCP socket
	if err != nil {
		return err
	}

	_ = raw.Control(func(fd uintptr) { // it fails only after Close
		if drop {
			keepNothing := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET}}
			err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &keepNothing)
		} else {
			err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_DETACH_FILTER, 0)
		}
	})
	return err
}

func (b *balancer) handshakeConfig(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	if b.behaviorFor(hello.Conn.RemoteAddr().String()).has(slowHandshake) {
		wait.Sleep(hello.Context(), 5*time.Second)
	}
	return b.tls, nil
}

// markOld records which connections are open when the scenario begins.
func (b *balancer) markOld() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for client := range b.isOld {
		b.isOld[client] = true
	}
}

func (b *balancer) behaviorFor(client string) behavior {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, isKnown := b.isOld[client]; !isKnown {
		b.isOld[client] = false
	}

	if b.behavior.has(onlyOldConnections) && !b.isOld[client] {
		return 0
	}
	return b.behavior
}

func (b *balancer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.logEvent("%s received %s from %s over %s", b.address, r.Method, r.RemoteAddr, r.Proto)
	b.waitWhile(func() bool { return b.behaviorFor(r.RemoteAddr).has(freezes) })

	switch now := b.behaviorFor(r.RemoteAddr); {
	case now.has(freezes): // the test has ended
	case now.has(returns502):
		w.WriteHeader(http.StatusBadGateway)
	case now.has(returns503):
		w.WriteHeader(http.StatusServiceUnavailable)
	case now.has(returns504):
		w.WriteHeader(http.StatusGatewayTimeout)
	case now.has(lacksStore):
		if r.Header.Get("Prefer") != "wait=0" {
			wait.Sleep(r.Context(), 10*time.Second)
		}
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprint(w, `{"code":"lock_service_unavailable","outcome":"not_applied"}`)
	case now.has(isWrongServer):
		fmt.Fprint(w, `{"status":"ok"}`)
	default:
		b.forward(w, r)
	}
}

func (b *balancer) forward(w http.ResponseWriter, r *http.Request) {
	b.gateway.ServeHTTP(w, r)
	if r.Method == http.MethodDelete {
		select {
		case b.released <- struct{}{}:
		default:
		}
	}
}
