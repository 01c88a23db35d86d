package status

import (
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/records/fleet"
)

const limitsAreLifted = "Rate limits aren't enforced, unless a project has when_store_unavailable: refuse."

// noteLiftedLimits finds the outages of the store during which requests pass uncounted. It assumes that all gateways
// have this one's policy.
func (s *Status) noteLiftedLimits(found []finding, gateways []fleet.Gateway) {
	for i, f := range found {
		countsInStore := func(g fleet.Gateway) bool { return g.RateLimitStore == "" && slices.Contains(f.gateways, g.Name) }
		if f.Kind() == health.StoreUnavailable && slices.ContainsFunc(gateways, countsInStore) {
			found[i].liftsLimits = failsOpen(s.config.Policy())
		}
	}
}

// failsOpen reports whether some project has a limit that the store counts, and is served without it during an outage.
func failsOpen(p *policy.Policy) bool {
	projects := p.IDs()
	if !p.DeniesUnlisted() {
		projects = append(projects, uuid.Nil) // has the default limits
	}

	limitsRoutes := map[string]bool{}
	for _, plan := range append(p.Plans(), "") {
		limitsRoutes[plan] = len(p.ExplainRouteLimits(plan)) > 0
	}

	return slices.ContainsFunc(projects, func(id uuid.UUID) bool {
		project := p.Project(id)
		isLimited := project.RequestsPerMinute > 0 || project.CallerRequestsPerMinute > 0 || project.CallerRequestsPerDay > 0
		return project.WhenUnavailable == policy.Allow && (isLimited || project.HasWindows(nil) || limitsRoutes[project.Plan])
	})
}
