// Package report aggregates the audit events of forwarded requests. A [Builder] shows which endpoint, customer or
// instance is busy, slow or failing. A [Trial] shows which senders a limit would have refused. Both accept events in
// any order and from any source, and persist nothing.
//
// Every count is guaranteed to match what the clients and the API saw, unless the result's Caveats say what is missing.
//
// Three terms are used throughout:
//
//   - A refusal is a 4xx from the gateway itself, other than 499. It counts as a request but is excluded from latencies.
//   - A request failed if it got any 5xx, if the API returned 421, or if its client disconnected after two seconds
//     or more.
//   - Overhead is a request's duration minus its queue and upstream times. It includes time spent in the store.
//
// Events don't map one-to-one to requests. A summary represents many requests in a flood and records only their project
// and status. An interrupted response produces a second event for the same request, and so does the end of a stream. A
// stream's end event counts only toward a row's [Streams], in the minute when the stream ended.
//
// Memory use grows with the number of rows and the minutes they cover, not with the number of events.
//
// # Minor discrepancies
//
// docs/slow-api.md covers the most misleading cases. These are the rest:
//
//   - A request is counted in the minute when it arrived, but a time range selects requests by when they got a
//     response. A one-minute report can therefore differ from that minute's row, and a chart omits requests that
//     arrived before its first minute.
//   - A stream is counted when it ends, so a row can have streams but no requests. A filter on time to headers never
//     matches an end event, so it excludes streams.
//   - Beyond 1,000 concurrent floods, summaries omit the project, so a project filter misses their requests.
//   - In log files, a change to GATEWAY_AUDIT_FORWARDED is detected only at the start or end of the time range, and
//     only if it applied to all gateways. In a large input, an overlap of a few events may not trigger a warning.
//   - A [Trial] of a per-IP limit ignores OPTIONS requests. A Trial also counts a request toward its project even if
//     "auth: optional" ignored a revoked or expired key in its query string.
package report
