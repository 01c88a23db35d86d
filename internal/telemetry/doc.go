// Package telemetry provides the gateway's Prometheus metrics, as well as traces if the OpenTelemetry environment
// variables enable them.
//
// Requests, Routes, Refusals, TopProjects and Store record events as they happen. The other collectors read counters
// maintained by other packages. docs/reference/metrics.md lists all metrics.
//
// Labels never contain client-supplied text, only constants, status codes, versions, project names and ids, and the
// configured routes and hosts. Span attributes also include request ids, project ids and key ids. Neither contains
// secrets, lock keys or lock tokens.
//
// The upstream label reserves the values "none" and "other". A host with either name gets the suffix " (host)".
package telemetry
