package endpoint

// The third step also merges a few names if the paths go on alike after them.
const (
	alikeNames  = 3 // minimum number of names that are alike, and of those that share a word
	sharedWords = 2 // minimum number of shared words that follow such a name
)

// namesAreAlike reports whether at least half of a node's names are followed by shared words, as acme and globex are
// both followed by issues and members. They needn't all have the same words, because a quiet customer calls few endpoints.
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

// isWord reports whether the segment isn't a wildcard. An id follows nearly every collection, so it shows no likeness.
func (s segment) isWord() bool { return s.stem != anyID && s.stem != anyName }
