// Package middleware builds the request path: the code that authenticates, limits, serves and audits each request.
//
// Applications don't need to import it. For Fiber middleware, call [github.com/project-locks/gateway.New] and use the
// gateway's Protect, Handler and Guard. The names here are exported for the gateway's other packages.
//
// # Reading the source
//
// [New] connects the packages in the internal directory:
//
//	server ─┬─▶ lockapi ──▶ admission ──▶ the store      /locks and /registry
//	        └─▶ proxy ────▶ admission ──▶ the upstream   all other paths
//
// In an app, embedded takes the place of the listener and the proxy. It passes lock requests to lockapi, and asks
// admission about requests for the app's own handlers. The rules that it shares with the proxy are in apicall.
//
// Every step adds what it learns to the request's Record and returns errors as ErrorResponses. Package request defines
// both, and also writes the audit lines.
package middleware
