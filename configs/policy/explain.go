package policy

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/quota/limitdef"
)

// Explanation says which value a limit has for a project, and why. It's for people to read.
type Explanation struct {
	Field  string // name of the field in the file
	Value  string
	Source string // where the value comes from: the project, its plan, default, or built in
}

// Explain returns all limits of a project, as [Policy.Project] finds them. The windows that are set come last.
func (p *Policy) Explain(id uuid.UUID) []Explanation {
	project := p.orDefault().entry(id)
	return p.explainLimits(project.Plan, project.Limits)
}

// ExplainPlan is like Explain, for a project that has this plan and no limits of its own. The name may be empty.
func (p *Policy) ExplainPlan(name string) []Explanation { return p.explainLimits(name, Limits{}) }

func (p *Policy) explainLimits(planName string, own Limits) []Explanation {
	p = p.orDefault()
	plan := p.plans[planName]

	standard := builtIn
	standard.HolderReserve = defaultReserve(cmp.Or(own.LocksPerMinute, plan.LocksPerMinute, p.defaults.LocksPerMinute))
	standard.BillingDay = 1 // what 0 stands for; Project keeps the 0, so that programs for 0.6.0 can still compare Limits

	all := override(standard.explain(limitdef.SourceBuiltIn), p.defaults.explain("default"))
	all = override(all, plan.explain(limitdef.SourcePlan(planName)))
	return override(all, own.explain(limitdef.SourceProject))
}

// override replaces the inherited limits with those that are set, and adds the windows that aren't inherited.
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

// Plans returns the names of the plans, in order.
func (p *Policy) Plans() []string { return slices.Sorted(maps.Keys(p.orDefault().plans)) }

func (l Limits) explain(source string) []Explanation {
	number := func(limit int64) string {
		if limit == 0 {
			return limitdef.UnlimitedWord
		}
		return strconv.FormatInt(max(0, limit), 10)
	}

	all := []Explanation{
		{limitdef.LocksPerMinute, number(l.LocksPerMinute), source},
		{"holder_reserve", number(l.HolderReserve), source},
		{limitdef.MaxLeases, number(l.MaxLeases), source},
		{limitdef.RequestsPerMinute, number(l.RequestsPerMinute), source},
		{limitdef.CallerPerMinute, number(l.CallerRequestsPerMinute), source},
		{"when_store_unavailable", string(l.WhenUnavailable), source},
		{limitdef.RequestsPerDay, number(l.RequestsPerDay), source},
		{limitdef.RequestsPerMonth, number(l.RequestsPerMonth), source},
		{limitdef.CallerPerDay, number(l.CallerRequestsPerDay), source},
		{"when_usage_unavailable", string(l.WhenUsageUnavailable), source},
		{"used_up_status", number(int64(l.UsedUpStatus)), source},
		{limitdef.CreditsPerDay, number(l.CreditsPerDay), source},
		{limitdef.CreditsPerMonth, number(l.CreditsPerMonth), source},
		{"billing_day", number(int64(l.BillingDay)), source},
		{limitdef.Burst, number(l.Burst), source},
	}
	for _, w := range l.windows.appendTo(nil) {
		all = append(all, w.explain(source))
	}
	return all
}
