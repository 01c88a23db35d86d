package assembly

import (
	"context"
	"slices"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/project-locks/gateway/internal/health/traffic"
	"github.com/project-locks/gateway/internal/records/fleet"
)

// watchTraffic starts looking for failing routes and shut-out customers.
func (g *Gateway) watchTraffic() {
	g.traffic = traffic.Start(traffic.Config{
		Usage: g.records.Usage.RecentRequests, SecretsDiffer: g.secretsDiffer, Logger: g.log,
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

// secretsDiffer reports whether another gateway is known to have a secret that this one lacks.
func (g *Gateway) secretsDiffer(ctx context.Context) bool {
	own := g.secretFingerprints()
	isMissing := func(fingerprint string) bool { return !slices.Contains(own, fingerprint) }

	all, _ := g.records.Fleet.List(ctx) // after an error, no difference is known
	return slices.ContainsFunc(all, func(other fleet.Gateway) bool { return !other.Silent && slices.ContainsFunc(other.Secrets, isMissing) })
}
