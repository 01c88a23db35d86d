package routing

import (
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/policy/routekey"
)

// patternTree indexes a policy's patterns, or its plain routes, by path segment.
type patternTree struct {
	patterns []*Route                // patterns whose paths end at this node
	children map[string]*patternTree // keyed by the next segment, in lower case
	wildcard *patternTree
	longest  int // length of the longest key in children
}

func (t *patternTree) add(r *Route) {
	for _, segment := range r.key.Segments {
		t = t.below(segment)
	}
	t.patterns = append(t.patterns, r)
}

// below returns the child node for segment, creating it if necessary.
func (t *patternTree) below(segment string) *patternTree {
	if segment == routekey.Wildcard {
		if t.wildcard == nil {
			t.wildcard = &patternTree{}
		}
		return t.wildcard
	}

	name := strings.ToLower(segment)
	if t.children == nil {
		t.children = map[string]*patternTree{}
	}
	if t.children[name] == nil {
		t.children[name] = &patternTree{}
		t.longest = max(t.longest, len(name))
	}
	return t.children[name]
}

// pathMatch records that a path ends at or passes through a node, in at least one of its interpretations.
type pathMatch struct {
	node       *patternTree
	endsHere   bool // false if the path continues below node
	dropSuffix bool // true if the match depends on dropping a format suffix, as in render.json
}

// route returns the node's best matching pattern for method, or nil.
func (m pathMatch) route(method string) (best *Route) {
	for _, r := range m.node.patterns {
		matches := r.key.MatchesMethod(method) && (m.endsHere || !r.key.IsExact)
		if matches && (best == nil || r.key.Beats(&best.key)) {
			best = r
		}
	}
	return best
}

// maxVisits limits the node visits per path. Typical paths need only a few per segment.
const maxVisits = 2048

// appendMatches appends the matches for every interpretation of the path given by steps. Enumerating the
// interpretations would be too slow, because each optional step doubles their number. Instead, like Tree.mightReach, it
// tracks the set of reachable nodes. ok is false if the search exceeds maxVisits.
func (t *patternTree) appendMatches(all []pathMatch, steps []step) (_ []pathMatch, ok bool) {
	all = t.appendOwnMatches(all, markEnds(steps), len(steps) > 0)

	visits := 0
	reached := append(make([]*patternTree, 0, 32), t)
	for i, s := range steps {
		before := len(reached)
		if visits += before; visits > maxVisits {
			return all, false
		}

		kept := before // only reached[kept:] survives this step
		if s.optional {
			kept = 0
		}

		for _, node := range reached[:before] {
			for _, next := range [...]*patternTree{node.child(s.name), node.wildcard} {
				if next == nil {
					continue
				}
				all = next.appendOwnMatches(all, s.mayEnd, i < len(steps)-1)
				if !slices.Contains(reached[kept:], next) {
					reached = append(reached, next)
				}
			}
			if s.mayEnd {
				all = node.appendMatchesWithoutSuffix(all, s.name)
			}
		}
		reached = slices.Delete(reached, 0, kept)
	}
	return all, true
}

// child returns the child that matches name case-insensitively, or nil.
func (t *patternTree) child(name string) *patternTree {
	if !t.mayHave(name) {
		return nil
	}
	return lookUp(t.children, name)
}

// mayHave reports whether name is short enough to match a child.
func (t *patternTree) mayHave(name string) bool { return len(name) <= t.longest }

// appendOwnMatches appends t's matches for a path that may end at t, continue below it, or both.
func (t *patternTree) appendOwnMatches(all []pathMatch, mayEnd, mayGoOn bool) []pathMatch {
	if mayEnd {
		all = appendNew(all, pathMatch{node: t, endsHere: true})
	}
	if mayGoOn {
		all = appendNew(all, pathMatch{node: t})
	}
	return all
}

// appendMatchesWithoutSuffix appends the matches found by dropping a suffix such as .json from name, the path's last
// segment. It tries cutting the name at each dot. The receiver is the node for the preceding segment.
func (t *patternTree) appendMatchesWithoutSuffix(all []pathMatch, name string) []pathMatch {
	for i := 0; i < len(name) && t.mayHave(name[:i]); i++ {
		if name[i] != '.' {
			continue
		}

		end := t
		if i > 0 {
			end = t.child(name[:i])
		}
		all = appendNew(all, pathMatch{node: end, endsHere: true, dropSuffix: true})
	}
	return all
}

func appendNew(all []pathMatch, m pathMatch) []pathMatch {
	if m.node == nil || len(m.node.patterns) == 0 || slices.Contains(all, m) {
		return all
	}
	return append(all, m)
}
