package routing

import (
	"fmt"
	"slices"
	"strings"
)

// FiltersBeyond returns the route's filters that aren't in names.
func (r *Route) FiltersBeyond(names []string) (beyond []string) {
	for _, name := range r.Filters.Value {
		if !slices.Contains(names, name) {
			beyond = append(beyond, name)
		}
	}
	return beyond
}

// droppedFiltersWarning warns if r takes precedence over a pattern but lacks that pattern's filters. It's easy to
// overlook that filters are inherited only from plain routes.
func (t *Table) droppedFiltersWarning(r *Route) *Warning {
	saysNone := r.Filters.From == r.Prefix && len(r.Filters.Value) == 0
	if saysNone {
		return nil
	}

	pattern, path := t.shadowedBy(r, func(other *Route) bool { return len(other.FiltersBeyond(r.Filters.Value)) > 0 })
	if pattern == nil {
		return nil
	}
	return &Warning{r, fmt.Sprintf("takes over %s from %s, but doesn't inherit its filters, because that route has a method or a wildcard; "+
		"add filters: [%s]",
		displayPath(path), pattern.Name(), strings.Join(pattern.FiltersBeyond(r.Filters.Value), ", "))}
}

// shadowedBy finds a pattern that r takes precedence over, and returns it with a sample path that both match. It
// considers only patterns that satisfy isWanted, and returns nil if there are none.
func (t *Table) shadowedBy(r *Route, isWanted func(*Route) bool) (pattern *Route, path string) {
	if !t.HasPatterns() || r.Prefix == "" {
		return nil, ""
	}

	for _, path := range r.examples() {
		found := t.candidatesAt(r, path)
		for _, method := range allMethods {
			pattern := found.best(func(other *Route) bool {
				return other.IsPattern() && other.key.MatchesMethod(method) && isWanted(other)
			})
			if pattern != nil && found.route(method) == r {
				return pattern, path
			}
		}
	}
	return nil, ""
}
