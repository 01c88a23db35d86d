// Package clientconn manages client connections. It limits their number, closes them without losing responses, detects
// disconnects, and determines the client's address from X-Forwarded-For or a PROXY header.
//
// Forwarded requests must not prevent lock holders from renewing their leases. [PressureOn] tells callers when to shed
// those requests, and limits.go budgets the file descriptors.
//
// Both the server and the limits treat each HTTP/2 stream as a separate connection. The http2*.go files count the
// streams, and package h2 translates them to HTTP/1.1.
package clientconn
