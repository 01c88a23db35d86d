package clientconn

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/edge/socket"
)

const (
	acceptPause   = 50 * time.Millisecond // before trying again, when there is no room or the system is out of resources
	drainPause    = 10 * time.Millisecond // between two checks for idle connections at shutdown
	warnPause     = time.Minute           // between two warnings about refused connections
	unreadTimeout = 30 * time.Second      // for a client that accepts no data
)

// Listener limits the number of open connections, so that they can't use up the process's memory, or
// the file descriptors it needs for the store. When all places are taken, it closes idle connections to
// make room for new ones. One client can't use all places. Its connections are of type [*Conn], or wrap one.
type Listener struct {
	net.Listener

	// Set these before the first Accept.
	Trusted configs.Networks // load balancers: they may use all places
	TLS     *tls.Config      // nil: no TLS
	Logger  *slog.Logger

	limit   int
	retired atomic.Bool
	closed  atomic.Bool

	mu      sync.Mutex
	open    map[*Conn]struct{}
	clients map[netip.Addr]int // open connections of each client that isn't trusted
	warned  time.Time          // when a refused connection was last logged
}

// Limit returns a listener that has at most limit connections open. Its Accept fails only when
// the listener is closed or broken.
func Limit(l net.Listener, limit int) *Listener {
	return &Listener{Listener: l, Logger: slog.Default(), limit: limit, open: map[*Conn]struct{}{}, clients: map[netip.Addr]int{}}
}

// Stats returns the number of open connections, and the limit.
func (l *Listener) Stats() (open, limit int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.open), l.limit
}

// Accept implements net.Listener.
func (l *Listener) Accept() (net.Conn, error) {
	for {
		accepted, err := l.Listener.Accept()
		switch {
		case err == nil:
			c := &Conn{Conn: socket.New(accepted), listener: l, client: l.clientOf(accepted)}
			c.expectRequest()
			if l.admit(c) {
				socket.LimitUnread(accepted, unreadTimeout)
				if l.TLS != nil {
					return &tlsConn{Conn: tls.Server(c, l.TLS)}, nil
				}
				return c, nil
			}
			_ = accepted.Close() // refused
		case isTemporary(err):
			l.Logger.Error("accept failed, retrying", "error", err)
			time.Sleep(acceptPause)
		case l.retired.Load():
			return nil, net.ErrClosed // see refuseNew
		default:
			return nil, err
		}
	}
}

// clientOf returns the client of a connection, as in [Client], or the zero Addr if it has no limit.
func (l *Listener) clientOf(c net.Conn) netip.Addr {
	address := addressOf(c.RemoteAddr())
	if l.Trusted.Contains(address) || address.IsUnspecified() { // on a Unix socket, all peers look alike
		return netip.Addr{}
	}
	return Client(address)
}

// isTemporary reports whether accepting may succeed if retried.
func isTemporary(err error) bool {
	temporary := []syscall.Errno{syscall.EMFILE, syscall.ENFILE, syscall.ENOBUFS, syscall.ENOMEM, syscall.ECONNABORTED}
	number, _ := errors.AsType[syscall.Errno](err)
	return slices.Contains(temporary, number)
}

// share is how many connections one client may have: three quarters of all.
func (l *Listener) share() int { return max(1, l.limit*3/4) }

// admit gives a new connection a place, unless its client has used its share. It waits while all places
// are taken by connections that are in use, and gives up soon after the listener was closed.
func (l *Listener) admit(c *Conn) bool {
	for {
		l.mu.Lock()
		if l.clients[c.client] >= l.share() && !l.makeRoom(c.client) {
			defer l.mu.Unlock()
			l.warn(c.client)
			return false
		}
		if len(l.open) < l.limit || l.makeRoom(netip.Addr{}) {
			defer l.mu.Unlock()
			l.open[c] = struct{}{}
			if c.client.IsValid() {
				l.clients[c.client]++
			}
			return true
		}
		l.mu.Unlock()
		time.Sleep(acceptPause)
		if l.closed.Load() {
			return false
		}
	}
}

