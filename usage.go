package gateway

import (
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/configs/policy"
	"github.com/project-locks/gateway/internal/records/history"
	"github.com/project-locks/gateway/internal/records/usage"
	"github.com/project-locks/gateway/internal/setup/ineffective"
	"github.com/project-locks/gateway/internal/telemetry"
)

// usageCloseTime is the least time for the last write of usage. Requests may have used up the shutdown timeout.
const usageCloseTime = 2 * time.Second

// openRows opens what lives beside the audit history, which may be nil.
func (g *Gateway) openRows(beside audit.History) {
	rows := history.RowsBeside(beside)
	g.lists = rows.Lists
	g.sharedRows = rows.Shared
	g.usage = usage.Start(usage.Config{
		Storage: rows.Usage, Lists: rows.Lists, Private: !rows.Shared, Room: rows.UsageRoom, Logger: g.log,
		Silent: g.silentGateways,
		Allowed: func(project uuid.UUID) (day, month int64) {
			limits := g.policy.Current().Project(project).Limits
			return limits.RequestsPerDay, limits.RequestsPerMonth
		},
		HasLimits: func() bool {
			current := g.policy.Current()
			return current.Sets("requests_per_day") || current.Sets("requests_per_month")
		},
	})
	g.metrics.MustRegister(telemetry.NewUsage(g.usage, func(project uuid.UUID) string { return g.policy.Current().Project(project).Name })...)
	g.usageInMemory.Store(!rows.Shared)
	g.onClose(g.closeUsage)
}

// closeUsage waits for a store that is away until the shutdown timeout ends, because people bill by usage.
func (g *Gateway) closeUsage() error {
	ctx, cancel := context.WithTimeout(context.Background(), max(time.Until(g.shutdownEnd()), usageCloseTime))
	defer cancel()
	g.usage.Close(ctx)
	return nil
}

// usageWarnings returns the warnings about a policy if usage is in memory.
func (g *Gateway) usageWarnings(p *policy.Policy) []string {
	if !g.usageInMemory.Load() {
		return nil
	}
	return ineffective.UsageInMemory(p)
}
