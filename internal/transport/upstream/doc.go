// Package upstream connects to the services behind the gateway.
//
// A service has one or more instances: every address of every host in its [URL]. A [Pool] gives each request a
// [Conn] to the instance with the fewest requests in progress, and uses round robin among equals. It skips an instance
// that couldn't be reached or fails more than the others, and waits briefly for a service that restarts.
//
// The package knows nothing of HTTP, and never sends anything twice. It has no health checks: it learns from
// the outcomes of requests. It stops reusing the connections of an instance that closes each of them; see reuse.go.
//
// # When an instance is skipped
//
//   - One that refuses a connection is skipped for 3 seconds. The request tries another instance.
//   - One that doesn't accept a connection within 1.5 seconds is skipped for 30 seconds. The request tries another.
//   - One that closes a new connection without a response, and has served no request in the last second, is skipped for
//     3 seconds, unless no other is left.
//   - If one closes a connection unexpectedly, the others are preferred for up to 0.3 seconds, because it may be shutting
//     down.
//   - One that keeps failing, with 5xx or no response, gets only one request a second, until one succeeds. This begins
//     after three failures. Each success cancels one failure, and failures don't count while all instances are failing.
package upstream
