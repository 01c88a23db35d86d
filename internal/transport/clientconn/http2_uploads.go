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
	uploadUnit     = 16 << 10     // granularity of upload memory reservations, in bytes
	unreservedBody = h2.SmallBody // largest body that needs no reservation, in bytes; HTTP/1.1 buffers this much too
)

// uploadMemory is the memory budget for HTTP/2 request bodies that have arrived but haven't been read yet. The
// listener's mutex guards it.
//
// With HTTP/1.1, unread data stays in the kernel, which applies backpressure to the client. With HTTP/2, the gateway
// must read it off the socket to reach other streams' frames. An upload that doesn't fit in the budget is refused.
// Queuing it would save no memory, because the client may send a full flow control window without waiting.
//
// An upload releases its reservation once it is being forwarded. From then on, it buffers almost nothing unless the
// upstream stops reading. The number of these unreserved uploads is capped too, because upstream concurrency limits can
// be set very high. In the worst case, total memory use is twice the budget.
type uploadMemory struct {
	shares.Shares[netip.Addr]

	reserved   map[*h2.Stream]uploadReservation
	unreserved map[*h2.Stream]struct{} // uploads being forwarded without a reservation
}

// uploadReservation is the memory reserved for one upload.
type uploadReservation struct {
	client netip.Addr
	units  int
}

// newUploadMemory returns the budget for a listener with the given connection limit. It allows one uploadUnit for every
// two connections. Even the smallest budget has room for a few uploads.
func newUploadMemory(connections int) uploadMemory {
	return uploadMemory{
		Shares:   shares.New[netip.Addr](max(connections/2, 4*h2.Window/uploadUnit)),
		reserved: map[*h2.Stream]uploadReservation{}, unreserved: map[*h2.Stream]struct{}{},
	}
}

// ReserveUpload reserves memory for the body of a request that may have to wait, and reports whether it succeeded. It
// always succeeds for HTTP/1.1. The memory is released when the body has been read or dropped, or by [RunUpload].
func ReserveUpload(request *fasthttp.RequestCtx) bool {
	stream := StreamOf(request.Conn())
	if stream == nil || stream.Unread() <= unreservedBody {
		return true
	}

	c, _ := socket.Unwrap[*Conn](request.Conn()) // always succeeds for a stream
	l := c.listener
	wanted := uploadReservation{client: Client(Address(request, l.Trusted)), units: (stream.Unread() + uploadUnit - 1) / uploadUnit}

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

// RunUpload records that the connection's upload has acquired an upstream slot and is no longer waiting.
func RunUpload(conn net.Conn) {
	stream := StreamOf(conn)
	if stream == nil {
		return
	}

	c, _ := socket.Unwrap[*Conn](conn) // always succeeds for a stream
	c.listener.mu.Lock()
	defer c.listener.mu.Unlock()
	c.listener.http2.uploads.run(stream)
}

// reserve reserves either all of the requested units or none, and reports whether it succeeded.
func (m *uploadMemory) reserve(stream *h2.Stream, wanted uploadReservation) bool {
	taken := uploadReservation{client: wanted.client}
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

// run releases an upload's reservation unless too many uploads are already running without one. The number allowed
// grows with the listener's connection limit, up to 512.
func (m *uploadMemory) run(stream *h2.Stream) {
	_, isReserved := m.reserved[stream]
	if isReserved && len(m.unreserved) < m.Limit*uploadUnit/h2.Window {
		m.forget(stream)
		m.unreserved[stream] = struct{}{}
	}
}

// forget stops tracking an upload and releases its reservation, if any.
func (m *uploadMemory) forget(stream *h2.Stream) {
	m.release(m.reserved[stream])
	delete(m.reserved, stream)
	delete(m.unreserved, stream)
}

func (m *uploadMemory) release(r uploadReservation) {
	for range r.units {
		m.Release(r.client)
	}
}
