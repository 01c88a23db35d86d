package policy

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Limits on alias expansion. A few lines of aliases can expand to billions of values or form a cycle.
const (
	maxExpanded   = 4 * maxValues
	bytesPerValue = 64 // longer strings count as several values
	maxMergeDepth = 16
	maxErrors     = 10_000 // stop after this many errors, since an alias repeats its errors each time it's used
)

// fields maps each field name in a YAML mapping to the function that parses its value.
type fields map[string]func(value *yaml.Node)

func (f fields) names() []string { return slices.Collect(maps.Keys(f)) }

func (p *parser) fields(n *yaml.Node, known fields) {
	p.mapping(n, func(key, value *yaml.Node) { p.field(key, value, known) })
}

func (p *parser) field(key, value *yaml.Node, known fields) {
	parse, ok := known[key.Value]
	if !ok {
		p.errorf(key.Line, "%s", p.withAnchorAdvice(p.unknownField(key, value, known.names()), value))
		return
	}
	p.recordField(key.Value, key.Line)
	parse(value)
}

// recordField records the line on which a field first appears, for [Policy.Line].
func (p *parser) recordField(name string, line int) {
	p.policy.fields[name] = cmp.Or(p.policy.fields[name], line)
}

// mapping calls visit once for each key of the YAML mapping n. An empty node counts as an empty mapping. Keys that
// differ only in case are duplicates, because they would refer to the same UUID or route.
func (p *parser) mapping(n *yaml.Node, visit func(key, value *yaml.Node)) {
	p.merge(n, 0, make(map[string]entry, len(n.Content)/2), visit)
}

// entry records where a key was seen.
type entry struct{ mapping, key *yaml.Node }

// merge visits the unseen keys of n, then those of the mappings merged into n with <<. As a result, a mapping's own
// keys take precedence over merged keys, and earlier merges take precedence over later ones.
func (p *parser) merge(n *yaml.Node, depth int, seen map[string]entry, visit func(key, value *yaml.Node)) {
	switch {
	case isEmpty(n):
		return
	case n.Kind != yaml.MappingNode:
		p.errorf(n.Line, "%s", notAMapping(n))
		return
	case depth > maxMergeDepth:
		p.errorf(n.Line, "<< includes itself, or is nested more than %d deep; write the values out", maxMergeDepth)
		p.expanded = maxExpanded + 1 // ends the walk
		return
	}

	var included []*yaml.Node
	for i := 0; i < len(n.Content) && p.spend(n.Content[i]) && p.spend(n.Content[i+1]); i += 2 {
		key := n.Content[i]
		value := resolve(n.Content[i+1])
		if isScalar(key, "!!merge") {
			p.items(value, func(item *yaml.Node) { included = append(included, item) })
			continue
		}

		p.path = append(p.path, key.Value)
		lower := strings.ToLower(key.Value)
		switch first, isSeen := seen[lower]; {
		case key.Kind != yaml.ScalarNode:
			p.errorf(key.Line, "keys must be text, not %s", describe(key))
		case !isSeen:
			seen[lower] = entry{n, key}
			p.inBraces = n.Style&yaml.FlowStyle != 0
			visit(key, value)
		case first.mapping == n && first.key != key:
			p.errorf(key.Line, "duplicate of line %d; merge the two into one", first.key.Line)
		}
		p.path = p.path[:len(p.path)-1]
	}

	for i := 0; i < len(included) && p.spend(included[i]); i++ {
		p.merge(included[i], depth+1, seen, visit)
	}
}

// items visits each item in a list. A non-list value is treated as a one-item list.
func (p *parser) items(n *yaml.Node, visit func(item *yaml.Node)) {
	if n.Kind != yaml.SequenceNode {
		visit(n)
		return
	}
	for i := 0; i < len(n.Content) && p.spend(n.Content[i]); i++ {
		visit(resolve(n.Content[i]))
	}
}

// spend counts a value against maxExpanded and reports whether the walk may continue.
func (p *parser) spend(n *yaml.Node) bool {
	if p.isExhausted() {
		return false
	}

	p.expanded += 1 + len(resolve(n).Value)/bytesPerValue
	if p.expanded > maxExpanded {
		p.errorf(n.Line, "aliases expand to more than %d values; use plans, or fewer aliases", maxExpanded)
	}
	return p.expanded <= maxExpanded
}

// isExhausted reports whether the walk has reached one of its limits.
func (p *parser) isExhausted() bool { return p.expanded > maxExpanded || p.errs.count >= maxErrors }

// resolve returns n's target if n is an alias, and n otherwise.
func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}
