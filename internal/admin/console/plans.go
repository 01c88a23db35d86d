package console

import (
	"math"
	"strconv"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/setup/explained"
)

// LimitRow is a limit of a project.
type LimitRow struct {
	policy.Explanation
	OfPlan string // the plan's value, if the project's own limit is lower; otherwise empty
}

// PlanOffer is a plan that has a higher limit than the one that was hit.
type PlanOffer struct {
	Name, Value string
	IsCurrent   bool   // true if the project has this plan, but its own limit overrides it
	Command     string // for a registered project, the command that makes the plan apply
}

// limitRows returns a project's limits. It points out those that the project's entry sets lower than its plan, because
// such a limit is easily forgotten after an upgrade.
func limitRows(p *policy.Policy, project uuid.UUID) (rows []LimitRow) {
	plan := p.Project(project).Plan
	ofPlan := p.ExplainPlan(plan)
	for i, limit := range p.Explain(project) {
		row := LimitRow{Explanation: limit}
		if ofPlan[i].Source == explained.ByPlan(plan) && amount(limit) < amount(ofPlan[i]) {
			row.OfPlan = ofPlan[i].Value
		}
		rows = append(rows, row)
	}
	return rows
}

// fittingPlan returns a plan in which the limit field is higher than needed, or nil. It prefers the current plan. Otherwise
// it chooses the smallest such plan that lowers no other limit.
func fittingPlan(p *policy.Policy, current, field string, needed int64) (best *PlanOffer) {
	present := p.ExplainPlan(current)
	if limit := find(present, field); current != "" && amount(limit) > needed {
		return &PlanOffer{Name: current, Value: limit.Value, IsCurrent: true}
	}

	var smallest int64
	for _, name := range p.Plans() {
		limits := p.ExplainPlan(name)
		limit := find(limits, field)
		fits := amount(limit) > needed && !lowersAny(limits, present)
		if fits && (best == nil || amount(limit) < smallest) {
			best = &PlanOffer{Name: name, Value: limit.Value}
			smallest = amount(limit)
		}
	}
	return best
}

// lowersAny reports whether any limit of a plan is lower than in the present plan. It ignores limits per caller, because
// they protect the project instead of restricting it.
func lowersAny(plan, present []policy.Explanation) bool {
	for i, limit := range plan {
		if !isPerCaller(limit.Field) && amount(limit) < amount(present[i]) {
			return true
		}
	}
	return false
}

// amount returns a limit as a number. A value that isn't a number means unlimited, and becomes math.MaxInt64.
func amount(limit policy.Explanation) int64 {
	number, err := strconv.ParseInt(limit.Value, 10, 64)
	if err != nil || limit.Field == "used_up_status" || limit.Field == "billing_day" { // these numbers aren't amounts
		return math.MaxInt64
	}
	return number
}

func find(limits []policy.Explanation, field string) policy.Explanation {
	for _, limit := range limits {
		if limit.Field == field {
			return limit
		}
	}
	return policy.Explanation{}
}
