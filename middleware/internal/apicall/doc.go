// Package apicall holds the rules for calling the API behind the gateway, whether it's an upstream or an app's own
// handlers: how a request is matched to a route, what the API learns about the caller, which CORS and Vary headers the
// response gets, and what it costs.
//
// The proxy and package embedded both use it, so that the two treat a request alike.
package apicall
