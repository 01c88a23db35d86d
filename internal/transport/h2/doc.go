// Package h2 serves HTTP/2 with a server that knows only HTTP/1.1. The server of golang.org/x/net speaks the protocol, and
// this package presents each of its streams as a connection with one HTTP/1.1 request. So admission, limits, hooks and
// the audit log have one implementation for both versions.
//
//	client ═▶ Conn ═▶ x/net ─┬─▶ Stream ─▶ fasthttp
//	                         └─▶ Stream ─▶ fasthttp
//
// A [Stream] behaves like a socket. Its deadlines apply only while a read or a write waits, a write returns when the client's
// flow control has let the data pass, and a stream that the client has reset looks like a broken connection. Where HTTP/1.1
// would close the connection in the middle of a response, the stream is reset.
//
// Real clients lose requests in two cases that the protocol allows, so this package avoids both: a reset after an early response
// (upload.go), and a GOAWAY that refuses the requests on their way (notice.go).
//
// # Two goroutines for each stream
//
// x/net runs only as many handlers as a connection may have streams. The gateway may go on with a request after its client
// has left, for example to learn its cost. So the request runs on a goroutine of its own, and x/net's handler only waits
// for the end of the stream. Otherwise cancelled requests would hold up the lock renewals on their connection.
//
// # Memory
//
// This package counts nothing across connections. It makes sure that a caller who counts the streams sees what they hold:
//
//   - A request body waits in x/net, up to [Window] bytes of it. [Stream.Unread] says how much that may be, and
//     [Stream.DropBody] and [Stream.ReadAhead] free it.
//   - A stream that lingers holds only the buffer into which it discards.
//   - A response is never left in x/net's buffers when its stream has ended.
//   - x/net answers some requests and frames itself, and keeps those answers for a client that doesn't read. So the gateway
//     stops reading from such a client; see pacedConn.
package h2
