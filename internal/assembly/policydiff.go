package assembly

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// maxLoggedChanges caps the changes logged per reload in each category: limits, revoked keys, IP lists and routes.
const maxLoggedChanges = 20

// truncateChanges returns the first maxLoggedChanges changes, followed by "and more" if any were omitted.
func truncateChanges(all []string) []string {
	if len(all) <= maxLoggedChanges {
		return all
	}
	return append(all[:maxLoggedChanges], "and more")
}

// limitChanges describes changes to default, plan and project limits, in that order. A changed limit is listed once,
// rather than for every plan and project that inherits it. The list may be cut short after maxLoggedChanges entries.
func limitChanges(before, after *policy.Policy, projects []uuid.UUID) (all []string) {
	note := func(owner string, changes []string) {
		for _, change := range changes {
			all = append(all, owner+": "+change)
		}
	}

	note("default", changedLimits(planLimits(before, ""), planLimits(after, ""), "default"))

	plans := slices.Concat(before.Plans(), after.Plans())
	slices.Sort(plans)
	for _, plan := range slices.Compact(plans) {
		source := limitdef.SourcePlan(plan)
		note(source, changedLimits(planLimits(before, plan), planLimits(after, plan), source))
	}

	for _, id := range projects {
		if len(all) > maxLoggedChanges {
			break
		}
		if changes := projectChanges(before, after, id); len(changes) > 0 {
			note(projectLabel(before, after, id), changes)
		}
	}
	return all
}

// planLimits returns the named plan's limits, including its per-route limits. An empty name selects the default.
func planLimits(p *policy.Policy, name string) []policy.Explanation {
	limits := p.ExplainPlan(name)
	for _, limit := range p.ExplainRouteLimits(name) {
		limit.Field = limit.Label()
		limits = append(limits, limit.Explanation)
	}
	return limits
}

// projectChanges describes changes to a project's plan and its own limits.
func projectChanges(before, after *policy.Policy, id uuid.UUID) (changes []string) {
	was, is := before.Project(id), after.Project(id)
	if was.Line == 0 && is.Line == 0 { // not listed in either version of the file
		return nil
	}

	if was.Plan != is.Plan {
		changes = append(changes, describeChange("plan", cmp.Or(was.Plan, "none"), cmp.Or(is.Plan, "none")))
	}
	if was.Limits != is.Limits {
		changes = append(changes, changedLimits(before.Explain(id), after.Explain(id), limitdef.SourceProject)...)
	}
	return changes
}

// changedLimits describes the limits whose values changed. It skips inherited limits: a limit is included only if the
// given source sets it, either before or after the change.
func changedLimits(before, after []policy.Explanation, source string) (changes []string) {
	type versions struct{ was, is policy.Explanation }
	byField := map[string]versions{}
	for _, limit := range before {
		byField[limit.Field] = versions{was: limit}
	}
	for _, limit := range after {
		byField[limit.Field] = versions{byField[limit.Field].was, limit}
	}

	for _, field := range slices.Sorted(maps.Keys(byField)) {
		was, is := byField[field].was, byField[field].is
		if was.Value != is.Value && (was.Source == source || is.Source == source) {
			changes = append(changes, describeChange(field, cmp.Or(was.Value, limitdef.UnlimitedWord), cmp.Or(is.Value, limitdef.UnlimitedWord)))
		}
	}
	return changes
}

func describeChange(field, was, is string) string { return field + " from " + was + " to " + is }

func projectLabel(before, after *policy.Policy, id uuid.UUID) string {
	if name := cmp.Or(after.Project(id).Name, before.Project(id).Name); name != "" {
		return fmt.Sprintf("project %s (%s)", id, name)
	}
	return "project " + id.String()
}

// revocationChanges lists the keys added to or removed from each project's revoked_keys. The list may be cut short
// after maxLoggedChanges entries.
func revocationChanges(before, after *policy.Policy, projects []uuid.UUID) (all []string) {
	for _, id := range projects {
		if len(all) > maxLoggedChanges {
			break
		}

		note := func(format string, in, notIn []string) {
			for _, key := range in {
				if _, isInBoth := slices.BinarySearch(notIn, key); !isInBoth {
					all = append(all, projectLabel(before, after, id)+": "+fmt.Sprintf(format, key))
				}
			}
		}

		// RevokedIDs hides any signed or issued key that was pasted into the policy.
		was, is := before.Project(id).RevokedIDs(), after.Project(id).RevokedIDs()
		note("added %.200s", is, was)
		note("removed %.200s, which stays revoked", was, is)
	}
	return all
}

// routeChanges lists added and changed routes in file order, followed by removed routes.
func routeChanges(before, after *policy.Policy) (changes []string) {
	remaining := map[string]policy.Route{}
	for _, route := range before.Routes() {
		remaining[route.Prefix] = route
	}

	for _, route := range after.Routes() {
		was, existed := remaining[route.Prefix]
		delete(remaining, route.Prefix)
		was.Line = route.Line // ignore the route's position in the file
		if isSameList(was.AllowedIPs.Value, route.AllowedIPs.Value) {
			was.AllowedIPs.Value = route.AllowedIPs.Value
		}

		switch {
		case !existed:
			changes = append(changes, "added "+route.Prefix)
		case !reflect.DeepEqual(was, route):
			changes = append(changes, "changed "+route.Prefix)
		}
	}

	for _, prefix := range slices.Sorted(maps.Keys(remaining)) {
		changes = append(changes, "removed "+prefix)
	}
	return changes
}
