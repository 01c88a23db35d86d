// Package middleware authenticates, rate-limits and audits requests, and serves the lock endpoints.
//
// Applications don't need to assemble it. For Fiber middleware, call
// [github.com/project-locks/gateway.New], and mount the gateway's Handler and Guard. Most names
// here are exported for the gateway's other packages. Applications may need [Problem], the error
// codes such as [CodeLockHeld], and the headers such as [HeaderFence].
//
// # Reading the source
//
// To follow a request, start at [Locks.Handle] for the lock endpoints, or at [Admission.Admit] for
// a request to the API.
//
// Every request passes Admission first: framing, request id, credential, quota. The lock endpoints
// (Locks) and the proxy (package proxy) both use it, and don't depend on each other. Counting a
// request and deciding a lock operation are one call of the store. An invalid lock request must be
// counted too, so it makes that call with a command that does nothing.
//
// Everything known about a request is collected in its [Record]. The [Observer] passes the record
// to the audit log before the response is sent, and to the metrics and the trace after it. If the
// response's body is streamed, all three get the record before the body is sent.
//
// Errors are values of type [*Problem], which problems.go turns into responses. Their text must
// never quote a credential. It may quote a rejected CORS origin, or the scheme in a malformed
// Authorization header.
package middleware
