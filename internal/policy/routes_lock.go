package policy

import (
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/policy/routekey"
	"github.com/project-locks/gateway/internal/protocol/lockkey"
)

var colonWildcard = regexp.MustCompile(`\B:\w+`) // matches the :id in ":id" and "job::id", but not in "job:id"

// likeTrue lists words that were probably intended to turn locking on. They're valid lock names, so they only trigger a warning.
var likeTrue = []string{"true", "yes", "on", "required", "enabled"}

// lock parses the name of the lock that a route requires.
func (p *parser) lock(n *yaml.Node, route string) string {
	shortest := routekey.Fill(n.Value, route, func(int) string { return "x" })
	intended := withBraces(n.Value, route)

	switch {
	case !isScalar(n, "!!str"):
		p.errorf(n.Line, `must be none or a single lock name, as in lock: report or, with quotes, lock: "job:{id}", not %s`, describe(n))
	case !lockkey.IsValid(shortest):
		p.errorf(n.Line, `must be a lock name of 1 to 128 letters, digits and the characters ._:-, as in report or "job:{id}", not %s`, describe(n))
	case slices.Contains(likeNone, strings.ToLower(n.Value)):
		p.warnf(n.Line, "%s is treated as a lock name; write none if the route needs no lock, or choose another name", n.Value)
	case slices.Contains(likeTrue, strings.ToLower(n.Value)):
		p.warnf(n.Line, "%s is treated as a lock name; write the name of the lock that your workers acquire, as in lock: report", n.Value)
	case intended != n.Value:
		p.warnf(n.Line, "%s is treated as a fixed name; to use the value from the path, write lock: %q", n.Value, intended)
	}

	for _, name := range routekey.Placeholders(n.Value) {
		if strings.Count(route, name) != 1 {
			p.errorf(n.Line, "uses %.40s, so the route's path needs exactly one wildcard with that name, as in /jobs/%.40[1]s/*", name)
		}
	}
	return n.Value
}

// withBraces replaces each :name in lock with {name}, if the route has that wildcard.
func withBraces(lock, route string) string {
	return colonWildcard.ReplaceAllStringFunc(lock, func(found string) string {
		if wildcard := "{" + found[1:] + "}"; strings.Contains(route, wildcard) {
			return wildcard
		}
		return found
	})
}

// restrictLockedRoutes ensures that routes with a lock admit only service-role keys, since no other caller can hold one.
func (p *parser) restrictLockedRoutes() {
	isOtherRole := func(role auth.Kind) bool { return role != auth.ServiceRole }

	for i := range p.policy.routes {
		route := &p.policy.routes[i]
		if route.Lock.Value == "" {
			continue
		}

		advice := "auth: service_role"
		switch route.Auth {
		case string(auth.ServiceRole), AuthDeny:
			continue
		case AuthRequirement:
			if !slices.ContainsFunc(route.Requirement.Roles, isOtherRole) {
				continue
			}
			advice += " (or roles: [service_role], to keep its other conditions)"
		}

		lock := "requires the lock " + route.Lock.Value
		if route.Lock.From != route.Prefix {
			lock = "inherits the lock " + route.Lock.Value + " from " + route.Lock.From
		}
		p.routeErrorf(route, "%.250s, but its auth allows callers that can't hold a lock; write %s, or lock: none if the route needs no lock", lock, advice)
	}
}
