package gateway

import (
	"fmt"
	"slices"
	"time"

	"github.com/gofiber/fiber/v2"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/middleware"
)

// Handler serves the lock endpoints, and passes all other requests on. Add it with app.Use. With a prefix, as in
// app.Use("/v1", g.Handler()), the endpoints are below /v1/locks. With a registry, it also serves /registry.
//
// It matches paths as the protocol says, whatever the app's settings for routing are. When the app shuts down,
// requests that wait for a lock get their response at once.
//
// Add it before middleware that stores responses, like Fiber's cache and idempotency. If such middleware came first,
// it would give one project's response to everyone.
func (g *Gateway) Handler() fiber.Handler { return g.embedded.Handler() }

// Guard lets a request pass only if it has a valid credential of a project and is within that project's quota. If
// it names a lease in X-Volcano-Fence, that lease must be current. Guard responds to all other requests itself.
//
// Anon keys and users' tokens pass too, and so do partly suspended projects. To admit fewer callers, use
// [Gateway.GuardFor].
func (g *Gateway) Guard() fiber.Handler { return g.guard(nil) }

// GuardFor is like [Gateway.Guard], but admits only callers who meet a requirement, as a route of the policy does.
// Others get 403, and so do suspended projects. Without Roles, it admits nobody.
//
// A request that passes several guards has to meet all their requirements, and counts once. This gateway doesn't let a
// manager register one of the Projects.
func (g *Gateway) GuardFor(needs policy.Requirement) fiber.Handler {
	if len(needs.Roles) == 0 {
		g.warn([]string{"GuardFor: admits nobody, because Requirement.Roles is empty; list who may call, like auth.ServiceRole"})
	}
	for _, role := range needs.Roles {
		if !slices.Contains([]auth.Kind{auth.ServiceRole, auth.AuthUser, auth.Guest, auth.Anon}, role) {
			g.warn([]string{fmt.Sprintf("GuardFor: no caller has the role %q; use auth.ServiceRole, AuthUser, Guest or Anon", role)})
		}
	}

	if g.registry != nil {
		g.registry.Reserve(needs.Projects)
	}

	return g.guard(&policy.Requirement{
		Roles: slices.Clone(needs.Roles), Projects: slices.Clone(needs.Projects), Permissions: slices.Clone(needs.Permissions),
	})
}

// guard returns the handler for Guard and GuardFor; needs is nil for Guard. The handler stores the [Caller] of each
// admitted request, for [CallerOf].
func (g *Gateway) guard(needs *policy.Requirement) fiber.Handler {
	if len(g.policy.Current().Routes()) > 0 {
		g.warn([]string{"routes: have no effect on Guard and GuardFor; say who may call in the Requirement of GuardFor"})
	}
	g.warnAboutLimits.Do(func() { g.warn(g.limitWarnings(g.currentPolicy())) })

	return g.embedded.GuardFor(needs, func(c *fiber.Ctx, r *middleware.Record) {
		caller := Caller{
			Principal: r.Caller.Principal, Suspended: r.Caller.Policy.Suspended,
			RequestID: r.RequestID, LockKey: r.LockKey, FencingToken: r.Fence, LeaseEnd: r.FencedUntil,
		}
		caller.Permissions = slices.Clone(caller.Permissions) // a copy, so that a handler can't change the cached credential
		c.Locals(callerKey{}, caller)
	})
}

// Caller is the verified sender of a request. It stays valid after the handler has returned.
type Caller struct {
	auth.Principal
	RequestID    string    // the request's id, as in the response and the audit log
	LockKey      string    // lock that the sender held when the request passed; empty without X-Volcano-Fence
	FencingToken int64     // fencing token of the sender's lease on LockKey
	LeaseEnd     time.Time // when the sender's lease expires at the earliest, on this machine's clock
	Suspended    bool      // true if the policy has partly suspended the project
}

// CallerOf returns the sender of a request. It reports false if the request hasn't passed [Gateway.Guard].
func CallerOf(c *fiber.Ctx) (Caller, bool) {
	caller, ok := c.Locals(callerKey{}).(Caller)
	return caller, ok
}

type callerKey struct{}
