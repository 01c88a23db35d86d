package endpoint

// Step 3 (see the package comment) also merges a small set of names if similar subpaths follow them.
const (
	alikeNames  = 3 // minimum number of similar names; also, a word is shared if it follows this many names
	sharedWords = 2 // minimum number of shared words after each similar name
)

// namesAreAlike reports whether at least half of a node's names are followed by shared words. For example, "acme" and
// "globex" may both be followed by "issues" and "members". The sets of words don't have to be identical, because a
// low-traffic customer calls few endpoints.
func (n *node[R]) namesAreAlike() bool {
	if n.names < alikeNames {
		return false
	}

	namesBefore := map[segment]int{} // number of names that each word follows
	for s, child := range n.children {
		for next := range child.children {
			if s.isName() && next.isWord() {
				namesBefore[next]++
			}
		}
	}

	alike := 0
	for s, child := range n.children {
		shared := 0
		for next := range child.children {
			if namesBefore[next] >= alikeNames {
				shared++
			}
		}

		if s.isName() && shared >= sharedWords {
			alike++
		}
	}
	return alike >= alikeNames && 2*alike >= n.names
}

// isWord reports whether the segment is a literal rather than a wildcard. Nearly every collection is followed by an ID,
// so wildcards are no evidence of similarity.
func (s segment) isWord() bool { return s.stem != anyID && s.stem != anyName }
