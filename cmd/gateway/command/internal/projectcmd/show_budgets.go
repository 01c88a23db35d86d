package projectcmd

import (
	"slices"

	"github.com/project-locks/gateway/customers"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/records/keys"
)

func budgetOf(key customers.Key) keys.Budget {
	budget := keys.Budget{Limits: key.Limits}
	if q := key.Quota; q != nil {
		budget.Used = map[string]int64{
			limitdef.RequestsPerDay: q.RequestsPerDay.Used, limitdef.RequestsPerMonth: q.RequestsPerMonth.Used,
			limitdef.CreditsPerDay: q.CreditsPerDay.Used, limitdef.CreditsPerMonth: q.CreditsPerMonth.Used,
		}
	}
	return budget
}

// budgetWarnings returns the reasons why the usage of keys with limits may be missing, each once.
func budgetWarnings(all []customers.Key) (warnings []string) {
	for _, key := range all {
		switch {
		case len(key.Limits) == 0:
		case key.Quota == nil:
			warnings = append(warnings, key.Warnings...)
		default:
			warnings = append(warnings, key.Quota.Warnings...)
		}
	}
	slices.Sort(warnings)
	return slices.Compact(warnings)
}
