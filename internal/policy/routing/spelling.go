package routing

import (
	"slices"
	"strings"
)

// Spelling describes how servers might read a path. It's used for prefixes that aren't in a Table, such as those of an
// app's guards.
type Spelling struct {
	// Canonical is the path as the most lenient server reads it: fully decoded, and without parameters or trailing dots.
	Canonical string

	parsed      *parsedPath // nil if all servers agree on the number of segments
	isUndecoded bool        // true if the path can't be decoded
}

// SpellingOf returns the readings of a path.
func SpellingOf(path string) Spelling {
	if isPlainPath(path) {
		return Spelling{Canonical: path}
	}

	parsed, ok := parsePath(path, nil)
	var canonical strings.Builder
	for _, s := range parsed.steps {
		canonical.WriteString("/" + s.name)
	}
	if strings.HasSuffix(path, "/") {
		canonical.WriteString("/")
	}

	spelling := Spelling{Canonical: canonical.String(), isUndecoded: !ok}
	if parsed.countOptional() > 0 || slices.ContainsFunc(parsed.steps, func(s step) bool { return s.maySplit }) {
		spelling.parsed = &parsed
	}
	return spelling
}

func isPlainPath(path string) bool {
	for segment := range strings.SplitSeq(path, "/") {
		if !isPlain(segment) {
			return false
		}
	}
	return !strings.Contains(path, "//")
}

// Prefix is a path prefix: literal segments, which may be followed by a pattern.
type Prefix struct {
	tree  *Tree[bool]
	later []string // how the pattern's segments begin, each with its slash and case-folded
}

// NewPrefix returns a Prefix of whole segments, which must be in canonical form. If a pattern follows them, later holds
// the literal text with which its segments begin.
func NewPrefix(canonical string, later []string) Prefix {
	p := Prefix{tree: treeWith(canonical)}
	for _, start := range later {
		p.later = append(p.later, foldCase(SpellingOf("/"+start).Canonical))
	}
	return p
}

func foldCase(s string) string { return strings.ToUpper(strings.ToLower(s)) }

// MightShiftInto reports whether a server might drop, split or resolve some of the path's segments and end up below p.
func (s Spelling) MightShiftInto(p Prefix) bool {
	if s.parsed == nil || s.isUndecoded {
		return s.isUndecoded
	}

	// Canonical has every segment that a server might see, so no reading matches a pattern whose text isn't in it.
	folded := foldCase(s.Canonical)
	for _, start := range p.later {
		if !strings.Contains(folded, start) {
			return false
		}
	}

	isRoot := p.tree.value != nil
	return isRoot || p.tree.mightReachAny(*s.parsed)
}
