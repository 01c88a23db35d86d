package routing

import (
	"cmp"
	"slices"
	"strings"
)

// Tree maps path prefixes to values. The zero Tree is empty. Concurrent reads are safe.
type Tree[T any] struct {
	prefix   string              // the prefix as it was added, without a trailing slash
	value    *T                  // nil if only longer prefixes were added
	children map[string]*Tree[T] // keyed by the next segment, in lower case
	longest  int                 // length of the longest key in children
}

// Add sets the value of a prefix. The prefix must be unambiguous, so that all upstreams interpret it the same way apart
// from letter case.
func (t *Tree[T]) Add(prefix string, value *T) {
	t = t.Below(prefix)
	t.prefix = strings.TrimSuffix(prefix, "/")
	t.value = value
}

// Below returns the subtree rooted at prefix, creating it if necessary.
func (t *Tree[T]) Below(prefix string) *Tree[T] {
	for name, rest := nextName(strings.ToLower(prefix)); name != ""; name, rest = nextName(rest) {
		if t.children == nil {
			t.children = map[string]*Tree[T]{}
		}
		if t.children[name] == nil {
			t.children[name] = &Tree[T]{}
			t.longest = max(t.longest, len(name))
		}
		t = t.children[name]
	}
	return t
}

// above returns the value of prefix's nearest ancestor that has one, or nil.
func (t *Tree[T]) above(prefix string) (value *T) {
	for name, rest := nextName(strings.ToLower(prefix)); name != "" && t != nil; name, rest = nextName(rest) {
		value = cmp.Or(t.value, value)
		t = t.children[name]
	}
	return value
}

// child returns the child that matches name case-insensitively, or nil.
func (t *Tree[T]) child(name string) *Tree[T] {
	if len(name) > t.longest {
		return nil
	}
	return lookUp(t.children, name)
}

// covering returns the node of the longest prefix that matches whole segments of the path literally, including case.
// It returns t if there is none.
func (t *Tree[T]) covering(path string) *Tree[T] {
	found, node := t, t
	for segment := range strings.SplitSeq(strings.TrimPrefix(path, "/"), "/") {
		if node = node.child(segment); node == nil {
			break
		}
		if node.value != nil && strings.HasPrefix(path, node.prefix) {
			found = node
		}
	}
	return found
}

// find returns the value of the prefix that covers the path, or nil, and the rest of the path. ambiguous is true if the
// rest might escape that prefix or reach a longer one.
func (t *Tree[T]) find(path string, parsed parsedPath) (value *T, rest parsedPath, ambiguous bool) {
	found := t.covering(path)
	rest = parsed.after(found.prefix)
	mightLeavePrefix := found != t && rest.escapesBase()
	return found.value, rest, mightLeavePrefix || found.mightReachAny(rest)
}

// mightReachAny reports whether an upstream might read the path as starting with one of the tree's prefixes, other than "/".
func (t *Tree[T]) mightReachAny(path parsedPath) bool {
	return t.mightReach(path, func(*T) bool { return true })
}

var locks = treeWith("/locks")

// registry catches malformed registry paths such as //registry, which must not be forwarded. Forwarding one would leak
// a registry manager's API key to the upstream. The client could also mistake a 200 from the upstream for a successful
// revocation.
var registry = treeWith("/registry")

func treeWith(prefix string) *Tree[bool] {
	t := &Tree[bool]{}
	t.Add(prefix, new(true))
	return t
}

// mightReach is like mightReachAny but considers only prefixes whose values satisfy accept. Each optional step may be
// taken or skipped, so it tracks the set of reachable nodes.
//
// The first node visited at each step doesn't count toward maxVisits. If the other visits exceed that limit, mightReach
// gives up and returns true, so callers must treat true as a reason to refuse the request.
func (t *Tree[T]) mightReach(path parsedPath, accept func(*T) bool) bool {
	if t.children == nil {
		return false
	}

	extraVisits := 0
	reached := append(make([]*Tree[T], 0, 8), t)
	for i, s := range path.steps {
		if extraVisits += len(reached) - 1; extraVisits > maxVisits {
			return true
		}

		before := len(reached)
		kept := before // only reached[kept:] survives this step
		if s.optional || i < path.removable {
			kept = 0
		}

		for _, node := range reached[:before] {
			switch child := node.child(s.name); {
			case child == nil, slices.Contains(reached[kept:], child):
			case child.value != nil && accept(child.value):
				return true
			default:
				reached = append(reached, child)
			}
		}

		if reached = reached[kept:]; len(reached) == 0 {
			break
		}
	}
	return false
}

// lookUp returns the child that matches name, ignoring the case of ASCII letters. It doesn't allocate for names of
// typical length.
func lookUp[T any](children map[string]*T, name string) *T {
	if children == nil || !slices.ContainsFunc([]byte(name), isUpper) {
		return children[name]
	}

	lower := append(make([]byte, 0, 128), name...)
	for i, c := range lower {
		if isUpper(c) {
			lower[i] += 'a' - 'A'
		}
	}
	return children[string(lower)]
}

func isUpper(c byte) bool { return 'A' <= c && c <= 'Z' }
