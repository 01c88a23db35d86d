// Package request holds what every step of the request path shares: a request's [Record], the [ErrorResponse] that refuses it,
// and its audit lines.
//
// Everything known about a request is collected in its Record. The audit log, the metrics, the trace and the traffic
// monitor all read it from there.
//
// Errors are values of type [*ErrorResponse], which [WriteErrorResponse] turns into responses. Their text must never quote a
// credential. It may quote a rejected CORS origin or the scheme of a malformed Authorization header.
package request
