package clientconn

import (
	"net"
	"sync/atomic"

	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/socket"
)

// PressureOn returns the pressure on a connection's listener, and on its client's share. Call it while
// the connection's request is being handled. An app's own listener is never under pressure.
//
// A connection or an HTTP/2 stream is busy while its request is being handled, which includes every wait, a streamed
// response and an open WebSocket. The listener can evict all others, so it accepts a holder as long as the busy ones
// don't fill it.
//
// The client's share matters because workers can have the address of the API's customers: behind a NAT, or a load balancer
// that wasn't declared.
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
	if c.stream != nil { // a load balancer can open only so many streams, alongside its WebSockets and other HTTP/1.1 requests
		others := share.Used - int(c.counts.busyStreams.Load())
		share.Size = min(share.Size, others+maxClientHTTP2Conns*clientStreams)
	}

	pressure.Client = c.client
	pressure.Address = share
	return pressure
}

// clientCounts counts the connections and streams of a client that isn't trusted.
type clientCounts struct {
	open        int // guarded by the listener's mutex
	busy        atomic.Int64
	busyStreams atomic.Int64 // how many of the busy ones are HTTP/2 streams
}

// setBusy counts the connection as busy, or stops that. It takes no lock, because every request passes here.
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
