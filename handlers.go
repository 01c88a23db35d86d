package gateway

import (
	"slices"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/middleware"
)

// Handler serves the lock endpoints, and passes all other requests on. Add it with app.Use. With a prefix, as in
// app.Use("/v1", g.Handler()), the endpoints are below /v1/locks.
//
// It matches paths as the protocol says, whatever the app's settings for routing are. When the app shuts down,
// requests that wait for a lock get their response at once.
func (g *Gateway) Handler() fiber.Handler { return g.embedded.Handler() }

// Guard lets a request pass only if it has a valid credential of a project and is within that project's quota. If
// it names a lease in X-Volcano-Fence, that lease must be current. Guard responds to all other requests itself.
//
// Anon keys and users' tokens pass too: the handler decides what they may do, with [CallerOf].
func (g *Gateway) Guard() fiber.Handler {
	if len(g.policy.Current().Routes()) > 0 {
		g.warn([]string{"routes: have no effect on Guard, which admits every caller of a project; check the role in your handler"})
	}
	guard := g.embedded.Guard(func(c *fiber.Ctx, r *middleware.Record) {
		caller := Caller{Principal: r.Caller.Principal, RequestID: r.RequestID, LockKey: r.LockKey, FencingToken: r.Fence, LeaseEnd: r.FencedUntil}
		caller.Permissions = slices.Clone(caller.Permissions) // the cache of credentials has the original
		c.Locals(callerKey{}, admitted{caller, g})
	})
	return func(c *fiber.Ctx) error {
		if earlier, _ := c.Locals(callerKey{}).(admitted); earlier.by == g { // on a group and on its route: count once
			return c.Next()
		}
		return guard(c)
	}
}

// Caller is the verified sender of a request. It stays valid after the handler has returned.
type Caller struct {
	auth.Principal
	RequestID    string    // as in the response and the audit log
	LockKey      string    // lock that the sender held when the request passed; empty without X-Volcano-Fence
	FencingToken int64     // fencing token of that lease
	LeaseEnd     time.Time // when that lease expires at the earliest, on this machine's clock
}

// CallerOf returns the sender of a request. It reports false if the request hasn't passed [Gateway.Guard].
func CallerOf(c *fiber.Ctx) (Caller, bool) {
	a, ok := c.Locals(callerKey{}).(admitted)
	return a.caller, ok
}

type callerKey struct{}

type admitted struct {
	caller Caller
	by     *Gateway
}
