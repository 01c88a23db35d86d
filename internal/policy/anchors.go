package policy

import (
	"slices"

	"go.yaml.in/yaml/v4"
)

// checkAnchors reports anchors and merge keys (<<) that are valid YAML but silently drop fields. An example is writing
// "<<: &strict" instead of "<<: *strict". It walks the whole document, including the x- keys that the rest of the
// parser skips.
//
// The defined map holds the line number of each anchor that precedes n.
func (p *parser) checkAnchors(n *yaml.Node, defined map[string]int) {
	if n.Anchor != "" {
		p.checkAnchor(n, defined[n.Anchor])
		defined[n.Anchor] = n.Line
	}

	for i, child := range n.Content {
		isMerge := n.Kind == yaml.MappingNode && i%2 == 1 && isScalar(n.Content[i-1], "!!merge")
		if isMerge {
			p.checkMergeKey(n.Content[i-1], child)
		}
		p.checkAnchors(child, defined)
	}
}

func (p *parser) checkAnchor(n *yaml.Node, earlierLine int) {
	switch {
	case isEmpty(n) && earlierLine > 0: // not just a warning: this typo could drop a route's auth and leave it unprotected
		p.errorf(n.Line, "&%.40s redefines the anchor on line %d as empty, so nothing is included here; "+
			"write *%.40[1]s to use that anchor", n.Anchor, earlierLine)
	case isEmpty(n):
		p.warnf(n.Line, "&%.40s defines an anchor without a value, so nothing is included here; "+
			"write *%.40[1]s to use an anchor, or indent its fields below it", n.Anchor)
	case earlierLine > 0:
		p.warnf(n.Line, "&%.40s redefines the anchor on line %d instead of including it; "+
			"write <<: *%.40[1]s to include it, or choose another name", n.Anchor, earlierLine)
	}
}

func (p *parser) checkMergeKey(key, value *yaml.Node) {
	items := []*yaml.Node{value}
	if value.Kind == yaml.SequenceNode {
		items = value.Content
	}

	for _, item := range items {
		if isEmpty(item) && item.Anchor == "" { // checkAnchor has better advice for an item with an anchor
			p.warnf(key.Line, "<< has no value, so nothing is included here; specify an anchor, as in <<: *strict")
		}
	}
}

// withAnchorAdvice extends the error for an unknown top-level field if its value defines anchors.
func (p *parser) withAnchorAdvice(problem string, value *yaml.Node) string {
	if len(p.path) == 1 && definesAnchor(value) {
		return problem + " (if it only defines anchors, start its name with x-)"
	}
	return problem
}

func definesAnchor(n *yaml.Node) bool {
	return n.Anchor != "" || slices.ContainsFunc(n.Content, definesAnchor)
}
