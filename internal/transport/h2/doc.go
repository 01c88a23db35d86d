// Package h2 adapts HTTP/2 to a server that only understands HTTP/1.1. The golang.org/x/net server implements the
// protocol, and this package presents each stream as a connection carrying a single HTTP/1.1 request. Both versions can
// thus share one implementation of admission, limits, hooks and the audit log.
//
//	client ═▶ Conn ═▶ x/net ─┬─▶ Stream ─▶ fasthttp
//	                         └─▶ Stream ─▶ fasthttp
//
// A [Stream] behaves like a socket. Deadlines only affect reads and writes, a write blocks until flow control lets the
// data through, and a stream reset by the client looks like a broken connection. Where HTTP/1.1 would close the
// connection mid-response, the stream is reset.
//
// The package avoids two things that the protocol allows but that make real clients lose requests: a reset after an
// early response (upload.go), and a GOAWAY that refuses requests already in transit (goaway.go).
//
// # Two goroutines per stream
//
// x/net caps a connection's concurrent handlers at its stream limit. But the gateway may keep processing a request
// after the client cancels it, for example to learn its cost. The request therefore runs on its own goroutine, and
// x/net's handler just waits for the stream to end. Otherwise cancelled requests would delay lock renewals on the same
// connection.
//
// # Memory
//
// This package does no accounting across connections. Instead, it lets the caller bound memory by counting streams:
//
//   - x/net buffers up to [Window] bytes of a request body. [Stream.Unread] returns an upper bound for a stream, and
//     [Stream.DropBody] and [Stream.ReadAhead] free the buffered data.
//   - A lingering stream holds only its discard buffer.
//   - No response data remains in x/net's buffers after its stream ends.
//   - x/net replies to some requests and frames itself, and queues those replies if the client isn't reading. The
//     gateway stops reading from such a client; see pacedConn.
package h2
