// Package lockapi tests the five lock operations, their quota and the audit log on the built gateway. make test runs it, so
// it has to stay quick, and needs no programs other than Redis and PostgreSQL.
//
// The exported checks must pass however the API is served. Package e2e repeats them over HTTP/2, and with an embedded gateway.
package lockapi
