package routing

import (
	"cmp"
	"fmt"
	"slices"
)

// Warning is about a route that admits somebody by what is probably a mistake.
type Warning struct {
	Route *Route // one of the policy
	Text  string // the effect, and what to write
}

// Warnings returns the ways around a route's check that the policy doesn't ask for, at most one for each route that
// offers one.
func (t *Table) Warnings() (all []Warning) {
	for _, r := range t.routes {
		if len(r.places) == 0 { // it forwards nothing
			continue
		}
		if w := cmp.Or(closedWarning(r), t.aboveWarning(r), hostWarning(r)); w != nil {
			all = append(all, *w)
		}
	}
	slices.SortStableFunc(all, func(a, b Warning) int { return cmp.Compare(a.Route.Line, b.Route.Line) })
	return all
}

func closedWarning(r *Route) *Warning {
	if r.closedBy == nil {
		return nil
	}
	stricter := r.closedBy.route
	advice := "remove strip_prefix, or let upstream name the path that it may reach, like http://HOST" + r.Target.Path + r.Stripped
	if stricter.matched() == "" && stricter.Upstream == nil {
		advice += "; to open the whole upstream, name it only in this route, and not in GATEWAY_UPSTREAM"
	}
	_, ofStricter := contrast(r, stricter)
	return &Warning{r, fmt.Sprintf("all its requests get 400, because strip_prefix turns them into those of %s, which %s; %s",
		stricter.Name(), ofStricter, advice)}
}

// aboveWarning is for a route that is weaker than the one above it only because routes inherit nothing.
func (t *Table) aboveWarning(r *Route) *Warning {
	above := t.tree.above(r.Prefix)
	if above == nil || !r.access.exceeds(above.access) || r.saysItExceeds(above) {
		return nil
	}
	return &Warning{r, fmt.Sprintf("%s, although %s above it %s; a route inherits nothing, so give it an auth of its own",
		r.difference(above), above.Name(), above.difference(r))}
}

// hostWarning is for a route that reaches the paths of a stricter one at a host. Those that lie deeper than its own
// need no warning: Find refuses them.
func hostWarning(r *Route) *Warning {
	for _, p := range r.places {
		if c := p.here.value.refusing(r); c != nil {
			return detour(r, c)
		}
		above := p.host.above(r.atUpstream())
		if above == nil {
			continue
		}
		for i := range *above {
			if c := &(*above)[i]; r.access.exceeds(c.route.access) && !r.isExceptionTo(c) {
				return detour(r, c)
			}
		}
	}
	return nil
}

func detour(r *Route, c *claim) *Warning {
	about := r
	if r.Prefix == "" { // it has no line
		about = c.route
	}

	ofWeaker, ofStricter := contrast(r, c.route)
	fields := "auth"
	if r.access.evadesBill(c.route.access) {
		fields = "auth and billable"
	}
	return &Warning{about, fmt.Sprintf("%s %s, but the upstream's %s can also be reached through %s, which %s; "+
		"give both the same %s, or different paths at the upstream",
		c.route.Name(), ofStricter, cmp.Or(r.atUpstream(), "/"), r.Name(), ofWeaker, fields)}
}

// isExceptionTo reports whether the policy means r to open a part of the paths that another route claims.
func (r *Route) isExceptionTo(c *claim) bool {
	if namesDeeperPath := len(r.Target.Path) > len(c.path); namesDeeperPath {
		return true
	}
	prefixNamesPath := len(r.Target.Path) <= len(c.via.Target.Path)
	return prefixNamesPath && r.saysItExceeds(c.route)
}

// saysItExceeds reports whether the policy spells out the way in which r is weaker than another route.
func (r *Route) saysItExceeds(other *Route) bool {
	if r.Given.Auth != "" || r.Plain {
		return true
	}

	explainsPreflights := r.Given.Preflight != "" || !r.access.hasOtherPreflights(other.access)
	return explainsPreflights && !r.access.hasOtherCallers(other.access) // billable: false is always spelled out
}

// Name names the route in a sentence.
func (r *Route) Name() string {
	if r.Prefix == "" {
		return "the default route (GATEWAY_PROXY_AUTH)"
	}
	return fmt.Sprintf("route %.100s (line %d)", r.Prefix, r.Line)
}

// difference describes r where it differs from another route.
func (r *Route) difference(other *Route) string {
	switch {
	case r.access.hasOtherCallers(other.access):
		return "admits " + r.callers()
	case other.access.hasOtherCallers(r.access):
		return "admits fewer callers (" + r.callers() + ")"
	case r.access.preflights:
		return "forwards preflights"
	}
	return "refuses preflights"
}

// contrast describes how a route that exceeds a stricter one differs from it, and the other way round.
func contrast(weaker, stricter *Route) (ofWeaker, ofStricter string) {
	admitsMore := weaker.access.hasOtherCallers(stricter.access) || weaker.access.hasOtherPreflights(stricter.access)
	if !admitsMore {
		return "has billable: false", "is billable"
	}
	return weaker.difference(stricter), stricter.difference(weaker)
}
