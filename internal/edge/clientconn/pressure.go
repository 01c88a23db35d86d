package clientconn

import (
	"net"
	"sync/atomic"

	"github.com/project-locks/gateway/internal/edge/shares"
	"github.com/project-locks/gateway/internal/edge/socket"
)

// PressureOn returns the pressure on a connection's listener, or on its client's share if that is higher. Call it while
// the connection's request is being handled. An app's own listener is never under pressure.
//
// A connection or an HTTP/2 stream is busy while its request is being handled, which includes every wait, a streamed
// response and an open WebSocket. The listener can evict all others, so it accepts a holder as long as some of its places
// aren't busy.
//
// The client's share matters because workers can have the address of the API's customers: behind a NAT, or a load balancer
// that wasn't declared.
func PressureOn(conn net.Conn) shares.Pressure {
	c, ok := socket.Unwrap[*Conn](conn)
	if !ok {
		return shares.Relaxed
	}

	l := c.listener
	pressure := shares.PressureAt(int(l.busy.Load()), l.limit)
	if c.places == nil {
		return pressure
	}

	share := l.share()
	if c.stream != nil { // a load balancer that speaks only HTTP/2 can't open more streams than this
		share = min(share, maxClientCarriers*clientStreams)
	}
	return max(pressure, shares.PressureAt(int(c.places.busy.Load()), share))
}

// clientPlaces counts the connections and streams of a client that isn't trusted.
type clientPlaces struct {
	open int // guarded by the listener's mutex
	busy atomic.Int64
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
	if c.places != nil {
		c.places.busy.Add(change)
	}
}
