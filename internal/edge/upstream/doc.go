// Package upstream connects to the services behind the gateway.
//
// A service has one or more instances: every address of every host in its [URL]. A [Pool] gives each request a
// [Conn] to the instance with the fewest requests in progress, and uses round robin among equals. It skips an instance
// that couldn't be reached or fails more than the others, and waits briefly for a service that restarts.
//
// The package knows nothing of HTTP, and never sends anything twice. It has no health checks: it learns from
// the outcomes of requests.
package upstream
