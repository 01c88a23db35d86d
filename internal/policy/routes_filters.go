package policy

import (
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// maxFilters limits the number of filters per route, including inherited ones.
const maxFilters = 32

var filterName = regexp.MustCompile(`^[A-Za-z0-9][\w.-]{0,63}$`)

// likeNone lists words that were probably intended to mean "none". They're valid filter names, so they only trigger a warning.
var likeNone = []string{"none", "off", "no", "false", "disabled"}

// filters parses a route's filters. It rejects an empty list, which could mean either "no additional filters" or "no
// filters at all".
func (p *parser) filters(n *yaml.Node) []string {
	if hasNoItems(n) {
		p.errorf(n.Line, "must not be empty; list filters as in [helmet, team], or write none to drop the inherited filters")
		return nil
	}

	if isScalar(n, "!!str") && slices.Contains(likeNone, strings.ToLower(n.Value)) {
		p.warnf(n.Line, "%s is treated as a filter name; "+
			"write none to drop the inherited filters, or [%[1]s] if you meant a filter with that name", n.Value)
	}
	return boundedList(p, n, p.filter)
}

func (p *parser) filter(n *yaml.Node) string {
	name, ok := p.text(n)
	switch {
	case !ok:
	case name == "none":
		p.errorf(n.Line, "none can't be in a list; write filters: none")
	case !filterName.MatchString(name):
		p.errorf(n.Line, "must be a name from your Go program's Filters, of up to 64 letters, digits and the characters _.-, not %s", describe(n))
	}
	return name
}

// inheritFilters prepends the parent route's filters to the route's own. Unlike other inherited fields, filters
// accumulate, so that adding a filter can't accidentally drop an inherited one.
func (p *parser) inheritFilters(route, above *Route) {
	inherited := above.Filters
	switch own := route.Filters; {
	case own.From == "":
		route.Filters = inherited
		return
	case len(own.Value) == 0: // filters: none
		return
	}

	all := slices.Clone(inherited.Value)
	for _, name := range route.Filters.Value {
		if slices.Contains(all, name) {
			continue
		}
		if len(all) == maxFilters {
			p.routeErrorf(route, "has more than %d filters, including those inherited from the routes above it; use fewer", maxFilters)
			break
		}
		all = append(all, name)
	}
	route.Filters.Value = all
}
