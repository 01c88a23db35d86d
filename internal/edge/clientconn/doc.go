// Package clientconn handles client connections: it limits their number, closes them without losing
// a response, notices disconnects, and finds the client's address.
package clientconn
