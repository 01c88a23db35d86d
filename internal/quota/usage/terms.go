package usage

import "time"

// PlanStart says when a project first had a plan in a month.
type PlanStart struct {
	Plan  string    `json:"plan"`
	Since time.Time `json:"since"`
}
