// Package middleware admits requests and serves the lock endpoints.
//
// Every request passes Admission first: framing, request id, credential, quota. The lock endpoints
// (Locks) and the proxy (package proxy) both use it, and don't depend on each other. Counting a
// request and deciding a lock operation are one call of the store. An invalid lock request must be
// counted too, so it makes that call with a command that does nothing.
//
// Everything known about a request is written into its Record, once. The Observer passes the record
// to the audit log before the response is sent, and to the metrics and the trace after it. If the
// response's body is streamed, all three get the record before the body is sent.
//
// Errors are values of type *Problem; problems.go has the table of codes and turns them into
// responses. A Problem's text quotes nothing of the request, except a preflight's refused origin.
//
// For Retry-After, a gateway remembers up to 10,000 used-up quotas, each for a minute. Beyond that, a client may retry once
// too early.
package middleware
