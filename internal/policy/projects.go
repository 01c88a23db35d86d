package policy

import (
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"
	"go.yaml.in/yaml/v4"
)

// sharedLimits parses a plan, or the default section if plan is empty.
func (p *parser) sharedLimits(n *yaml.Node, plan string) (limits Limits) {
	known := p.limits(&limits)
	known["routes"] = func(n *yaml.Node) { p.limitedRoutes(n, plan) }

	p.limitFields(n, known, &limits)
	p.recordLimits(n, limits, "")
	return limits
}

func (p *parser) plans(n *yaml.Node) {
	p.policy.plans = map[string]Limits{}
	p.mapping(n, func(key, value *yaml.Node) {
		p.checkPlan(key, value)
		name := p.planName(key)
		p.policy.plans[name] = p.sharedLimits(value, name)
	})
}

// checkPlan warns about a plan that probably doesn't do what its author intended.
func (p *parser) checkPlan(key, value *yaml.Node) {
	switch {
	case isEmpty(value):
		p.warnf(key.Line, "the plan has no fields, so its projects get the default limits; add its limits, or write {} if that is intended")
	case isTagged(key):
	case strings.EqualFold(key.Value, "default") || key.Value == "*":
		p.warnf(key.Line, "this plan applies only to projects that specify it; "+
			"to apply its limits to other projects, move them to the top-level default section; otherwise, rename the plan")
	case strings.Contains(key.Value, ",") && !isQuoted(key):
		p.warnf(key.Line, "this is one plan, not a list; write an entry for each plan, or put the name in quotes")
	}
}

func (p *parser) planName(n *yaml.Node) string {
	if isScalar(n, "!!str") && n.Value == "" {
		p.errorf(n.Line, "the name of a plan must not be empty")
	}
	return p.name(n)
}

func (p *parser) projects(n *yaml.Node) {
	var (
		id      uuid.UUID
		project Project
	)
	known := p.limits(&project.Limits)
	known["name"] = func(n *yaml.Node) { project.Name = p.name(n) }
	known["plan"] = func(n *yaml.Node) { project.Plan = p.usePlan(n) }
	known["suspended"] = func(n *yaml.Node) { p.suspension(n, &project) }
	known["allowed_ips"] = func(n *yaml.Node) { project.AllowedIPs = p.allowedIPs(n) }
	known["revoked_keys"] = func(n *yaml.Node) { project.revokedKeys = p.revokedKeys(n, id) }

	p.policy.projects = make(map[uuid.UUID]Project, len(n.Content)/2)
	p.mapping(n, func(key, value *yaml.Node) {
		before := p.errs.count
		id = p.projectIDWithAdvice(key, ", and put a name in the name field, as in UUID: {name: shop}")
		project = Project{Line: key.Line}

		if id == uuid.Nil && p.errs.count == before {
			p.warnf(key.Line, "no credential has this project id, so the entry has no effect; write the project's UUID, or use default for all projects")
		} else if isEmpty(value) {
			p.warnf(key.Line, "the project has no fields, so it gets the default limits, not the neighboring project's; "+
				"add its fields, or write {} if that is intended")
		}

		names := p.limitFields(value, known, &project.Limits)
		project.HasOnlyAllowedIPs = slices.Equal(names, []string{"allowed_ips"})
		p.recordLimits(value, project.Limits, project.Plan)
		p.policy.projects[id] = project
	})
}

// suspension parses the suspended field. The value true means "fully".
func (p *parser) suspension(n *yaml.Node, project *Project) {
	switch {
	case isScalar(n, "!!bool"):
		if p.flag(n) {
			project.Suspension = "fully"
		}
	case isScalar(n, "!!str") && (n.Value == "fully" || n.Value == "partly"):
		project.Suspension = n.Value
	default:
		p.errorf(n.Line, "must be fully, partly or false, not %s", describe(n))
	}

	project.Suspended = project.Suspension != ""
	project.Denied = project.Suspension == "fully"
}

func (p *parser) usePlan(n *yaml.Node) string {
	name := p.planName(n)
	if name != "" && p.planUses[name] == "" {
		p.planUses[name] = p.at(n.Line)
	}
	return name
}

// checkPlans reports the plans that are used but not defined.
func (p *parser) checkPlans() {
	for _, name := range slices.Sorted(maps.Keys(p.planUses)) {
		if _, defined := p.policy.plans[name]; !defined {
			p.errs.add(p.planUses[name], "unknown plan %.40q; %s", name, p.planChoices())
		}
	}
}

func (p *parser) planChoices() string {
	const maxChoices = 10
	if n := len(p.policy.plans); n == 0 || n > maxChoices {
		return "check the spelling, or add it to plans"
	}
	return "add it to plans, or use " + joinChoices(slices.Sorted(maps.Keys(p.policy.plans)))
}
