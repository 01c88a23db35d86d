// Package hooks runs the embedding program's code on forwarded requests. FindCredential runs before admission, and
// filters run after it. See docs/hooks.md for the user-facing rules.
//
// Hooks never see the real request. They run in a dedicated Fiber app, on a copy of the request head with a dummy
// connection. When they return, the copy is compared with its initial state. Only three things take effect: a refusal,
// request header changes and response headers. Any other change fails the request, so that unsupported middleware
// causes an error instead of silently doing nothing.
//
// Each request's hooks run on a separate goroutine. If the request times out or is canceled, the gateway responds
// without waiting for them. The hooks may then still be using their copy, so copies are never pooled. A stuck hook
// doesn't hold a connection, but it counts against the limit on running hooks until it returns.
//
// Two more flexible designs were rejected. Forwarding from a handler in the program's own app would give up streamed
// uploads, draining and connection limits. Letting middleware wrap the upstream response would allow a cache to serve
// one project's data to another.
//
// Per-request state lives in a [Request], which the proxy and admission code retrieve with [Of]. That code is in public
// packages, which would otherwise have to export an API just for hooks.
//
// # Edge cases
//
//   - With Expect: 100-continue, the hooks run once, before the body is sent.
//   - A request is never forwarded if a hook returns an error or sets a status, even after c.Next.
//   - Deleting a request header also deletes its other spellings, like X_Debug for X-Debug.
//   - If the client sends an ambiguous header or cookie name, hooks also see empty placeholders, which aren't forwarded.
//   - If a hook sets a request header, TRACE and TRACK get a 403, because the API would echo the header.
//   - If a hook and the API set the same cookie, the API's value wins.
//   - Cross-origin requests are detected by Sec-Fetch-Site or, failing that, by comparing Origin with the host.
package hooks