// warn logs that connections are refused, but not each of them.
func (l *Listener) warn(client netip.Addr) {
	if now := time.Now(); now.Sub(l.warned) > warnPause {
		l.warned = now
		l.Logger.Warn("refusing connections: this client has too many in use; if it's a load balancer, add it to GATEWAY_TRUSTED_PROXIES",
			"client", client.String(), "connections", l.share())
	}
}

// makeRoom closes idle connections: those of one client or, if that is the zero Addr, of all. The
// longer a connection is idle and the more its client has, the sooner it's closed. Several are closed
// at a time, because finding them takes long. It reports whether there was one.
func (l *Listener) makeRoom(client netip.Addr) bool {
	type candidate struct {
		*Conn
		since, weight int64
	}
	var idle []candidate
	now := clock()
	for c := range l.open {
		if since := c.idleSince.Load(); since > isClosing && (!client.IsValid() || c.client == client) {
			idle = append(idle, candidate{c, since, (now + int64(requestGrace) - since) * int64(1+l.clients[c.client])})
		}
	}
	slices.SortFunc(idle, func(a, b candidate) int { return cmp.Compare(b.weight, a.weight) })
	closed := false
	for _, c := range idle[:min(len(idle), 1+l.limit/64)] {
		if closed && c.since > now {
			continue // its client is about to send a request
		}
		closed = l.closeIfIdle(c.Conn, c.since) || closed
	}
	return closed
}

// closeIfIdle closes a connection in the background, if it is still idle since then.
func (l *Listener) closeIfIdle(c *Conn, since int64) bool {
	if !c.idleSince.CompareAndSwap(since, isClosing) {
		return false
	}
	l.remove(c)
	go c.Conn.Close() //nolint:errcheck // there is nothing to do if it fails
	return true
}

// remove frees the place of a connection, if it has one.
func (l *Listener) remove(c *Conn) {
	if _, isOpen := l.open[c]; !isOpen {
		return
	}
	delete(l.open, c)
	if c.client.IsValid() {
		if l.clients[c.client]--; l.clients[c.client] == 0 {
			delete(l.clients, c.client)
		}
	}
}

// Close implements net.Listener. Closing it again does nothing.
func (l *Listener) Close() error {
	if l.closed.Swap(true) {
		return nil
	}
	return l.Listener.Close()
}

// Retire makes the gateway close each connection after the next response on it. New ones are still
// accepted.
func (l *Listener) Retire() { l.retired.Store(true) }

// Shutdown stops accepting connections, closes idle ones, and waits until the others are closed.
func (l *Listener) Shutdown(ctx context.Context) error {
	l.Retire()
	l.refuseNew(ctx)
	err := l.Close()
	for l.closeIdle() > 0 {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(drainPause):
		}
	}
	return err
}

// refuseNew makes the system refuse new connections as soon as none is waiting to be accepted: closing the
// listener would reset those. Under constant load there may always be one, so it stops trying after a second.
func (l *Listener) refuseNew(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if conn, ok := l.Listener.(syscall.Conn); ok {
		for raw, err := conn.SyscallConn(); err == nil && !socket.StopListening(raw) && ctx.Err() == nil; {
			time.Sleep(time.Millisecond)
		}
	}
}

// closeIdle closes the connections that are idle now, and returns how many are left.
func (l *Listener) closeIdle() (left int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := clock()
	for c := range l.open {
		since := c.idleSince.Load()
		if since > isClosing && since <= now && !socket.Readable(c.Conn) { // a request may have arrived
			l.closeIfIdle(c, since)
		}
	}
	return len(l.open)
}

// PublicLimit is the limit for the public listener. Each connection takes some 40 KB. It leaves half of
// the process's file descriptors for everything else.
func PublicLimit() int { return max(1, min(16<<10, socket.MaxOpen()/2)) }

// AdminLimit is the limit for the admin listener: enough for monitoring.
func AdminLimit() int { return max(1, min(64, socket.MaxOpen()/8)) }
