// Package upstream connects to the services behind the gateway.
//
// A service has one or more instances, one for each address of each host in its [URL]. A [Pool] gives each request a
// [Conn] to the instance with the fewest in-flight requests, breaking ties round-robin. It skips instances that are
// unreachable or fail more often than the others, and waits briefly for a service that is restarting.
//
// The package knows nothing about HTTP and never resends data. It has no active health checks and relies on request
// outcomes instead. If an instance closes every connection after one response, the pool stops reusing its connections;
// see reuse.go. A connection to a Docker container is used only once DNS has confirmed its address; see docker.go.
//
// # When an instance is skipped
//
//   - If it refuses a connection, it's skipped for 3 seconds and the request tries another instance.
//   - If it doesn't accept a connection within 1.5 seconds, it's skipped for 30 seconds and the request tries another instance.
//   - If it closes a new connection without responding and hasn't served a request in the last second, it's skipped for
//     3 seconds, unless it's the only instance left.
//   - If it closes a connection unexpectedly, it may be shutting down, so other instances are preferred for up to 0.3 seconds.
//   - After three failures (a 5xx or no response), it gets only one request per second until one succeeds. Each success
//     cancels one failure, and failures don't count while all instances are failing.
package upstream
