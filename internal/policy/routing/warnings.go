package routing

import (
	"cmp"
	"fmt"
	"slices"
)

// Warning describes a route that probably doesn't work as intended, but admits no caller by mistake.
type Warning struct {
	Route *Route // always a route defined in the policy
	Text  string // the effect of the mistake, and how to correct it
}

// Warnings reports routes that refuse all requests or bypass another route's price or limits. It returns at most one
// warning per route. Bypassing a route's auth is an error; see [Check].
func (t *Table) Warnings() (all []Warning) {
	for _, r := range t.routes {
		w := closedWarning(r)
		if a := r.bypassedArea((*access).isWeakerThan); w == nil && a != nil {
			w = bypassWarning(r, a)
		}
		if w != nil {
			all = append(all, *w)
		}
	}
	slices.SortStableFunc(all, func(a, b Warning) int { return cmp.Compare(a.Route.Line, b.Route.Line) })
	return all
}

// closedWarning warns if r refuses every request because strip_prefix maps its paths onto a stricter route.
func closedWarning(r *Route) *Warning {
	if r.closedBy == nil {
		return nil
	}

	example := r.Stripped
	if r.Target.Path != "" { // don't suggest appending the prefix, which the upstream URL's path may already include
		example = r.Target.Path + "/PATH"
	}

	stricter := r.closedBy.route
	advice := "remove strip_prefix, or limit upstream to the path that this route should reach, like http://HOST" + example
	if stricter.basePrefix() == "" && stricter.Upstream == nil {
		advice += "; to expose the whole upstream, set it only on this route, not in GATEWAY_UPSTREAM"
	}
	if r.stripsAncestor() {
		advice = fmt.Sprintf("it inherits strip_prefix from %.100s, so make it as strict as the other route, or remove it", r.SourceOf("strip_prefix"))
	}
	_, ofStricter := contrast(r, stricter)
	return &Warning{r, fmt.Sprintf("all its requests get 400, because strip_prefix turns them into requests for %s, which %s; %s",
		stricter.Name(), ofStricter, advice)}
}

// openAtHost returns a mistake if r lets callers reach an upstream path whose route refuses them, or the zero value.
func openAtHost(r *Route) mistake {
	a := r.bypassedArea((*access).hasOtherCallers)
	if a == nil {
		return mistake{}
	}

	w := bypassWarning(r, a)
	return mistake{route: w.Route, text: w.Text}
}

// bypassedArea returns a stricter route's area that r's own upstream path lies in, or nil. It ignores areas that cover
// only subpaths of that path, because [Table.Match] refuses requests that would reach them. It also ignores patterns,
// which [Table.otherEntrance] checks, and routes that refuse every request.
func (r *Route) bypassedArea(isWeaker func(a, b *access) bool) *area {
	if r.IsPattern() || r.closedBy != nil {
		return nil
	}

	for _, n := range r.nodes {
		for i := range *n.here.value {
			if a := &(*n.here.value)[i]; a.route.access != r.access && isWeaker(r.access, a.route.access) {
				return a
			}
		}

		// No stricter area is rooted at this path, but one may be rooted at an ancestor.
		above := n.root.above(r.atUpstream())
		if above == nil {
			continue
		}
		for i := range *above {
			if a := &(*above)[i]; isWeaker(r.access, a.route.access) && !r.isExceptionTo(a) {
				return a
			}
		}
	}
	return nil
}

// bypassWarning returns a warning that r bypasses the checks on the given area.
func bypassWarning(r *Route, a *area) *Warning {
	about := r
	if r.Prefix == "" { // the default route has no line in the policy to point to
		about = a.route
	}

	ofWeaker, ofStricter := contrast(r, a.route)
	same := "give both the same " + a.route.checksBeyond(r)
	advice := same + ", or"
	switch evaded := r.access.evadedTerm(a.route.access); {
	case evaded == limitTerm: // giving both the same limit wouldn't help, because each route has its own counter
		advice = "give them"
	case evaded != nil:
		advice = same + " and " + evaded.field + ", or"
	}
	return &Warning{about, fmt.Sprintf("%s %s, but the upstream's %s can also be reached through %s, which %s; "+
		"%s different paths at the upstream",
		a.route.Name(), ofStricter, cmp.Or(r.atUpstream(), "/"), r.Name(), ofWeaker, advice)}
}

// isExceptionTo reports whether the policy intentionally lets r expose part of another route's area. Two cases count as
// intentional:
//   - r's upstream URL points inside the area.
//   - r's own prefix leads into the area, and r is explicitly configured to be weaker.
func (r *Route) isExceptionTo(a *area) bool {
	if namesDeeperPath := len(r.Target.Path) > len(a.path); namesDeeperPath {
		return true
	}
	prefixNamesPath := len(r.Target.Path) <= len(a.via.Target.Path)
	return prefixNamesPath && r.isExplicitlyWeakerThan(a.route)
}

// isExplicitlyWeakerThan reports whether the policy explicitly sets the fields that make r weaker than the other route.
//
// It ignores differences in costs and limits, which a route inherits unless it sets its own.
func (r *Route) isExplicitlyWeakerThan(other *Route) bool {
	if r.Prefix != "" && r.AuthFrom == r.Prefix {
		return true
	}

	unexplained := *other.access
	if r.AllowedIPs.From == r.Prefix {
		unexplained.ips = nil
	}

	explainsPreflights := r.PreflightFrom == r.Prefix || r.CORS.From == r.Prefix || !r.access.hasOtherPreflights(&unexplained)
	return explainsPreflights && !r.access.hasOtherCallers(&unexplained)
}

// Name returns a phrase that identifies the route in a message.
func (r *Route) Name() string {
	if r.Prefix == "" {
		return "the default route (GATEWAY_PROXY_AUTH)"
	}
	return fmt.Sprintf("route %.100s (line %d)", r.Prefix, r.Line)
}

// difference describes how r differs from another route, as in "forwards preflights".
func (r *Route) difference(other *Route) string {
	switch {
	case r.access.hasOtherCallers(other.access):
		return "allows " + r.callers()
	case other.access.hasOtherCallers(r.access):
		return "allows fewer callers (" + r.callers() + ")"
	case r.access.preflights:
		return "forwards preflights"
	}
	return "refuses preflights"
}

// contrast returns two phrases for a warning: how the weaker route differs from the stricter one, and the reverse.
func contrast(weaker, stricter *Route) (ofWeaker, ofStricter string) {
	if evaded := weaker.access.evadedTerm(stricter.access); evaded != nil && !weaker.access.hasOtherCallers(stricter.access) {
		return evaded.ofWeaker, evaded.ofStricter
	}
	return weaker.difference(stricter), stricter.difference(weaker)
}
