package status

import (
	"slices"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/limitdef"
	"github.com/project-locks/gateway/internal/records/fleet"
)

const limitsAreLocal = "Each gateway counts rate limits separately unless a project's policy sets when_store_unavailable: refuse."

// noteLocalCounting flags the store outages during which gateways count rate limits in memory. It assumes that all
// gateways use the same policy as this one.
func (s *Status) noteLocalCounting(found []finding, gateways []fleet.Gateway) {
	for i, f := range found {
		if f.Kind() == health.StoreUnavailable && slices.ContainsFunc(gateways, f.countsInStore) {
			found[i].countsLocally = countsLocally(s.config.Policy())
		}
	}
}

// countsInStore reports whether g is affected by the finding and keeps its rate limit counters in the lock store.
func (f finding) countsInStore(g fleet.Gateway) bool {
	return g.RateLimitStore == "" && slices.Contains(f.gateways, g.Name)
}

// countsLocally reports whether any project has a rate limit that gateways count in memory during a store outage. It
// ignores concurrency limits and token buckets, which they always track in memory too.
func countsLocally(p *policy.Policy) bool {
	projects := p.IDs()
	if !p.DeniesUnlisted() {
		projects = append(projects, uuid.Nil) // stands for unlisted projects, which get the default limits
	}

	limitsRoutes := map[string]bool{}
	for _, plan := range append(p.Plans(), "") {
		limitsRoutes[plan] = slices.ContainsFunc(p.ExplainRouteLimits(plan), func(limit policy.RouteExplanation) bool {
			return !limitdef.OnRoute(limit.Field).IsLevel()
		})
	}

	return slices.ContainsFunc(projects, func(id uuid.UUID) bool {
		project := p.Project(id)
		isLimited := project.RequestsPerMinute > 0 || project.CallerRequestsPerMinute > 0 || project.CallerRequestsPerDay > 0
		hasFixedWindow := slices.ContainsFunc(project.AppendThrottles(nil, nil), func(w policy.Throttle) bool {
			return !limitdef.Of(w.Field()).IsLevel()
		})
		limitsKeys := project.HasKeyWith(limitdef.RequestsPerMinute)
		return project.WhenUnavailable == policy.Allow && (isLimited || hasFixedWindow || limitsKeys || limitsRoutes[project.Plan])
	})
}
