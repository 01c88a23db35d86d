// Package routing builds the route table from the settings and a policy, and matches requests to routes.
//
// The gateway forwards paths verbatim, but servers interpret them differently. They may ignore case, decode one or more
// times, resolve dot segments or drop parameters. Each possible interpretation is called a reading. This package
// guarantees that no reading leads to a stricter route than the one the request was checked against. When in doubt, it
// refuses the request. It can't know about an API's own aliases, such as /index.php/admin.
//
// # Example
//
// Consider the request GET /posts/drafts.json under this policy:
//
//	/:                   {auth: service_role}
//	/health:             {auth: off}
//	GET /posts/*:        {auth: off}
//	GET /posts/drafts/*: {auth: service_role}
//
// The first two are plain routes and the others are patterns. [New] builds a tree of path segments for each kind:
//
//	plain routes          patterns
//	/                     /
//	└── health            └── posts        GET /posts/*
//	                          └── drafts   GET /posts/drafts/*
//
// [Table.Match] then proceeds as follows:
//
//  1. It decodes the path once and splits it into steps, here posts and drafts.json (steps.go). A step is optional if
//     some reading drops it, like "a" in /a/../posts. This avoids enumerating the readings, which would take
//     exponential time.
//  2. It finds the plain route, which must be the same under every reading (tree.go). Here that is /. A path like
//     /health/../posts would be refused. If the policy has no patterns and the path has no dot, it skips to step 5.
//  3. It walks the pattern tree and records a pathMatch for each reachable node that has patterns (patterns.go). Here
//     there are two: the path continues below posts, and without its suffix it ends at drafts.
//  4. It selects the route that matches the literal path, here GET /posts/*. If another match had a stricter route, the
//     request would fail with a [StricterRouteError] (candidates.go). If the API might treat it as a different method,
//     the routes for other methods are compared too (request.go). Here the stricter match differs only by a suffix, so
//     the request needs a service-role key instead of failing.
//  5. It checks that the path doesn't enter a stricter route's area, as described below.
//
// # Suffixes
//
// Rails treats /posts/drafts.json as /posts/drafts in a different format, so a path may also end before any dot in its
// last segment (suffixes.go). Such paths are ordinary, so they aren't refused. If the route of the shorter path, plain
// or not, is stricter, Match returns a route that applies the checks of both (guarded.go). That reading is skipped if a
// route matches the whole segment literally, as GET /posts/drafts.json would.
//
// # Gaps
//
// A route inherits from the plain routes above it; the policy package does that. [Check] rejects a policy in which a
// route silently lifts a pattern's restrictions (takeover.go), or in which a method was probably forgotten (methods.go).
//
// # Stricter routes
//
// A route is stricter than another if it refuses a caller, IP address or preflight that the other admits (access.go).
// It's also stricter if the other route evades one of its terms. A term is any other condition that a client would
// benefit from avoiding, such as a cost, a rate limit or a lock (terms.go, locks.go).
//
// # Overlapping upstream paths
//
// With strip_prefix or a path in the upstream URL, two routes can lead to the same path on the same host. If the policy
// above included /v1: {auth: off, strip_prefix: true}, the API would receive /v1/posts/drafts as /posts/drafts.
//
// An area is a subtree of an upstream host's paths, together with the plain route that guards it. A request is refused
// if it might enter an area that is stricter than its own route (areas.go). A nested route that inherits strip_prefix
// refuses all requests if it lies inside such an area, and its parent would have been refused there.
//
// Patterns don't have areas, because they match only the path that the client sends. Instead, each forwarding route is
// treated as an entrance to its host, and [Check] rejects a policy if a pattern's paths are reachable through a second
// entrance (entrances.go).
package routing
