package policy

import (
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

const singleMergeAdvice = "replace the << keys with one list that starts with the anchor that should win, as in <<: [*strict, *base]"

// maxCompareDepth is deeper than any field of a policy. It ends the comparison of values that contain themselves.
const maxCompareDepth = 32

// checkRepeatedMerges warns about each mapping in n's tree whose << keys give a field different values. The first key
// wins here but the last wins in most YAML tools, so a route may be more open than its author intended.
//
// Aliases are expanded by a separate parser, probe, so that this check can't push a valid policy over the limits.
func (p *parser) checkRepeatedMerges(n *yaml.Node, probe *parser) {
	var merges []mergeKey
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		if isScalar(n.Content[i], "!!merge") {
			merges = append(merges, mergeKey{n.Content[i], n.Content[i+1]})
		}
	}
	if len(merges) > 1 {
		p.compareMerges(n, merges, probe)
	}

	for _, child := range n.Content {
		p.checkRepeatedMerges(child, probe)
	}
}

// mergeKey is a << key and its value.
type mergeKey struct{ key, value *yaml.Node }

// compareMerges warns about each field that n gets from one of its merges although a later one has another value.
func (p *parser) compareMerges(n *yaml.Node, merges []mergeKey, probe *parser) {
	isOwn := map[string]bool{} // a field next to << wins in every tool
	for i := 0; i < len(n.Content); i += 2 {
		isOwn[strings.ToLower(n.Content[i].Value)] = true
	}

	type source struct {
		line  int // line number of the << key
		value *yaml.Node
	}
	winners := map[string]source{}
	for _, merge := range merges {
		alone := &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{merge.key, merge.value}}
		probe.mapping(alone, func(key, value *yaml.Node) {
			name := strings.ToLower(key.Value)
			switch winner, isSet := winners[name]; {
			case isOwn[name]:
			case !isSet:
				winners[name] = source{merge.key.Line, value}
			case !probe.isSameValue(winner.value, value, 0) && !probe.isExhausted():
				p.warnings.add(locationOf(p.file, merge.key.Line, key.Value), "the value from this << is ignored because the << on line %d "+
					"comes first, although most YAML tools use the last; %s", winner.line, singleMergeAdvice)
			}
		})
	}

	if probe.isExhausted() {
		p.warnf(merges[1].key.Line, "the file's aliases are too complex to check whether this << conflicts with the one on line %d; %s",
			merges[0].key.Line, singleMergeAdvice)
	}
}

// isSameValue reports whether a and b are equal once aliases and merges are expanded. The order of keys doesn't matter.
func (p *parser) isSameValue(a, b *yaml.Node, depth int) bool {
	a, b = resolve(a), resolve(b)
	isSame := func(a, b *yaml.Node) bool { return p.isSameValue(a, b, depth+1) }

	switch {
	case !p.spend(a) || a.Kind != b.Kind || depth > maxCompareDepth:
		return false
	case a == b, isEmpty(a) && isEmpty(b):
		return true
	case a.Kind == yaml.MappingNode:
		return maps.EqualFunc(p.valuesByKey(a), p.valuesByKey(b), isSame)
	case a.Kind == yaml.SequenceNode:
		return slices.EqualFunc(a.Content, b.Content, isSame)
	}
	return a.Value == b.Value && a.ShortTag() == b.ShortTag()
}

// valuesByKey returns the contents of a mapping, including what it merges.
func (p *parser) valuesByKey(n *yaml.Node) map[string]*yaml.Node {
	values := map[string]*yaml.Node{}
	p.mapping(n, func(key, value *yaml.Node) { values[key.Value] = value })
	return values
}
