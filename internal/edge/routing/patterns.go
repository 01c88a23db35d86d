package routing

import (
	"slices"
	"strings"

	"github.com/project-locks/gateway/internal/edge/routekey"
)

// patternTree has the patterns of a policy, by the segments of their paths.
type patternTree struct {
	patterns []*Route                // those whose paths end here
	children map[string]*patternTree // keyed by the next name, in lower case
	wildcard *patternTree
	longest  int // length of the longest key of children
}

func (t *patternTree) add(r *Route) {
	for _, segment := range r.key.Segments {
		t = t.below(segment)
	}
	t.patterns = append(t.patterns, r)
}

// below returns the node for a further segment, and creates it if necessary.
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

// pathMatch is a way in which an upstream might read a path as that of a node's patterns, or as one below it.
type pathMatch struct {
	node       *patternTree
	endsHere   bool // false if the path goes on
	dropSuffix bool // true if the upstream has to take the end of the last name for a format, as in render.json
}

// route returns the node's pattern that a request with this method would belong to, or nil.
func (m pathMatch) route(method string) (best *Route) {
	for _, r := range m.node.patterns {
		matches := r.key.Takes(method) && (m.endsHere || !r.key.IsExact)
		if matches && (best == nil || r.key.Beats(&best.key)) {
			best = r
		}
	}
	return best
}

// maxVisits bounds the work for one path. Ordinary paths need a few visits for each segment.
const maxVisits = 2048

// appendMatches appends all matches that the steps can lead to. Like Tree.follows, it tracks the nodes that can have
// been reached, so it needn't list the readings, whose number doubles with each optional step. ok is false if even that
// is too much work.
func (t *patternTree) appendMatches(all []pathMatch, steps []step) (_ []pathMatch, ok bool) {
	all = t.appendOwnMatches(all, markEnds(steps), len(steps) > 0)

	visits := 0
	reached := append(make([]*patternTree, 0, 32), t)
	for i, s := range steps {
		before := len(reached)
		if visits += before; visits > maxVisits {
			return all, false
		}

		kept := before // reached[kept:] remains after this step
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

// child returns the node for a name in any letter case, or nil.
func (t *patternTree) child(name string) *patternTree {
	if !t.mayHave(name) {
		return nil
	}
	return lookUp(t.children, name)
}

// mayHave reports whether a name is short enough to be that of a child. A letter that folds to ASCII has up to three bytes.
func (t *patternTree) mayHave(name string) bool { return len(name) <= 3*t.longest }

// appendOwnMatches appends the matches at t of a path that may end there, or go on, or both.
func (t *patternTree) appendOwnMatches(all []pathMatch, mayEnd, mayGoOn bool) []pathMatch {
	if mayEnd {
		all = appendNew(all, pathMatch{node: t, endsHere: true})
	}
	if mayGoOn {
		all = appendNew(all, pathMatch{node: t})
	}
	return all
}

// appendMatchesWithoutSuffix appends the matches of a path that ends before one of the dots in its last name, which follows t.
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
