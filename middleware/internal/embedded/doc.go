// Package embedded runs the gateway inside a program's own Fiber app.
//
// [Handlers.Handler] serves the lock endpoints. [Handlers.Protect] and the guards are checkpoints for the app's handlers.
// The first one that a request reaches admits it, with the same routes, prices and stream checks as the proxy. Later
// ones can still refuse it, so it isn't billed until the handlers return.
//
// An app can change a request's path, and Fiber can skip middleware. The code in paths.go and gaps.go keeps a
// request from bypassing a checkpoint in either case. spelling.go refuses the paths that could bypass a guard that the
// app has wrapped, and hazards.go refuses to work in an app that would leak data anyway. cache.go and idempotency.go
// keep Fiber's middleware from giving one caller's response to another.
//
// [OwnLocks] connects the app's own lock clients to the endpoints in memory. refusals.go lets the app write the response
// to a refused request.
package embedded
