// Package server accepts the public listener's requests and passes each to the gateway's own endpoints or the proxy.
//
// The [Observer] creates a request's Record. It writes the audit event before the response is sent, and reports metrics
// and the trace afterward. For a streamed response, it does all three before the body is sent.
package server
