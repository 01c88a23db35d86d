// Package report adds up the audit events of forwarded requests. A [Builder] says which endpoint, customer or instance
// is busy, slow or failing. A [Trial] says whom a limit would have refused. Both take events in any order, from any
// source, and store nothing.
//
// The promise: every count equals what the clients and the API saw, or the result's Caveats say what is missing.
//
// Three words are used throughout:
//
//   - A refusal is the gateway's own 4xx, except 499. It counts as a request, but its time doesn't count.
//   - A request has failed if it got a 5xx or the API's 421, or if its client left after two seconds or more.
//   - The overhead is a request's duration, less its times in the queue and at the upstream. It includes the store.
//
// Not every event is one request. A summary stands for many requests of a flood, and has only their project and status.
// The line about a response that broke off is a second line of its request. So is the end event of a stream, which counts
// only among a row's [Streams], in the minute in which the stream has ended.
//
// Memory grows with the rows and their minutes, and not with the events.
//
// # Small differences
//
// docs/slow-api.md has the cases that mislead most. These are the others:
//
//   - A request counts in the minute of its arrival, but a span selects requests by the time of their response. So a report
//     on one minute can differ from that minute's row, and a chart leaves out requests that arrived before its first minute.
//   - A stream counts when it ends, so a row can have streams but no requests. A filter by the time until the headers
//     matches no end event, and so leaves out the streams.
//   - Beyond 1,000 floods at once, summaries name no project, so a filter by project misses their requests.
//   - In log files, a change of GATEWAY_AUDIT_FORWARDED is noticed only at the start or the end of the span, and only if all
//     gateways had it. In a large input, an overlap of a few events can go without a warning.
//   - A [Trial] of a limit by IP address ignores OPTIONS requests. A Trial also counts a request for its project if
//     auth: optional has ignored the revoked or expired key in its query.
package report
