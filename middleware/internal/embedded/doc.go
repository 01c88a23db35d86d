// Package embedded runs the gateway inside a program's own Fiber app.
//
// [Handlers.Handler] serves the lock endpoints. [Handlers.Protect] and the guards are checkpoints for the app's handlers.
// The first one that a request reaches admits it, with the same routes, prices and stream checks as the proxy. Later
// ones can only refuse it, so it's billed when the handlers return.
//
// An app can change a request's path, and Fiber can skip middleware. See paths.go and gaps.go for how neither gets a
// request around a checkpoint.
package embedded
