package routing

import "strings"

// step is a name that an upstream might find in a path, or "..". The name is empty for a segment like "." or "%20",
// which only a wildcard can match.
type step struct {
	name     string
	optional bool // true if some upstreams might not see the name, or might drop it
	mayEnd   bool // true if some upstreams might see no further name
}

// pathEnds has the characters at which an upstream may end a name, or the whole path.
const pathEnds = ";?#"

// markEnds sets mayEnd for each step after which an upstream might skip all others. It reports whether the path might
// have no name at all.
func markEnds(steps []step) (mayBeEmpty bool) {
	mayEnd := true
	for i := len(steps) - 1; i >= 0; i-- {
		steps[i].mayEnd = steps[i].mayEnd || mayEnd
		mayEnd = steps[i].mayEnd && steps[i].optional
	}
	return mayEnd
}

// EscapesBase reports whether an upstream might resolve the path to something outside the base path
// that it is appended to.
func EscapesBase(path string) bool {
	if isPlain(path) {
		return false
	}

	var buffer [16]step
	steps, ok := appendSegments(buffer[:0], path)
	depth := 0 // the smallest depth below the base that any upstream can be at
	for _, s := range steps {
		switch {
		case s.name == ".." && depth == 0:
			return true
		case s.name == "..":
			depth--
		case !s.optional:
			depth++
		}
	}
	return !ok
}

// appendSteps is like appendSegments, but also makes the names optional that other parts of the path can remove.
// A ".." can remove the names before it. And if the path begins with two slashes, the first name may be read as a host.
func appendSteps(steps []step, path string) (_ []step, ok bool) {
	first := len(steps)
	steps, ok = appendSegments(steps, path)

	// Go backwards, and make the last ".." and every step before it optional.
	climbs := false
	for i := len(steps) - 1; i >= first; i-- {
		climbs = climbs || steps[i].name == ".."
		steps[i].optional = steps[i].optional || climbs
	}

	// If the path may begin with two slashes, an upstream may take its first name for a host, and drop it. Optional
	// names may vanish, so that can be any name up to and including the first one that isn't optional.
	mayBeHost := climbs || mayBeginWithTwoSlashes(path)
	for i := first; mayBeHost && i < len(steps); i++ {
		mayBeHost = steps[i].optional
		steps[i].optional = true
	}
	return steps, ok
}

// mayBeginWithTwoSlashes reports whether the path's first segment may turn out to be empty.
func mayBeginWithTwoSlashes(path string) bool {
	for segment := range strings.SplitSeq(strings.TrimPrefix(path, "/"), "/") {
		if isPlain(segment) {
			return segment == ""
		}
		if segment != "." {
			decoded, _ := decodeFully(segment) // empty if it can't be decoded
			return !beginsWithName(decoded)
		}
	}
	return false
}

// appendSegments appends every name that any upstream might find in the path. An upstream may decode some
// characters and not others, so only the first name after a literal slash is certain. ok is false if the path
// can't be decoded.
func appendSegments(steps []step, path string) (_ []step, ok bool) {
	for rest := strings.TrimPrefix(path, "/"); rest != ""; {
		var segment string
		if segment, rest, _ = strings.Cut(rest, "/"); isPlain(segment) {
			steps = append(steps, step{name: segment, optional: segment == ""})
			continue
		}

		if segment, ok = decodeFully(segment); !ok {
			return steps, false
		}

		isFirst := true
		for part := range strings.SplitSeq(segment, "/") {
			name, _ := nextName(part)
			steps = append(steps, step{name: name, optional: !isFirst || name == "", mayEnd: strings.ContainsAny(part, pathEnds)})
			isFirst = false
		}
	}
	return steps, true
}

// isPlain reports whether a path, or a part of one, has only characters that all upstreams read alike. Most paths are plain.
func isPlain(path string) bool {
	for _, c := range []byte(path) {
		isLetter := 'a' <= c|0x20 && c|0x20 <= 'z' // c|0x20 is the lower case of an ASCII letter
		isDigit := '0' <= c && c <= '9'
		if !isLetter && !isDigit && c != '/' && c != '-' && c != '_' {
			return false
		}
	}
	return true
}

// beginsWithName reports whether a decoded segment has a name before its first slash.
func beginsWithName(decoded string) bool {
	first, _, _ := strings.Cut(decoded, "/")
	name, _ := nextName(first)
	return name != ""
}
