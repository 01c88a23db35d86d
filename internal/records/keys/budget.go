package keys

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/quota/usage"
)

// Budget is an issued or adopted key's own limits, and what the key has used of them.
type Budget struct {
	Limits map[string]int64 `json:"limits,omitempty"`
	Used   map[string]int64 `json:"used,omitempty"` // usage of each daily and monthly quota, keyed by the limit's name; nil if unknown
}

// LimitsText returns the budget in words, like "60 requests per minute, 412 of 500 credits this month".
func (b Budget) LimitsText() string {
	var parts []string
	for _, field := range limitdef.KeyFields {
		limit, isSet := b.Limits[field]
		used, isKnown := b.Used[field]
		unit, period, _ := strings.Cut(field, "_per_")
		if limit == 1 {
			unit = strings.TrimSuffix(unit, "s")
		}

		switch {
		case !isSet:
		case !isKnown:
			parts = append(parts, fmt.Sprintf("%d %s per %s", limit, unit, period))
		case period == "day":
			parts = append(parts, fmt.Sprintf("%d of %d %s today", used, limit, unit))
		default:
			parts = append(parts, fmt.Sprintf("%d of %d %s this month", used, limit, unit))
		}
	}
	return strings.Join(parts, ", ")
}

// AddBudgets sets the Budget of each row whose key has limits. meter is the keys' Meter, or nil. AddBudgets returns a
// sentence for each reason why usage may be missing.
func AddBudgets(ctx context.Context, meter *usage.Meter, current *policy.Policy, rows []Row) (caveats []string) {
	budgets := map[uuid.UUID]*Budget{}
	billingDays := map[uuid.UUID]int{}
	for i, row := range rows {
		project := current.Project(row.ProjectID)
		if key := project.Key(row.KeyID); key != nil && key.Limits != (policy.KeyLimits{}) {
			rows[i].Limits = key.Limits.ByName()
			budgets[key.UsageID] = &rows[i].Budget
			billingDays[key.UsageID] = project.BillingDay
		}
	}
	if meter == nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	spent, result, err := meter.ReadKeys(ctx, billingDays, time.Now())
	if err != nil {
		return []string{"The keys' usage can't be read now, so some limits are shown without it."}
	}

	for id, budget := range budgets {
		today, month := spent[id].Today, spent[id].ThisMonth
		budget.Used = map[string]int64{
			limitdef.RequestsPerDay: today.Requests, limitdef.RequestsPerMonth: month.Requests,
			limitdef.CreditsPerDay: today.Credits, limitdef.CreditsPerMonth: month.Credits,
		}
	}
	return result.CaveatsSinceBegan()
}
