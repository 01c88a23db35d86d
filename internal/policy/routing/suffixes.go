package routing

import (
	"cmp"
	"slices"
	"strings"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy/routekey"
)

// Rails treats /users.json as /users in another format, while other servers treat it as an unrelated path. A stem is a
// path without such a suffix, and the bare route is the stem's route. This file finds it, and guarded.go applies it.

// hasSuffix reports whether the step has a dot at which an upstream might cut it.
func (s step) hasSuffix() bool { return strings.IndexByte(s.name, '.') >= 0 && s.name != ".." }

// mayHideStem reports whether a suffix in the path might hide a plain route.
func (t *Table) mayHideStem(path parsedPath) bool {
	return t.stems.children != nil && slices.ContainsFunc(path.steps, step.hasSuffix)
}

// splitStems appends the matches that depend on dropping a suffix to buffer, first the plain routes' and then those among
// the given matches of patterns. It also returns the remaining matches. ok is false if the path has too many readings.
func (t *Table) splitStems(buffer, matches []pathMatch, steps []step) (stems, others []pathMatch, ok bool) {
	dropsSuffix := func(m pathMatch) bool { return m.dropSuffix }

	stems, ok = t.stems.appendMatches(buffer, steps)
	stems = append(stems, matches...)
	stems = slices.DeleteFunc(stems, func(m pathMatch) bool { return !m.dropSuffix })
	return stems, slices.DeleteFunc(matches, dropsSuffix), ok
}

// chooseBare returns the bare route for a request that belongs to r, or nil if it isn't stricter than r. It returns an
// error if the request might reach a route that is stricter than both, under another method or reading.
func (t *Table) chooseBare(c *candidates, r *Route, method string, q *Request) (*Route, error) {
	var usual, bare *Route
	for _, other := range c.stemRoutes(q.routedAs(method)) {
		if usual == nil || other.key.Beats(&usual.key) {
			usual = other
		}
	}

	// A lock that takes its name from the path can't be applied, because the name depends on the reading.
	isStricter := usual != nil && (q.evades(r, usual) || r.allowsLargerBody(usual) || q.skipsIPLimit(r, usual))
	if isStricter && !strings.Contains(usual.Lock.Value, "{") {
		bare = usual
	}

	findStricter := func(method string) *Route {
		for _, other := range c.stemRoutes(method) {
			if q.evades(r, other) && (bare == nil || q.evades(bare, other)) {
				return other
			}
		}
		return nil
	}
	return bare, t.checkMethods(q, cmp.Or(usual, r), method, findStricter)
}

// stemRoutes returns the routes that an upstream might choose for method after dropping a suffix. It returns none if a
// route includes the suffix, because the path is then a resource of its own.
func (c *candidates) stemRoutes(method string) (routes []*Route) {
	if c.hasCertainMatch(method, c.spellsLastName) {
		return nil
	}

	for _, m := range c.stems {
		r := m.route(method)
		if r == nil {
			continue
		}

		replacesIt := func(m pathMatch) bool {
			other := m.route(method)
			return other != nil && other.key.Beats(&r.key) && slices.Equal(other.key.Segments, r.key.Segments)
		}
		if !slices.ContainsFunc(c.stems, replacesIt) && !c.isOverruled(r, method) {
			routes = append(routes, r)
		}
	}
	return routes
}

// spellsLastName reports whether k matches the path's last segment literally, rather than with a wildcard. The key must
// already match the path.
func (c *candidates) spellsLastName(k *routekey.Key) bool { return spellsLastName(k, c.path) }

func spellsLastName(k *routekey.Key, path string) bool {
	length := strings.Count(strings.TrimSuffix(path, "/"), "/")
	return length > 0 && len(k.Segments) == length && k.Segments[length-1] != routekey.Wildcard
}

// allowsLargerBody reports whether r admits a body that the other route's max_body refuses.
func (r *Route) allowsLargerBody(other *Route) bool {
	own, limit := r.MaxBody.Value, other.MaxBody.Value
	return limit > 0 && (own == 0 || own > limit)
}

// skipsIPLimit reports whether r might admit the request without adding it to a per-IP counter that the other route adds
// it to. Even a lower limit with a counter of its own would give a client both allowances.
func (q *Request) skipsIPLimit(r, other *Route) bool {
	if other.IPRequestsPerMinute.Value == 0 {
		return false
	}

	exemptsCredentials := other.limitsEveryIP() && r.Auth != configs.ProxyAuthOff
	mayLackCredential := r.AdmitsUnauthenticated() || q.PreflightFor != ""
	return exemptsCredentials || (mayLackCredential && r.IPRequestsPerMinute.From != other.IPRequestsPerMinute.From)
}

// limitsEveryIP reports whether the route has a per-IP limit that no credential is exempt from.
func (r *Route) limitsEveryIP() bool {
	return r.Auth == configs.ProxyAuthOff && r.IPRequestsPerMinute.Value > 0
}

// mightReachStricterStem is like [Route.mightReachStricter] for the path's stems. It considers only areas that clients
// reach under another path, because chooseBare has handled the others. bare is its result, which may be nil.
func (r *Route) mightReachStricterStem(path string, rest parsedPath, bare *Route) bool {
	if !slices.ContainsFunc(rest.steps, step.hasSuffix) || spellsLastName(&r.key, path) {
		return false
	}

	isStricter := func(a area) bool {
		isElsewhere := a.via.Stripped != r.Stripped || a.via.Target.Path != r.Target.Path
		isGuarded := bare != nil && (a.route == bare.Base || !bare.access.isWeakerThan(a.route.access))
		return isElsewhere && !isGuarded && r.access.isWeakerThan(a.route.access)
	}
	hasStricter := func(all *areas) bool { return slices.ContainsFunc(*all, isStricter) }

	var buffer [16]step
	stems := rest.withStems(buffer[:0])
	return r.isTooCostly(stems) || slices.ContainsFunc(r.nodes, func(n hostNode) bool { return n.here.mightReach(stems, hasStricter) })
}

// withStems returns the path with an optional step for each stem of each segment that may be the last. It uses buffer
// for storage.
func (p parsedPath) withStems(buffer []step) parsedPath {
	markEnds(p.steps)
	for i, s := range p.steps {
		for end := 1; s.mayEnd && end < len(s.name); end++ {
			if s.name[end] == '.' && s.name[end-1] != '.' {
				buffer = append(buffer, step{name: s.name[:end], optional: true})
			}
		}

		s.optional = s.optional || i < p.removable
		buffer = append(buffer, s)
	}
	return parsedPath{steps: buffer}
}
