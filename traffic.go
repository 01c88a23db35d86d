package gateway

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/records/fleet"
	"github.com/project-locks/gateway/internal/records/usage"
)

// watchTraffic starts looking for failing routes and shut-out customers.
func (g *Gateway) watchTraffic() {
	g.traffic = traffic.Start(traffic.Config{
		Usage: g.recentUsage, SecretsDiffer: g.secretsDiffer, Logger: g.log,
		IsBlocked: func(id uuid.UUID) bool {
			project := g.currentPolicy().Project(id)
			return project.Suspended || project.Removed
		},
	})
	g.closeLater(g.traffic)

	g.metrics.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "gateway_projects_shut_out",
		Help: "Projects with recent usage that are refused as unlisted or wrongly signed. 0 unless they outnumber the admitted ones.",
	}, func() float64 { return float64(g.traffic.ShutOut()) }))
}

// recentUsage returns the number of each project's requests of today and yesterday.
func (g *Gateway) recentUsage(ctx context.Context) (map[uuid.UUID]int64, error) {
	yesterday := usage.Day.At(time.Now().Add(-24 * time.Hour))
	answer, err := g.records.Usage.Read(ctx, usage.Query{Since: yesterday.Start(), By: usage.ByProject})

	requests := make(map[uuid.UUID]int64, len(answer.Rows))
	for _, row := range answer.Rows {
		requests[row.Project] = row.All()
	}
	return requests, err
}

// secretsDiffer reports whether another gateway is known to have a secret that this one lacks.
func (g *Gateway) secretsDiffer(ctx context.Context) bool {
	own := g.secretFingerprints()
	isMissing := func(fingerprint string) bool { return !slices.Contains(own, fingerprint) }

	all, _ := g.records.Fleet.List(ctx) // after an error, no difference is known
	return slices.ContainsFunc(all, func(other fleet.Gateway) bool { return !other.Silent && slices.ContainsFunc(other.Secrets, isMissing) })
}
