package assembly

import (
	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/setup/open"
	"github.com/project-locks/gateway/internal/setup/reload"
)

func (g *Gateway) watchMounts() {
	g.mounts = reload.WatchMounts(g.log, func() []reload.Source { return open.Sources(g.settings, g.policy.Current()) })
	g.closeLater(g.mounts)
}

// mountProblems returns a problem for each individually mounted file that still has its old content after being
// replaced on the host.
func (g *Gateway) mountProblems() (all []health.Problem) {
	for _, source := range g.mounts.Stale() {
		all = append(all, health.MountStale.About(source.Setting, source.Path+" is mounted as a single file and still has the old content"))
	}
	return all
}
