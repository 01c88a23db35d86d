package assembly

import (
	"errors"
	"slices"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/setup/inuse"
)

// checkInUse checks whether this gateway lacks a separate audit history or a registry that others use. Once it's
// serving, it records its own in the store. Both must be open. It also loads the remembered revocations.
func (g *Gateway) checkInUse(hasKeeper bool) {
	if g.backend != nil {
		g.inUse = inuse.Start(inuse.Config{
			Record: g.backend, Parts: inuse.PartsOf(g.settings, hasKeeper), Revocations: g.revocations,
			Timeout: g.settings.StoreTimeout, Logger: g.log, IsDown: func() bool { return g.breaker.Err() != nil }, WasReached: g.hasReached,
		})
		g.closeLater(g.inUse)
	}
}

// hasReached reports whether a part has worked since startup, which shows that its URL is valid.
func (g *Gateway) hasReached(part inuse.Part) bool {
	if part == inuse.Registry {
		return g.registry.Ready() == nil
	}
	return g.records.History.WasWritten()
}

// inUseProblems returns a problem for each part that this gateway lacks, and one if the store can't remember a revocation.
func (g *Gateway) inUseProblems() (all []health.Problem) {
	for _, part := range g.inUse.Missing() {
		all = append(all, health.SettingMissing.About(part.Variable, part.Explain()))
	}
	return append(all, health.RevocationsNotRemembered.Of(g.revocations.Err())...)
}

// inUseError returns an error if this gateway lacks a part. Failing readiness halts a rollout that dropped the setting.
func (g *Gateway) inUseError() error {
	if missing := g.inUse.Missing(); len(missing) > 0 {
		return health.SettingMissing.Err(errors.New(missing[0].Explain()))
	}
	return nil
}

func (g *Gateway) refusesWithoutRegistry() bool {
	return slices.Contains(g.inUse.Missing(), inuse.Registry)
}
