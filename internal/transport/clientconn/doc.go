// Package clientconn handles client connections: it limits their number, closes them without losing
// a response, notices disconnects, and finds the client's address, in X-Forwarded-For or in a PROXY header.
//
// Forwarded requests must not keep holders from renewing their leases. [PressureOn] tells them when to stop, and
// limits.go divides the file descriptors.
//
// With HTTP/2, each stream is a connection of its own, for the server and for all limits. The files http2*.go count the streams,
// and package h2 translates them.
package clientconn
