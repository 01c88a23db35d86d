// Package clientconn manages client connections. It limits their number, closes them without losing responses, detects
// disconnects, and determines the client's address from X-Forwarded-For or a PROXY header.
//
// Forwarded requests must not use up the connections that lock holders need to renew their leases. [PressureOn] tells
// callers when to start refusing forwarded requests, and limits.go budgets the file descriptors.
//
// Each HTTP/2 stream is passed to fasthttp as a separate connection and counts as one toward the limits. The http2*.go
// files count the streams, and the h2 package translates them to HTTP/1.1.
package clientconn
