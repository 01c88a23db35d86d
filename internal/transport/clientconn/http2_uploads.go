package clientconn

import (
	"net"
	"net/netip"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/transport/h2"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/transport/socket"
)

const (
	uploadUnit     = 16 << 10     // the unit in which uploads reserve memory, in bytes
	unreservedBody = h2.SmallBody // size of a body that needs no reservation, in bytes; an HTTP/1.1 request holds as much
)

// uploadMemory is the memory for request bodies that have arrived over HTTP/2, and that the gateway hasn't read yet. The
// listener's mutex guards it.
//
// With HTTP/1.1, such data waits in the operating system, which slows the client down. With HTTP/2, the gateway has to take
// it from the socket, to get to the frames of other streams. A client may send a whole window without asking, so making its
// upload wait would save nothing. An upload that doesn't fit is refused instead.
//
// A running upload holds next to nothing, unless the upstream stops reading. So it gives its reservation back. Slots can be
// set very high, and therefore only so many uploads do that as would fill the memory a second time.
type uploadMemory struct {
	shares.Shares[netip.Addr]

	reserved   map[*h2.Stream]reservation
	unreserved map[*h2.Stream]struct{} // the uploads that run without a reservation
}

// reservation is one upload's part of the memory.
type reservation struct {
	client netip.Addr
	units  int
}

// newUploadMemory returns one unit for every two connections of the listener's limit, and at least enough for a few uploads.
func newUploadMemory(connections int) uploadMemory {
	return uploadMemory{
		Shares:   shares.New[netip.Addr](max(connections/2, 4*h2.Window/uploadUnit)),
		reserved: map[*h2.Stream]reservation{}, unreserved: map[*h2.Stream]struct{}{},
	}
}

// ReserveUpload reserves memory for the body of a request that may have to wait, and reports whether there is enough. It's
// always true for HTTP/1.1. The memory is free again when the body has been read or dropped, or after [RunUpload].
func ReserveUpload(request *fasthttp.RequestCtx) bool {
	stream := StreamOf(request.Conn())
	if stream == nil || stream.Unread() <= unreservedBody {
		return true
	}

	c, _ := socket.Unwrap[*Conn](request.Conn()) // every stream has one
	l := c.listener
	wanted := reservation{client: Client(Address(request, l.Trusted)), units: (stream.Unread() + uploadUnit - 1) / uploadUnit}

	l.mu.Lock()
	isReserved := l.http2.uploads.reserve(stream, wanted)
	l.mu.Unlock()

	stream.WhenBodyIsFreed(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.http2.uploads.forget(stream)
	})
	return isReserved
}

// RunUpload records that the connection's upload has its slot at the upstream, and no longer waits.
func RunUpload(conn net.Conn) {
	stream := StreamOf(conn)
	if stream == nil {
		return
	}

	c, _ := socket.Unwrap[*Conn](conn) // every stream has one
	c.listener.mu.Lock()
	defer c.listener.mu.Unlock()
	c.listener.http2.uploads.run(stream)
}

// reserve takes all the wanted units or none, and reports which.
func (m *uploadMemory) reserve(stream *h2.Stream, wanted reservation) bool {
	taken := reservation{client: wanted.client}
	for taken.units < wanted.units && m.Take(taken.client) {
		taken.units++
	}

	if taken != wanted {
		m.release(taken)
		return false
	}
	m.reserved[stream] = taken
	return true
}

// run frees an upload's reservation, unless too many uploads run without one: 512 at the highest limit of connections.
func (m *uploadMemory) run(stream *h2.Stream) {
	_, isReserved := m.reserved[stream]
	if isReserved && len(m.unreserved) < m.Limit*uploadUnit/h2.Window {
		m.forget(stream)
		m.unreserved[stream] = struct{}{}
	}
}

// forget frees whatever an upload counts for.
func (m *uploadMemory) forget(stream *h2.Stream) {
	m.release(m.reserved[stream])
	delete(m.reserved, stream)
	delete(m.unreserved, stream)
}

func (m *uploadMemory) release(r reservation) {
	for range r.units {
		m.Release(r.client)
	}
}
