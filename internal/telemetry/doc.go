// Package telemetry measures and traces a running gateway: metrics for
// Prometheus, and traces if OpenTelemetry's environment variables ask for them.
//
// Requests, Routes, Refusals, Leases and Store record what they see. The other collectors read
// counters that other packages keep. All metrics are in docs/reference/metrics.md.
//
// Labels never contain text from clients, only fixed words, status codes,
// versions, the names and ids of projects, and the configured routes and hosts. Span attributes
// also hold request ids, project ids and key ids. Neither holds secrets, lock keys or lock tokens.
//
// The label upstream has the special values none and other. So a host that has one of those names gets " (host)" after it.
package telemetry
