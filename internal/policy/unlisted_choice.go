package policy

import (
	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// coverage is how much of a project's API traffic is limited.
type coverage int

const (
	coversNothing coverage = iota
	coversSome             // only some routes, or each caller separately, which leaves out service-role keys
	coversAll              // every request, but only its rate or concurrency
	coversUsage            // a daily or monthly quota
)

// requireUnlistedChoice reports an error if deleting a project's entry would lift its limits, unless the file says what
// happens to unlisted projects. Neither value is a safe default: with deny, adding the first entry would cost every
// other project its locks.
func (p *parser) requireUnlistedChoice() {
	limitsAreUnreliable := p.errs.count > 0
	if limitsAreUnreliable || p.policy.Line("unlisted_projects") > 0 {
		return
	}

	byPlan := map[string]coverage{"": p.policy.planCoverage("")}
	for name := range p.policy.plans {
		byPlan[name] = p.policy.planCoverage(name)
	}

	var (
		first     uuid.UUID
		firstLine int
	)
	for _, id := range p.policy.IDs() {
		project := p.policy.projects[id]
		isEarlier := firstLine == 0 || project.Line < firstLine
		if isEarlier && max(coverageOf(project.explain(limitdef.SourceProject)), byPlan[project.Plan]) > byPlan[""] {
			first = id
			firstLine = project.Line
		}
	}

	if firstLine == 0 {
		return
	}

	hazard := "this project is limited, but a project without an entry isn't, so deleting the entry would lift its limits"
	if byPlan[""] == coversAll {
		hazard = "this project has a daily or monthly quota, but default has none, so deleting the entry would lift its quota"
	}
	p.errs.add(locationOf(p.file, firstLine, "projects", first.String()),
		`%s; add the top-level line "unlisted_projects: allow" to accept that, `+
			`or list every project in use, including those that only hold locks, and add "unlisted_projects: deny"`, hazard)
}

// HasQuota reports whether a project with this plan and these limits of its own has a daily or monthly quota, including
// an inherited one. The plan may be empty.
func (p *Policy) HasQuota(plan string, own Limits) bool {
	return coverageOf(p.explainLimits(plan, own)) == coversUsage
}

// planCoverage returns the coverage of a plan's limits, including inherited ones. The name may be empty.
func (p *Policy) planCoverage(name string) coverage {
	found := coverageOf(p.ExplainPlan(name))
	for _, limit := range p.ExplainRouteLimits(name) {
		if limitsAPI(limit.Explanation) {
			return max(found, coversSome)
		}
	}
	return found
}

// coverageOf returns the coverage of limits that apply to all routes.
func coverageOf(limits []Explanation) coverage {
	found := coversNothing
	for _, limit := range limits {
		switch {
		case !limitsAPI(limit):
		case limitdef.Of(limit.Field).Kind == limitdef.Quota:
			return coversUsage
		case limitdef.Of(limit.Field).Owner == limitdef.Project:
			found = coversAll
		default:
			found = max(found, coversSome)
		}
	}
	return found
}

// limitsAPI reports whether a limit restricts forwarded requests or their credits. A burst only shapes another limit.
func limitsAPI(limit Explanation) bool {
	isSet := limitdef.Amount(limit.Field, limit.Value) != limitdef.Unlimited
	return isSet && limitdef.Of(limit.Field).IsForAPI() && limit.Field != limitdef.Burst
}
