// Package hooks runs a program's own code on the requests that the gateway forwards: FindCredential before admission,
// and filters after it. docs/hooks.md has the rules for users.
//
// A hook never gets the request itself. It gets a copy of the head, on a connection that leads nowhere, in a Fiber app
// that has no other job. When the hooks have returned, the package compares the copy with what it was. Only three things
// leave it: a refusal, the changes to request headers, and response headers. Any other change is a failure, so that
// middleware which can't work here doesn't seem to.
//
// The hooks of a request run on a goroutine of their own. If the request ends first, the gateway responds without them,
// and they keep a copy that nothing else uses. So the copy is never pooled. A stuck hook holds no connection, but it
// counts against the limit of running hooks until it returns.
//
// Two wider designs failed. Forwarding from a handler in the program's app loses streamed uploads, drain and the limits on
// connections. And middleware that wraps the upstream's response let a cache give one project's data to another.
//
// The state of a request is a [Request], which the proxy and the admission find with [Of]. That way, neither of those
// public packages has to export anything for hooks.
//
// # Rare cases
//
//   - With Expect: 100-continue, the hooks run once, before the body is sent.
//   - A request is never forwarded if a hook returns an error or sets a status, even after c.Next.
//   - Deleting a request header also deletes its other spellings, like X_Debug for X-Debug.
//   - If a hook has set a request header, TRACE and TRACK get 403, because the API would echo the header.
//   - If a hook and the API set the same cookie, the API's value wins.
//   - Another origin's request is recognized by Sec-Fetch-Site, or else by Origin and the host.
package hooks
