package routing

import (
	"slices"

	"github.com/project-locks/gateway/internal/policy/routekey"
)

// candidates holds the routes that a path might match, for any method and any reading of the path. A reading is one way
// in which an upstream might interpret the path.
//
// Most candidates don't matter. For example, a request that matches "GET /catalog/*" also matches "/", but only the
// more specific route applies. A candidate is overruled if a route nested in it takes precedence and matches under
// every reading.
type candidates struct {
	path    string
	steps   []step
	matches []pathMatch // the first entry is the path's plain route, which is the same under every reading
	stems   []pathMatch // the matches of plain routes and patterns that depend on dropping a suffix, as in users.json
	literal []*Route    // the routes that match the literal path, for any method

	prefix int  // number of segments in the plain route's prefix
	climbs bool // true if a ".." may remove segments after the prefix
}

// candidateBuffers is storage for candidates, so that typical paths need no allocation.
type candidateBuffers struct {
	steps   [16]step
	matches [16]pathMatch
	stems   [8]pathMatch
	literal [8]*Route
}

// candidatesOf returns the candidates for a path, given its plain route and the part after that route's prefix. ok is
// false if the path has too many possible interpretations.
func (t *Table) candidatesOf(base *Route, path string, rest parsedPath, buffers *candidateBuffers) (c candidates, ok bool) {
	steps := buffers.steps[:0]
	for _, name := range base.key.Segments {
		steps = append(steps, step{name: name})
	}

	c = candidates{path: path, steps: rest.appendSteps(steps), prefix: len(steps), literal: buffers.literal[:0]}
	c.climbs = slices.ContainsFunc(rest.steps, func(s step) bool { return s.name == ".." })
	c.matches = append(buffers.matches[:0], pathMatch{node: base.soloNode})
	if t.HasPatterns() {
		if c.matches, ok = t.patterns.appendMatches(c.matches, c.steps); !ok {
			return c, false
		}
	}

	ok = true
	if slices.ContainsFunc(c.steps, step.hasSuffix) {
		c.stems, c.matches, ok = t.splitStems(buffers.stems[:0], c.matches, c.steps)
	}

	// A path can have a match for every pattern, but only a few of them are literal.
	for _, m := range c.matches {
		for _, r := range m.node.patterns {
			if r.key.Matches(path) {
				c.literal = append(c.literal, r)
			}
		}
	}
	return c, ok
}

// route returns the route that the literal path selects for method, which must be in allMethods.
func (c *candidates) route(method string) *Route {
	return c.best(func(r *Route) bool { return r.key.MatchesMethod(method) })
}

// best returns the highest-precedence route that matches the literal path and satisfies accept, or nil.
func (c *candidates) best(accept func(*Route) bool) (best *Route) {
	for _, r := range c.literal {
		if (best == nil || r.key.Beats(&best.key)) && accept(r) {
			best = r
		}
	}
	return best
}

// stricter returns a candidate for method that is stricter than r, or nil. It ignores c.stems.
func (c *candidates) stricter(r *Route, method string, q *Request) *Route {
	for _, m := range c.matches {
		other := m.route(method)
		if other != nil && other.access != r.access && q.evades(r, other) && !c.isOverruled(other, method) {
			return other
		}
	}
	return nil
}

// isOverruled reports whether r is irrelevant because a route nested in it takes precedence, no matter how the upstream
// interprets the path.
func (c *candidates) isOverruled(r *Route, method string) bool {
	return c.hasCertainMatch(method, func(k *routekey.Key) bool { return k.Beats(&r.key) && r.key.Contains(k) })
}

// hasCertainMatch reports whether some route for the method matches the path no matter how the upstream interprets it.
// It considers only routes whose keys satisfy isWanted.
func (c *candidates) hasCertainMatch(method string, isWanted func(*routekey.Key) bool) bool {
	accept := func(r *Route) bool { return r.key.MatchesMethod(method) && isWanted(&r.key) && c.alwaysMatches(&r.key) }
	return c.best(accept) != nil
}

// alwaysMatches reports whether k matches the path no matter how the upstream interprets it. It assumes that k matches
// the literal path.
func (c *candidates) alwaysMatches(k *routekey.Key) bool {
	if c.climbs {
		return !k.IsExact && len(k.Segments) <= c.prefix
	}

	// The key's literal segments are unambiguous, so only segments matched by a wildcard need checking. Until one of
	// those splits, each segment is one step.
	for i, want := range k.Segments {
		s := c.steps[i]
		coversTheRest := !k.IsExact && i == len(k.Segments)-1
		if want == routekey.Wildcard && (s.name == "" || (s.maySplit && !coversTheRest)) {
			return false
		}
	}
	return true
}
