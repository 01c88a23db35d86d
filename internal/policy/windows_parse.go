package policy

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v4"
)

const tooManyWindows = "one entry can have at most %d windows (limits like requests_per_hour, credits_per_minute or " +
	"concurrent_requests); use fewer"

// limitFields is like [parser.fields] but also accepts project-wide windows. It returns the names of the fields in n.
func (p *parser) limitFields(n *yaml.Node, known fields, limits *Limits) (names []string) {
	p.mapping(n, func(key, value *yaml.Node) {
		names = append(names, key.Value)
		switch kind := projectWindows[key.Value]; {
		case known[key.Value] != nil:
			p.field(key, value, known)
		case kind != nil:
			p.recordField(kind.Name, key.Line)
			p.projectWindow(value, kind, limits)
		default:
			p.unknownLimit(key, value, known.names(), false)
		}
	})
	return names
}

func (p *parser) projectWindow(n *yaml.Node, kind *windowKind, limits *Limits) {
	limit := p.number(n, kind.Highest())
	if limit > 0 && !limits.windows.put(Window{limit, kind}) {
		p.errorf(n.Line, tooManyWindows, maxOwnWindows)
	}
}

// inheritWindows merges the default windows into each plan up front, to avoid merging them on every request.
func (p *parser) inheritWindows() {
	defaults := p.policy.defaults.windows.appendTo(nil)
	p.policy.defaultWindows = slices.DeleteFunc(defaults, Window.isLifted)

	p.policy.planWindows = map[string][]Window{}
	for name, plan := range p.policy.plans {
		if !plan.windows.isEmpty() {
			all := appendMerged(nil, plan.windows.appendTo(nil), p.policy.defaultWindows)
			p.policy.planWindows[name] = slices.DeleteFunc(all, Window.isLifted)
		}
	}
}

// checkWindowCounts reports an error if too many windows apply to any combination of plan and route.
func (p *parser) checkWindowCounts() {
	const tooMany = "%s, it has %d windows (limits like requests_per_hour or concurrent_requests), " +
		"but the response headers can report only %d; use fewer"

	before := p.errs.count
	for _, section := range p.limitSections {
		if section.path[0] != "plans" {
			continue
		}
		if count := len(p.policy.windowsOfPlan(section.path[1])); count > maxSharedWindows {
			p.errs.add(locationOf(p.file, section.line, section.path...), tooMany, "together with default", count, maxSharedWindows)
		}
	}
	if p.errs.count > before { // the checks below would repeat the plan's error for every route
		return
	}

	plans := append([]string{""}, p.policy.Plans()...)
	for i := range p.policy.routes {
		route := &p.policy.routes[i]
		switch plan, count := p.policy.mostWindows(route, plans); {
		case count <= maxSharedWindows:
		case plan == "":
			p.routeErrorf(route, tooMany, "together with the routes above it, its groups and default", count, maxSharedWindows)
		default:
			p.routeErrorf(route, tooMany, fmt.Sprintf("together with the routes above it, its groups, default and plan %.40q", plan), count, maxSharedWindows)
		}
	}
}

// mostWindows returns the plan with the most windows on route, and how many it has. Ties go to the earlier plan. The
// count is 0 if the route adds no windows.
func (p *Policy) mostWindows(route *Route, plans []string) (plan string, most int) {
	if !route.hasWindows() {
		return "", 0
	}

	for _, name := range plans {
		count := len(p.windowsOfPlan(name))
		for _, scope := range route.scopes {
			count += len(scope.on(name).counted)
		}

		if count > most {
			plan = name
			most = count
		}
	}
	return plan, most
}
