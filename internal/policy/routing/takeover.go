package routing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/text/humanize"
)

// A route inherits only from plain routes, because a pattern usually covers just some of its requests. So a route that
// takes requests over from a pattern must mention each restriction of the pattern that it lacks.

// takeovers returns a mistake for each restriction of a pattern that r lifts without mentioning it.
func (t *Table) takeovers(r *Route) (found []mistake) {
	if r.Prefix == "" || !r.Forwards() {
		return nil
	}

	reported := map[string]bool{}
	for _, path := range r.examples() {
		for _, pattern := range t.candidatesAt(r, path).displacedBy(r) {
			for _, lost := range r.unmentioned(pattern) {
				if reported[lost.field] {
					continue
				}

				reported[lost.field] = true
				text := fmt.Sprintf("takes over %s from %s, but doesn't inherit its %s, because that route has a method or a wildcard; %s",
					displayPath(path), pattern.Name(), lost.field, lost.advice)
				found = append(found, mistake{route: r, text: text})
			}
		}
	}
	return found
}

// displacedBy returns the patterns that would handle the path, for any method, if the policy didn't have r. It looks
// past routes that deny everyone, because they have no reason to mention the restrictions that they take over.
func (c *candidates) displacedBy(r *Route) (patterns []*Route) {
	for _, method := range allMethods {
		if c.route(method) != r {
			continue
		}

		isOther := func(other *Route) bool { return other != r && other.key.MatchesMethod(method) }
		next := c.best(isOther)
		nextOpen := c.best(func(other *Route) bool { return isOther(other) && other.Auth != policy.AuthDeny })

		// The candidates include only the longest plain route, so they lack r's parent if r is plain.
		for _, other := range []*Route{next, nextOpen} {
			isHidden := other != nil && !r.IsPattern() && r.forwardingAbove().hides(other)
			if other != nil && other.IsPattern() && !isHidden && !slices.Contains(patterns, other) {
				patterns = append(patterns, other)
			}
		}
	}
	return patterns
}

// hides reports whether the plain route r, which may be nil, takes precedence over the pattern.
func (r *Route) hides(pattern *Route) bool { return r != nil && r.key.Beats(&pattern.key) }

// lostField is a restriction that a route lacks, with the edit that fixes it.
type lostField struct{ field, advice string }

// unmentioned returns the restrictions that the pattern sets itself, and that r neither has nor sets.
func (r *Route) unmentioned(pattern *Route) (lost []lostField) {
	check := func(field string, isLost bool, format string, args ...any) {
		if isLost {
			lost = append(lost, lostField{field, fmt.Sprintf(format, args...)})
		}
	}
	onlyPatternSets := func(ownFrom, patternFrom string) bool { return ownFrom != r.Prefix && patternFrom == pattern.Prefix }
	own, wanted := r.access, pattern.access

	check("auth", r.AuthFrom != r.Prefix && own.hasOtherCredentials(wanted),
		"give it its own auth, since it allows %s while that route allows %s", r.credentials(), pattern.credentials())
	if pattern.Auth == policy.AuthDeny {
		return lost
	}

	check("allowed_ips", onlyPatternSets(r.AllowedIPs.From, pattern.AllowedIPs.From) && own.hasOtherIPs(wanted),
		"add the same list, or allowed_ips: any if that is intended")
	check("lock", onlyPatternSets(r.Lock.From, pattern.Lock.From) && wanted.lock != "" && own.lock != wanted.lock,
		"add a lock like %q, or lock: none if that is intended", pattern.Lock.Value)

	missing := pattern.FiltersBeyond(r.Filters.Value)
	saysNone := r.Filters.From == r.Prefix && len(r.Filters.Value) == 0
	check("filters", len(missing) > 0 && !saysNone, "add filters: [%s]", strings.Join(missing, ", "))

	check(limitdef.MaxBody, onlyPatternSets(r.MaxBody.From, pattern.MaxBody.From) && r.allowsLargerBody(pattern),
		"add max_body: %s, or max_body: none if that is intended", humanize.ExactSize(pattern.MaxBody.Value))
	allowsMore := wanted.perAddress > 0 && own.perAddress > wanted.perAddress
	check(limitdef.IPPerMinute, onlyPatternSets(r.IPRequestsPerMinute.From, pattern.IPRequestsPerMinute.From) && allowsMore,
		"add %s: %d, or none if that is intended", limitdef.IPPerMinute, pattern.IPRequestsPerMinute.Value)

	if r.Auth == configs.ProxyAuthOff || pattern.Auth == configs.ProxyAuthOff { // its requests belong to no project
		return lost
	}

	check("cost", onlyPatternSets(r.CostFrom, pattern.CostFrom) && !r.Unbilled && own.evadedPrice(&wanted.terms) != nil,
		"add %s, or cost: 0 if it's free", pattern.priceAsWritten())
	check("limit_groups", onlyPatternSets(r.GroupsFrom, pattern.GroupsFrom) && !containsAll(own.groups, wanted.groups),
		"add limit_groups: [%s], or limit_groups: [] if that is intended", strings.Join(pattern.LimitGroups, ", "))

	field, plan := r.UnmentionedLimit(&pattern.Effective)
	section := "default"
	if plan != "" {
		section = "plans." + plan
	}
	check(field, field != "", "set %s for %.100s under %.100s.routes, to a number or to unlimited, "+
		"or move the limit to a group that both routes list in limit_groups", field, r.Prefix, section)
	return lost
}

// priceAsWritten returns the policy fields that make up the route's price.
func (r *Route) priceAsWritten() string {
	switch text := fmt.Sprint("cost: ", r.Cost); {
	case r.CostHeader != "":
		return text + " and cost_header: " + r.CostHeader
	case r.CostField != "":
		return text + " and cost_field: " + r.CostField
	default:
		return text
	}
}

// FiltersBeyond returns the route's filters that aren't in names.
func (r *Route) FiltersBeyond(names []string) (beyond []string) {
	for _, name := range r.Filters.Value {
		if !slices.Contains(names, name) {
			beyond = append(beyond, name)
		}
	}
	return beyond
}
