package clientconn

import (
	"context"
	"maps"
	"net"
	"slices"

	"github.com/project-locks/gateway/internal/transport/socket"
	"github.com/project-locks/gateway/internal/wait"
)

// Drain waits until all currently open connections have closed or ctx is done. Unlike Shutdown, it keeps accepting new
// connections. Requests on those must be short, or they will delay the subsequent Shutdown; see [IsDraining].
func (l *Listener) Drain(ctx context.Context) {
	l.Retire()
	l.draining.Store(true)

	l.mu.Lock()
	earlier := slices.Collect(maps.Keys(l.open))
	l.mu.Unlock()

	for {
		l.closeIdle()
		earlier = l.stillOpen(earlier)
		if len(earlier) == 0 || !wait.Sleep(ctx, drainPause) {
			return
		}
	}
}

// stillOpen removes closed connections from list and returns the result.
func (l *Listener) stillOpen(list []*Conn) []*Conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(list, func(c *Conn) bool {
		_, isOpen := l.open[c]
		return !isOpen
	})
}

// IsDraining reports whether Drain was called on the connection's listener.
func IsDraining(c net.Conn) bool {
	client, ok := socket.Unwrap[*Conn](c)
	return ok && client.listener.draining.Load()
}

// AwaitHandlers waits until no request is being handled or ctx is done. It doesn't wait for connections to close.
func (l *Listener) AwaitHandlers(ctx context.Context) {
	for l.hasHandlers() {
		if !wait.Sleep(ctx, drainPause) {
			return
		}
	}
}

func (l *Listener) hasHandlers() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.open {
		if c.idleSince.Load() == isHandling {
			return true
		}
	}
	return false
}
