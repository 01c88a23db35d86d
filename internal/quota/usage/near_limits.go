package usage

import (
	"cmp"
	"slices"
	"time"

	"github.com/google/uuid"
)

const nearLimit = 0.8 // NearLimits reports quotas that are at least this full

// QuotaUse is how much of a daily or monthly quota a project has used.
type QuotaUse struct {
	Project       uuid.UUID
	Limit         Limit
	Used, Allowed int64
}

// Ratio returns the fraction of the limit that is used. It's 1 when the limit is reached.
func (u QuotaUse) Ratio() float64 { return float64(u.Used) / float64(u.Allowed) }

// NearLimits returns the quotas that are at least 80% used, fullest first. It does no I/O and doesn't block requests.
func (m *Meter) NearLimits() (near []QuotaUse) {
	found := map[uuid.UUID]bool{}
	for project, b := range m.reader.copies() {
		if found[project] { // a duplicate: the balance was evicted and reloaded during iteration
			continue
		}

		allowed := m.config.Allowed(project)
		b.advance(allowed.BillingDay, time.Now())

		for _, u := range []QuotaUse{
			{project, PerDay, b.Today.Requests, allowed.PerDay.Requests},
			{project, PerMonth, b.ThisBillingMonth.Requests, allowed.PerMonth.Requests},
			{project, CreditsPerDay, b.Today.Credits, allowed.PerDay.Credits},
			{project, CreditsPerMonth, b.ThisBillingMonth.Credits, allowed.PerMonth.Credits},
		} {
			if u.Allowed > 0 && u.Ratio() >= nearLimit {
				near = append(near, u)
				found[project] = true
			}
		}
	}

	slices.SortFunc(near, func(a, b QuotaUse) int {
		return cmp.Or(cmp.Compare(b.Ratio(), a.Ratio()), compareIDs(a.Project, b.Project), cmp.Compare(a.Limit, b.Limit))
	})
	return near
}
