// Package proxy forwards requests to the API behind the gateway.
//
// To follow a request, start at [Proxy.Handle].
//
// A forwarded request and its response are called an exchange. The proxy routes and admits the request, builds and
// sends the upstream request (target, headers, identity), and relays the response to the client. Request bodies are
// buffered by default (see upload_buffer.go), and responses are streamed. An exchange ends when the gateway has read the
// whole response or, for a streamed body, has sent all of it. The client, the upstream and the gateway can each end it
// early.
//
// An exchange runs on its handler's goroutine and has exclusive use of its upstream connection. Only a large or chunked
// request body gets a separate goroutine. A single supervisor goroutine watches all exchanges. If a client disconnects
// or an upstream times out, the supervisor ends the exchange by closing the upstream connection.
//
// A streamed response outlives its handler and keeps the request's concurrency permits until it ends. The proxy then
// reports which side ended it; see streams_end.go. The pricing package computes the response's cost, and the lifetime
// package decides whether the exchange continues after a client disconnect.
//
// Routes come from the policy. Each specifies an upstream and a required credential. A path is refused if upstream
// servers could read it in different ways that lead to different routes. A CORS preflight may be forwarded without a
// credential. The client then receives only the status and the headers that a browser needs, with no body.
//
// The gateway keeps rechecking open WebSockets and responses of unknown length. It terminates one if the original
// request would no longer be admitted. As an exception, a finite response may continue after its credential expires.
//
// The gateway sets the headers that tell the upstream who sent a request and where it came from. It drops
// client-supplied versions of these headers, except for forwarding information from a trusted proxy. Only GET, HEAD and
// OPTIONS requests without a body are ever sent twice.
package proxy
