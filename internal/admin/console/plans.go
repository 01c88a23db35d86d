package console

import (
	"math"
	"strconv"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/policy"
)

// LimitRow is a limit of a project.
type LimitRow struct {
	policy.Explanation
	OfPlan string // the value of its plan, if the project's own is lower; otherwise empty
}

// PlanOffer is a plan that has a higher limit than the one that was hit.
type PlanOffer struct {
	Name, Value string
	IsCurrent   bool // the project has this plan, but its own limit overrides it
}

// limitRows returns a project's limits. A limit of its own that is left over keeps a larger plan from taking effect.
func limitRows(p *policy.Policy, project uuid.UUID) (rows []LimitRow) {
	plan := p.Project(project).Plan
	ofPlan := p.ExplainPlan(plan)
	for i, limit := range p.Explain(project) {
		row := LimitRow{Explanation: limit}
		if ofPlan[i].Source == "plan "+plan && amount(limit) < amount(ofPlan[i]) {
			row.OfPlan = ofPlan[i].Value
		}
		rows = append(rows, row)
	}
	return rows
}

// fittingPlan returns the project's plan if that allows more than needed, and otherwise the smallest one that does
// without lowering another limit. It may return nil.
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

// lowersAny reports whether a plan has less of anything than the present one. Limits per caller protect the project,
// so they don't count.
func lowersAny(plan, present []policy.Explanation) bool {
	for i, limit := range plan {
		if !isPerCaller(limit.Field) && amount(limit) < amount(present[i]) {
			return true
		}
	}
	return false
}

// amount returns a limit as a number that can be compared. One that isn't a number limits nothing.
func amount(limit policy.Explanation) int64 {
	number, err := strconv.ParseInt(limit.Value, 10, 64)
	if err != nil {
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
