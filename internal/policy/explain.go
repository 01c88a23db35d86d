package policy

import (
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// Explanation is a human-readable description of a project's effective limit and where it comes from.
type Explanation struct {
	Field  string // field name in the policy file
	Value  string
	Source string // where the value is set: the project, its plan, the default section or the built-in defaults
}

// Explain returns all of a project's limits, as resolved by [Policy.Project]. The fields of [Limits] come first,
// followed by each configured [Throttle].
func (p *Policy) Explain(id uuid.UUID) []Explanation {
	project := p.orDefault().entry(id)
	return p.explainLimits(project.Plan, project.Limits)
}

// ExplainPlan is like Explain, for a project on the named plan with no limits of its own. The name may be empty.
func (p *Policy) ExplainPlan(name string) []Explanation { return p.explainLimits(name, Limits{}) }

// PlanLimits returns a plan's limits, including those that it inherits from the default section. For any other name, it
// returns the limits of the default section.
func (p *Policy) PlanLimits(name string) Limits {
	p = p.orDefault()
	limits := p.plans[name]
	limits.inherit(p.defaults)
	return limits
}

func (p *Policy) explainLimits(planName string, own Limits) []Explanation {
	p = p.orDefault()
	plan := p.plans[planName]

	standard := builtIn
	standard.BillingDay = 1 // Policy.Project leaves an unset billing day at 0, which means the same

	all := override(standard.explain(limitdef.SourceBuiltIn), p.defaults.explain("default"))
	all = override(all, plan.explain(limitdef.SourcePlan(planName)))
	return override(all, own.explain(limitdef.SourceProject))
}

// override applies the own list on top of the inherited list. Each limit that is set replaces the inherited limit of
// the same name. A limit with no inherited counterpart is appended.
func override(inherited, own []Explanation) []Explanation {
	for _, limit := range own {
		switch i := slices.IndexFunc(inherited, func(other Explanation) bool { return other.Field == limit.Field }); {
		case i < 0:
			inherited = append(inherited, limit)
		case limit.Value != limitdef.UnlimitedWord && limit.Value != "":
			inherited[i] = limit
		}
	}
	return inherited
}

// Plans returns the sorted plan names.
func (p *Policy) Plans() []string { return slices.Sorted(maps.Keys(p.orDefault().plans)) }
