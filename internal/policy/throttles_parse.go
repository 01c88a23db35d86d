package policy

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v4"
)

const tooManyThrottles = "one entry can have at most %d windows (limits like requests_per_hour, credits_per_minute or " +
	"concurrent_requests); use fewer"

// limitFields is like [parser.fields] but also accepts project-wide throttles. It returns the names of the fields in n.
func (p *parser) limitFields(n *yaml.Node, known fields, limits *Limits) (names []string) {
	p.mapping(n, func(key, value *yaml.Node) {
		names = append(names, key.Value)
		switch kind := projectThrottles[key.Value]; {
		case known[key.Value] != nil:
			p.field(key, value, known)
		case kind != nil:
			p.recordField(kind.Name, key.Line)
			p.projectThrottle(value, kind, limits)
		default:
			p.unknownLimit(key, value, known.names(), false)
		}
	})
	return names
}

func (p *parser) projectThrottle(n *yaml.Node, kind *throttleKind, limits *Limits) {
	limit := p.number(n, kind.Highest())
	if limit > 0 && !limits.throttles.put(Throttle{limit, kind}) {
		p.errorf(n.Line, tooManyThrottles, maxOwnThrottles)
	}
}

// inheritThrottles merges the default throttles into each plan up front, to avoid merging them on every request.
func (p *parser) inheritThrottles() {
	defaults := p.policy.defaults.throttles.appendTo(nil)
	p.policy.defaultThrottles = slices.DeleteFunc(defaults, Throttle.isLifted)

	p.policy.planThrottles = map[string][]Throttle{}
	for name, plan := range p.policy.plans {
		if !plan.throttles.isEmpty() {
			all := appendMerged(nil, plan.throttles.appendTo(nil), p.policy.defaultThrottles)
			p.policy.planThrottles[name] = slices.DeleteFunc(all, Throttle.isLifted)
		}
	}
}

// checkThrottleCounts reports an error if too many throttles apply to any combination of plan and route.
func (p *parser) checkThrottleCounts() {
	const tooMany = "%s, it has %d windows (limits like requests_per_hour or concurrent_requests), " +
		"but the response headers can report only %d; use fewer"

	before := p.errs.count
	for _, section := range p.limitSections {
		if section.path[0] != "plans" {
			continue
		}
		if count := len(p.policy.throttlesOfPlan(section.path[1])); count > maxSharedThrottles {
			p.errs.add(locationOf(p.file, section.line, section.path...), tooMany, "together with default", count, maxSharedThrottles)
		}
	}
	if p.errs.count > before { // the checks below would repeat the plan's error for every route
		return
	}

	plans := append([]string{""}, p.policy.Plans()...)
	for i := range p.policy.routes {
		route := &p.policy.routes[i]
		switch plan, count := p.policy.mostThrottles(route, plans); {
		case count <= maxSharedThrottles:
		case plan == "":
			p.routeErrorf(route, tooMany, "together with the routes above it, its groups and default", count, maxSharedThrottles)
		default:
			p.routeErrorf(route, tooMany, fmt.Sprintf("together with the routes above it, its groups, default and plan %.40q", plan), count, maxSharedThrottles)
		}
	}
}

// mostThrottles returns the plan with the most throttles on route, and how many it has. Ties go to the earlier plan. The
// count is 0 if the route adds no throttles.
func (p *Policy) mostThrottles(route *Route, plans []string) (plan string, most int) {
	if !route.hasThrottles() {
		return "", 0
	}

	for _, name := range plans {
		count := len(p.throttlesOfPlan(name))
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
