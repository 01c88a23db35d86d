// Package clientconn handles client connections: it limits their number, closes them without losing
// a response, notices disconnects, and finds the client's address, in X-Forwarded-For or in a PROXY header.
package clientconn
