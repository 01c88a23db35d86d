package clientconn

import (
	"net"
	"sync/atomic"

	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/socket"
)

// PressureOn returns how busy conn's listener is, both overall and within the client's share. Call it while the
// connection's request is being handled. It reports no pressure if conn didn't come from a [Listener], as when an
// embedding app runs its own server.
//
// A connection or HTTP/2 stream is busy while its request is being handled, including while it waits, streams a
// response or carries a WebSocket. All other connections can be evicted, so a lock holder can connect as long as busy
// ones don't fill the listener.
//
// The client's share must not fill up either. Behind a NAT or an undeclared load balancer, lock holders can have the
// same address as the API's customers. Both then draw on the same share.
func PressureOn(conn net.Conn) shares.Pressure {
	c, ok := socket.Unwrap[*Conn](conn)
	if !ok {
		return shares.Pressure{}
	}

	l := c.listener
	pressure := shares.Pressure{Listener: shares.Space{Size: l.limit, Used: int(l.busy.Load())}}
	if c.counts == nil {
		return pressure
	}

	share := shares.Space{Size: l.share(), Used: int(c.counts.busy.Load())}
	if c.stream != nil { // a client's HTTP/2 streams have a separate cap, which its HTTP/1.1 connections don't count toward
		others := share.Used - int(c.counts.busyStreams.Load())
		share.Size = min(share.Size, others+maxClientHTTP2Conns*clientStreams)
	}

	pressure.Client = c.client
	pressure.Address = share
	return pressure
}

// clientCounts counts an untrusted client's connections and streams.
type clientCounts struct {
	open        int // guarded by the listener's mutex
	busy        atomic.Int64
	busyStreams atomic.Int64 // how many of the busy connections are HTTP/2 streams
}

// setBusy sets the connection's busy flag and updates the counters. It's lock-free because it runs on every request.
func (c *Conn) setBusy(isBusy bool) {
	if c.isBusy.Load() == isBusy || c.isBusy.Swap(isBusy) == isBusy {
		return
	}

	change := int64(-1)
	if isBusy {
		change = 1
	}

	c.listener.busy.Add(change)
	if c.counts == nil {
		return
	}

	c.counts.busy.Add(change)
	if c.stream != nil {
		c.counts.busyStreams.Add(change)
	}
}
