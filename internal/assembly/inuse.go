package assembly

import (
	"errors"
	"slices"

	"github.com/project-locks/gateway/internal/health"
	"github.com/project-locks/gateway/internal/setup/inuse"
	"github.com/project-locks/gateway/internal/storage/nameset"
)

// followStoredNames checks whether this gateway lacks a setting that others on its store use, and loads the stored
// revocations. Once the gateway is serving, it records its own. The audit history and the registry must be open.
func (g *Gateway) followStoredNames(hasKeeper bool) {
	if g.backend == nil {
		return
	}

	g.inUse = inuse.NewChecker(inuse.PartsOf(g.settings, hasKeeper), g.isInUse, g.log)
	g.storedNames = nameset.Follow(nameset.Config{
		Storage: g.backend, Subjects: []nameset.Subject{g.inUse, g.revocations},
		Timeout: g.settings.StoreTimeout, IsDown: func() bool { return g.breaker.Err() != nil }, Logger: g.log,
	})
}

// isInUse reports whether the gateway has served with a part. For a server, that shows that its URL is valid.
func (g *Gateway) isInUse(part inuse.Part) bool {
	if !g.serving.hasBegun.Load() {
		return false
	}

	switch part {
	case inuse.Registry:
		return g.registry.Ready() == nil
	case inuse.Policy, inuse.AppPolicy:
		return !g.policy.Current().IsEmpty()
	}
	return g.records.History.WasWritten()
}

// inUseProblems returns a problem for each part that this gateway lacks, and one if the store can't remember a revocation.
func (g *Gateway) inUseProblems() (all []health.Problem) {
	for _, part := range g.inUse.Missing() {
		all = append(all, health.SettingMissing.About(part.Variable, part.Explain()))
	}
	return append(all, health.RevocationsNotRemembered.Of(g.revocations.Err(g.storedNames.WriteErr()))...)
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
