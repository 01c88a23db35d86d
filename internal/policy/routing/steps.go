package routing

import (
	"slices"
	"strings"
)

// step is a segment that an upstream might see in a path, including "..". Its name is empty for segments such as "." or
// "%20", which only a wildcard can match.
type step struct {
	name     string
	optional bool // true if some upstreams might miss or drop this segment
	mayEnd   bool // true if some upstreams might treat this segment as the last
	maySplit bool // true if some upstreams might split or truncate the segment that the client sent
	isDot    bool // true if the client sent exactly "."
}

// parsedPath holds a path's steps. Decoding is expensive, so all checks of a request share one parsedPath.
type parsedPath struct {
	steps     []step
	removable int // number of leading steps that another part of the path might remove
}

// parsePath decodes a path, using buffer for storage. ok is false if the path can't be decoded.
func parsePath(path string, buffer []step) (_ parsedPath, ok bool) {
	steps, ok := appendSegments(buffer, path)
	if !ok {
		return parsedPath{}, false
	}
	return parsedPath{steps, countRemovable(steps)}, true
}

// after returns the part of p after a route's prefix, which p must begin with. The result is a standalone path, since
// that's how the upstream sees it if the prefix is stripped.
func (p parsedPath) after(prefix string) parsedPath {
	if prefix == "" {
		return p
	}
	steps := p.steps[strings.Count(prefix, "/"):] // each segment of a prefix is one step
	return parsedPath{steps, countRemovable(steps)}
}

// countOptional returns the number of steps that are optional or removable.
func (p parsedPath) countOptional() int {
	count := p.removable
	for _, s := range p.steps[p.removable:] {
		if s.optional {
			count++
		}
	}
	return count
}

// appendSteps appends p's steps and marks the removable ones optional.
func (p parsedPath) appendSteps(steps []step) []step {
	first := len(steps)
	steps = append(steps, p.steps...)
	for i := range p.removable {
		steps[first+i].optional = true
	}
	return steps
}

// pathEnds lists the characters at which an upstream may truncate a segment or the whole path.
const pathEnds = ";?#"

// markEnds sets mayEnd on each step that an upstream might treat as the last. It reports whether the whole path might
// be treated as empty.
func markEnds(steps []step) (mayBeEmpty bool) {
	mayEnd := true
	for i := len(steps) - 1; i >= 0; i-- {
		steps[i].mayEnd = steps[i].mayEnd || mayEnd
		mayEnd = steps[i].mayEnd && steps[i].optional
	}
	return mayEnd
}

// escapesBase reports whether an upstream might resolve the path to something outside the base path
// that it is appended to.
func (p parsedPath) escapesBase() bool {
	depth := 0 // minimum depth below the base path, however the upstream interprets the path
	for _, s := range p.steps {
		switch {
		case s.name == ".." && depth == 0:
			return true
		case s.name == "..":
			depth--
		case !s.optional:
			depth++
		}
	}
	return false
}

// countRemovable returns the number of leading steps that another part of the path can remove. A ".." can remove
// earlier segments, and a leading "//" can turn the first segment into a hostname.
func countRemovable(steps []step) int {
	// Count the last ".." and every step before it.
	count := len(steps)
	for count > 0 && steps[count-1].name != ".." {
		count--
	}

	// After a leading "//", an upstream may treat the first segment as a hostname and drop it. If that segment is
	// optional, the next one could be first instead. So count every step up to and including the first required one.
	mayBeHost := count > 0 || mayBeginWithTwoSlashes(steps)
	for ; mayBeHost && count < len(steps); count++ {
		mayBeHost = steps[count].optional
	}
	return count
}

// mayBeginWithTwoSlashes reports whether the path's first segment may turn out to be empty.
func mayBeginWithTwoSlashes(steps []step) bool {
	for _, s := range steps {
		if !s.isDot {
			return s.name == ""
		}
	}
	return false
}

// appendSegments appends every segment that any upstream might see in path. Decoding can reveal extra segments, as in
// a%2Fb. These are marked optional, because not every upstream decodes the same characters. ok is false if the path
// can't be decoded.
func appendSegments(steps []step, path string) (_ []step, ok bool) {
	steps = slices.Grow(steps, strings.Count(path, "/"))
	for rest := strings.TrimPrefix(path, "/"); rest != ""; {
		var segment string
		if segment, rest, _ = strings.Cut(rest, "/"); isPlain(segment) {
			steps = append(steps, step{name: segment, optional: segment == ""})
			continue
		}

		decoded, ok := decodeFully(segment)
		if !ok {
			return steps, false
		}

		first := len(steps)
		steps = slices.Grow(steps, strings.Count(decoded, "/")+1)
		for part := range strings.SplitSeq(foldTurkishI(decoded), "/") {
			name, _ := nextName(part)
			steps = append(steps, step{name: name, optional: len(steps) > first || name == "", mayEnd: strings.ContainsAny(part, pathEnds)})
		}
		steps[first].maySplit = steps[first].mayEnd || len(steps) > first+1
		steps[first].isDot = segment == "."
	}
	return steps, true
}

// isPlain reports whether a segment contains only characters that all upstreams interpret the same way. Most segments
// are plain.
func isPlain(segment string) bool {
	for _, c := range []byte(segment) {
		isLetter := 'a' <= c|0x20 && c|0x20 <= 'z' // c|0x20 lowercases an ASCII letter
		isDigit := '0' <= c && c <= '9'
		if !isLetter && !isDigit && c != '-' && c != '_' {
			return false
		}
	}
	return true
}
