// Package middleware authenticates, rate-limits and audits requests, and serves the lock endpoints.
//
// Applications don't need to wire up this package themselves. For Fiber middleware, call
// [github.com/project-locks/gateway.New] and mount the gateway's Handler and Guard. Most names here are exported for
// the gateway's other packages. Applications may need [Problem], error codes such as [CodeLockHeld], and header names
// such as [HeaderFence].
//
// # Reading the source
//
// To follow a request, start at [Locks.Handle] for the lock endpoints or at [Admission.Admit] for API requests.
//
// Every request first goes through Admission, which checks its framing, request id, credential and quota. The lock
// endpoints (Locks) and the proxy (package proxy) both use Admission and don't depend on each other. A single store
// call both counts a request and performs its lock operation. Invalid lock requests must be counted too, so they make
// that call with a no-op command.
//
// Everything known about a request is collected in its [Record]. The [Observer] writes the audit event before the
// response is sent, and reports metrics and the trace afterward. For a streamed response, it does all three before the
// body is sent.
//
// Errors are values of type [*Problem], which problems.go turns into responses. Their text must never quote a
// credential. It may quote a rejected CORS origin or the scheme of a malformed Authorization header.
package middleware
